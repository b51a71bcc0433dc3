package io.highwater.broker.observe.why;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Answers why, for the whole cluster. It asks all brokers about the groups, then the leaders about their partitions,
 * and the transaction coordinators if a transaction is open. Stages never fail but by a fault of ours. Any thread.
 *
 * @param merging one thread, on which the answers are put together
 */
public record Inquiry(
        BrokerStatus self, Peers peers, Supplier<ClusterImage> image, LongSupplier wallClockMs, Executor merging) {
    /** A coordinator here answers when its writes are committed, which they may never be. */
    private static final long OWN_TIMEOUT_MS = 10_000;

    /** Why a group rebalances or stands still; null if there is no such group. */
    public CompletionStage<@Nullable WhyReport> group(String id) {
        return group(id, () -> false);
    }

    /** The same, but it fails before its next step once nobody waits for it. */
    public CompletionStage<@Nullable WhyReport> group(String id, BooleanSupplier isAbandoned) {
        GroupQuery query = new GroupQuery(id, null, true);
        return new Run(query, query, isAbandoned).start().thenApply(evidence -> GroupDiagnosis.of(evidence, id));
    }

    /** What keeps a topic from being written and read; null if there is no such topic. */
    public CompletionStage<@Nullable WhyReport> topic(String name) {
        return topic(name, () -> false);
    }

    /** The same, but it fails before its next step once nobody waits for it. */
    public CompletionStage<@Nullable WhyReport> topic(String name, BooleanSupplier isAbandoned) {
        GroupQuery query = new GroupQuery(null, name, true);
        return new Run(query, query, isAbandoned).start().thenApply(evidence -> TopicDiagnosis.of(evidence, name));
    }

    /** About the groups of this coordinator. Without one, no other broker is asked. */
    CompletionStage<Evidence> ownGroups() {
        return new Run(new GroupQuery(null, null, true), new GroupQuery(null, null, false), () -> false).start();
    }

    /** One inquiry. Its fields change on {@link #merging}. */
    private final class Run {
        private final ClusterImage now = image.get();
        private final GroupQuery here;
        private final GroupQuery elsewhere;
        private final BooleanSupplier isAbandoned;
        private final Map<Integer, GroupFacts> facts = new TreeMap<>();
        private final Map<PartitionName, ReplicaState> leaders = new HashMap<>();
        private final Map<PartitionName, Integer> lost = new TreeMap<>();
        private final Map<PartitionName, Integer> full = new TreeMap<>();
        private final Map<Integer, List<String>> stalled = new TreeMap<>();
        private final List<CoordinatedTransaction> transactions = new ArrayList<>();
        private final Map<Integer, String> gaps = new TreeMap<>();

        Run(GroupQuery here, GroupQuery elsewhere, BooleanSupplier isAbandoned) {
            this.here = here;
            this.elsewhere = elsewhere;
            this.isAbandoned = isAbandoned;
        }

        CompletionStage<Evidence> start() {
            return ask(Set.of(self.nodeId()), id -> InspectionRequest.groupFacts(here), this::onFacts)
                    .thenCompose(done -> ask(others(), id -> InspectionRequest.groupFacts(elsewhere), this::onFacts))
                    .thenCompose(done -> askLeaders())
                    .thenCompose(done -> ask(
                            isTransactionOpen() ? allBrokers() : Set.of(),
                            id -> InspectionRequest.openTransactions(),
                            (id, answer) -> transactions.addAll(answer.transactions())))
                    .thenApply(done -> new Evidence(
                            now, wallClockMs.getAsLong(), facts, leaders, lost, full, stalled, transactions, gaps));
        }

        private Set<Integer> allBrokers() {
            Set<Integer> ids = new TreeSet<>();
            now.brokers().forEach(broker -> ids.add(broker.id()));
            return ids;
        }

        private Set<Integer> others() {
            Set<Integer> ids = elsewhere.asCoordinator() || !groups().isEmpty() ? allBrokers() : new TreeSet<>();
            ids.remove(self.nodeId());
            return ids;
        }

        private List<GroupDetails> groups() {
            return facts.values().stream()
                    .flatMap(known -> known.groups().stream())
                    .toList();
        }

        private void onFacts(int broker, InspectionResponse answer) {
            GroupFacts known = answer.groupFacts();
            if (known == null) {
                gap(broker, "runs an older release of Highwater, which cannot be asked about its groups");
                return;
            }
            facts.put(broker, known);
            stalled.put(broker, answer.stalledDisks());
            if (!known.ready() && now.broker(broker) != null) {
                gap(broker, answer.stalledDisks().isEmpty() ? "is still loading its groups" : "waits for its disk");
            } else if (known.more()) {
                gap(broker, "has more groups or offsets than it looks at for one answer");
            }
        }

        private CompletionStage<?> askLeaders() {
            Set<PartitionName> names = new TreeSet<>();
            String topic = here.topic();
            if (topic == null) {
                groups().forEach(group -> names.addAll(Evidence.partitions(now, group)));
            } else {
                names.addAll(Evidence.partitions(now, topic));
            }
            Map<Integer, List<PartitionName>> byLeader = new HashMap<>();
            for (PartitionName name : names) {
                PartitionView partition = now.partition(name.topic(), name.partition());
                if (partition != null && partition.leader() != PartitionView.NO_LEADER) {
                    List<PartitionName> led = byLeader.computeIfAbsent(partition.leader(), id -> new ArrayList<>());
                    if (led.size() < InspectionRequest.MOST_REPLICAS) {
                        led.add(name);
                    } else {
                        gap(partition.leader(), "leads more of these partitions than it looks at for one answer");
                    }
                }
            }
            return ask(
                    byLeader.keySet(),
                    id -> InspectionRequest.replicas(byLeader.getOrDefault(id, List.of())),
                    (id, answer) -> onReplicas(id, byLeader.getOrDefault(id, List.of()), answer.replicas()));
        }

        /** The answers are in the order of the request. */
        private void onReplicas(int broker, List<PartitionName> asked, List<ReplicaAnswer> answers) {
            for (int i = 0; i < Math.min(asked.size(), answers.size()); i++) {
                ReplicaAnswer answer = answers.get(i);
                ReplicaState state = answer.state();
                if (state != null && state.leads()) {
                    leaders.put(asked.get(i), state);
                    if (answer.diskFull()) {
                        full.put(asked.get(i), broker);
                    }
                } else if (Errors.KAFKA_STORAGE_ERROR.name().equals(answer.error())) {
                    lost.put(asked.get(i), broker);
                }
            }
        }

        private boolean isTransactionOpen() {
            return groups().stream().anyMatch(GroupDetails::pendingOffsets)
                    || leaders.values().stream().anyMatch(state -> state.lastStableOffset() < state.highWatermark());
        }

        private CompletionStage<?> ask(
                Set<Integer> brokers,
                Function<Integer, InspectionRequest> request,
                BiConsumer<Integer, InspectionResponse> onAnswer) {
            if (isAbandoned.getAsBoolean()) {
                return CompletableFuture.failedFuture(new CancellationException("nobody waits for the answer"));
            }
            List<CompletableFuture<?>> asked = new ArrayList<>();
            for (int id : brokers) {
                asked.add(ask(id, request.apply(id))
                        .thenAcceptAsync(
                                answer -> {
                                    if (answer == null) {
                                        gap(id, silence(id));
                                    } else {
                                        onAnswer.accept(id, answer);
                                    }
                                },
                                merging)
                        .toCompletableFuture());
            }
            return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                    .thenRunAsync(() -> {}, merging);
        }

        private CompletionStage<@Nullable InspectionResponse> ask(int id, InspectionRequest request) {
            if (id == self.nodeId()) {
                CompletableFuture<@Nullable InspectionResponse> own = new CompletableFuture<>();
                var unused = self.answer(request).thenAccept(own::complete);
                return own.completeOnTimeout(null, OWN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            }
            BrokerView broker = now.broker(id);
            return broker != null && hasHttp(id) ? peers.ask(broker, request) : CompletableFuture.completedFuture(null);
        }

        private boolean hasHttp(int id) {
            BrokerView broker = now.broker(id);
            return id == self.nodeId()
                    || (broker != null && broker.endpoints().containsKey(BrokerConfig.HTTP_LISTENER));
        }

        private String silence(int id) {
            return hasHttp(id) ? "does not answer" : "cannot be asked: it is a Kafka broker, or its HTTP port is off";
        }

        private void gap(int broker, String predicate) {
            gaps.putIfAbsent(broker, "This answer may be incomplete. Broker " + broker + " " + predicate + ".");
        }
    }
}
