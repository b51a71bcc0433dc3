package io.highwater.console.why;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts for the regular check of this coordinator's groups. Every broker does that all the time, so it asks
 * only the leaders that the {@link LeaderSchedule} names, and only for offsets and what they have seen of consumers. More
 * is asked only if a group stands still. One check at a time; the fields change on the merging thread.
 */
final class GroupSurvey {
    /** The coordinator here may be too busy to answer. */
    private static final long OWN_TIMEOUT_MS = 10_000;

    private final int self;
    private final Clock clock;
    private final Function<InspectionRequest, CompletionStage<InspectionResponse>> here;
    private final Peers peers;
    private final LongSupplier wallClockMs;
    private final Executor merging;
    private final LeaderSchedule schedule;

    /** The last facts of each broker. If those of a broker that is not asked vanished, they would later be news again. */
    private final Map<Integer, GroupFacts> facts = new TreeMap<>();

    /**
     * What one check has found.
     *
     * @param evidence has the state of a leader only where a group may wait for a transaction
     * @param isComplete false if an answer is missing or was cut off
     */
    record Result(Evidence evidence, Map<PartitionName, PartitionBounds> offsets, boolean isComplete) {}

    GroupSurvey(
            int self,
            Function<InspectionRequest, CompletionStage<InspectionResponse>> here,
            Peers peers,
            LongSupplier wallClockMs,
            Executor merging,
            Clock clock) {
        this.clock = clock;
        this.self = self;
        this.here = here;
        this.peers = peers;
        this.wallClockMs = wallClockMs;
        this.merging = merging;
        this.schedule = new LeaderSchedule(self);
    }

    CompletionStage<Result> check(ClusterImage image) {
        facts.keySet().removeIf(id -> id == self || image.broker(id) == null);
        facts.replaceAll((id, old) -> lasting(old, id, image));
        return new Check(image).start();
    }

    private static GroupFacts lasting(GroupFacts old, int broker, ClusterImage image) {
        List<UnfinishedRecord> unfinished = old.unfinished().stream()
                .filter(each -> leaderOf(image, each.partition()) == broker)
                .toList();
        return new GroupFacts(true, false, List.of(), List.of(), old.missedReads(), unfinished, List.of(), List.of());
    }

    private static int leaderOf(ClusterImage image, PartitionName name) {
        PartitionView partition = image.partition(name.topic(), name.partition());
        return partition == null ? PartitionView.NO_LEADER : partition.leader();
    }

    private final class Check {
        private final ClusterImage image;
        private final Set<Integer> silent = new HashSet<>();
        private final Map<Integer, Map<PartitionName, PartitionBounds>> answers = new HashMap<>();
        private final Map<PartitionName, PartitionBounds> offsets = new HashMap<>();
        private final List<CoordinatedTransaction> transactions = new ArrayList<>();
        private final Map<PartitionName, ReplicaState> states = new HashMap<>();
        private GroupFacts own = GroupFacts.none(false);
        private boolean isComplete = true;

        Check(ClusterImage image) {
            this.image = image;
        }

        CompletionStage<Result> start() {
            InspectionRequest groups = InspectionRequest.groupFacts(GroupQuery.CHECK);
            return ask(Set.of(self), id -> groups, this::onFacts)
                    .thenCompose(
                            done -> askLeaders(new LeaderNeeds(image, own, this::canBeAsked, wallClockMs.getAsLong())))
                    .thenCompose(done -> askAboutTransactions())
                    .thenApply(done -> result());
        }

        private void onFacts(int broker, InspectionResponse response) {
            GroupFacts found = response.groupFacts();
            isComplete &= found != null && found.ready() && !found.more();
            if (found != null) {
                facts.put(broker, found);
                own = broker == self ? found : own;
            }
        }

        private CompletionStage<?> askLeaders(LeaderNeeds needs) {
            Set<Integer> due = schedule.due(needs.byLeader());
            due.forEach(id -> answers.put(id, new HashMap<>()));
            Set<Integer> brokers = new TreeSet<>(due);
            brokers.addAll(needs.watched().keySet());
            return ask(
                            brokers,
                            id -> question(
                                    id,
                                    due.contains(id) ? needs.ledBy(id) : Set.of(),
                                    needs.watched().get(id)),
                            this::onLeader)
                    .thenRun(() -> {
                        offsets.putAll(schedule.onAnswers(answers));
                        isComplete &= needs.areMetBy(offsets.keySet());
                    });
        }

        private InspectionRequest question(int broker, Set<PartitionName> led, @Nullable List<PartitionName> watched) {
            return new InspectionRequest(
                    List.of(),
                    led.stream().map(Position::atEnd).toList(),
                    null,
                    null,
                    false,
                    false,
                    false,
                    broker == self ? null : new GroupQuery(null, null, false),
                    watched == null ? null : new NodeQuery(false, false, watched));
        }

        private void onLeader(int broker, InspectionResponse response) {
            if (broker != self) {
                onFacts(broker, response);
            }
            for (Unread each : response.unread()) {
                PartitionName name = new PartitionName(each.topic(), each.partition());
                answers.computeIfAbsent(broker, id -> new HashMap<>())
                        .put(
                                name,
                                new PartitionBounds(
                                        each.logStartOffset(), each.lastStableOffset(), each.highWatermark()));
            }
        }

        /** The leaders come last, so that a transaction that ends meanwhile does not seem unknown to the coordinators. */
        private CompletionStage<?> askAboutTransactions() {
            Set<PartitionName> blocked = new TreeSet<>();
            for (GroupDetails group : own.groups()) {
                Evidence.offsets(image, group).forEach((name, offset) -> {
                    PartitionBounds leader = offsets.get(name);
                    if (leader != null
                            && leader.lastStableOffset() < leader.highWatermark()
                            && Setbacks.standsAt(
                                    group, offset < 0 ? leader.logStartOffset() : offset, leader.lastStableOffset())) {
                        blocked.add(name);
                    }
                });
            }
            TopicView state = image.topic(Topic.TRANSACTION_STATE_TOPIC_NAME);
            Set<Integer> coordinators = new TreeSet<>();
            if (state != null && (!blocked.isEmpty() || own.groups().stream().anyMatch(GroupDetails::pendingOffsets))) {
                state.partitions().forEach(each -> coordinators.add(each.leader()));
            }
            return ask(
                            coordinators,
                            id -> InspectionRequest.openTransactions(),
                            (id, response) -> transactions.addAll(response.transactions()))
                    .thenCompose(done -> askStates(blocked));
        }

        private CompletionStage<?> askStates(Collection<PartitionName> names) {
            Map<Integer, List<PartitionName>> byLeader =
                    names.stream().collect(Collectors.groupingBy(name -> leaderOf(image, name)));
            return ask(
                    byLeader.keySet(),
                    id -> InspectionRequest.replicas(byLeader.getOrDefault(id, List.of())),
                    (id, response) -> response.replicas().stream()
                            .map(ReplicaAnswer::state)
                            .flatMap(Stream::ofNullable)
                            .filter(ReplicaState::leads)
                            .forEach(state -> states.put(new PartitionName(state.topic(), state.partition()), state)));
        }

        private Result result() {
            QuorumState notAsked = new QuorumState(QuorumState.NONE, List.of());
            Evidence evidence = new Evidence(
                    image,
                    new TopicSettings(notNeeded -> null),
                    wallClockMs.getAsLong(),
                    new Evidence.Nodes(self, notAsked, Set.of(), Map.of(), Map.of(), Map.of()),
                    new TreeMap<>(facts),
                    states,
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    transactions);
            return new Result(evidence, offsets, isComplete);
        }

        private boolean canBeAsked(int id) {
            BrokerView broker = image.broker(id);
            return id == self || (broker != null && broker.endpoints().containsKey(BrokerConfig.HTTP_LISTENER));
        }

        /** A broker that was silent is not waited for again. */
        private CompletionStage<?> ask(
                Set<Integer> brokers,
                Function<Integer, InspectionRequest> request,
                BiConsumer<Integer, InspectionResponse> onAnswer) {
            List<CompletableFuture<?>> asked = new ArrayList<>();
            for (int id :
                    brokers.stream().filter(each -> !silent.contains(each)).toList()) {
                asked.add(ask(id, request.apply(id))
                        .thenAcceptAsync(
                                response -> {
                                    if (response == null) {
                                        silent.add(id);
                                        isComplete = false;
                                    } else {
                                        onAnswer.accept(id, response);
                                    }
                                },
                                merging)
                        .toCompletableFuture());
            }
            return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                    .thenRunAsync(() -> {}, merging);
        }

        private CompletionStage<@Nullable InspectionResponse> ask(int id, InspectionRequest request) {
            if (id == self) {
                CompletableFuture<@Nullable InspectionResponse> answer = new CompletableFuture<>();
                var unused = here.apply(request).thenAccept(answer::complete);
                return clock.completeOnTimeout(answer, null, OWN_TIMEOUT_MS);
            }
            BrokerView broker = image.broker(id);
            return broker == null || !canBeAsked(id)
                    ? CompletableFuture.completedFuture(null)
                    : peers.askPatiently(broker, request);
        }
    }
}
