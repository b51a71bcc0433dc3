package io.highwater.console.why;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.LogOutline;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.observe.status.PartitionWaits;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the {@link Evidence} for one answer. It asks all brokers about themselves and their groups, then the replicas
 * of the partitions in question, and the transaction coordinators if a transaction is open. It waits for their answers,
 * on one virtual thread.
 */
final class InquiryRun {
    /** The coordinator here may be too busy to answer. */
    private static final long OWN_TIMEOUT_MS = 10_000;

    /** For all rounds together, because the command waits 20 s. A round that begins later still gets the min wait. */
    private static final long MAX_WAIT_MS = 14_000;

    private static final long MIN_WAIT_MS = 1_000;

    /** An answer about the cluster has the lag of replicas in so many partitions. */
    private static final int MAX_UNDER_REPLICATED = 300;

    /** A leader is asked so often if its partitions do not fit into one request. */
    private static final int MAX_ROUNDS = InspectionRequest.MOST_POSITIONS / InspectionRequest.MOST_REPLICAS;

    private final Inquiry inquiry;
    private final Scope scope;
    private final @Nullable String name;
    private final BooleanSupplier isAbandoned;
    private final int self;
    private final ClusterImage image;
    private final long startedMs;

    private final Map<Integer, BrokerView> unanswered = new TreeMap<>();
    private final Map<Integer, NodeFacts> nodes = new TreeMap<>();
    private final Map<Integer, List<Condition>> conditions = new TreeMap<>();
    private final Map<Integer, Gap> gaps = new TreeMap<>();
    private final Map<Integer, GroupFacts> facts = new TreeMap<>();
    private final Map<PartitionName, ReplicaState> leaders = new HashMap<>();
    private final Map<PartitionName, Integer> lost = new TreeMap<>();
    private final Map<PartitionName, Integer> full = new TreeMap<>();
    private final Map<PartitionName, Map<Integer, PartitionReaders>> readers = new HashMap<>();
    private final Map<PartitionName, LogOutline> outlines = new HashMap<>();
    private final List<CoordinatedTransaction> transactions = new ArrayList<>();

    /** What an answer is about. */
    enum Scope {
        CLUSTER,
        TOPIC,
        GROUP
    }

    /** @param name of the topic or group */
    InquiryRun(Inquiry inquiry, Scope scope, @Nullable String name, BooleanSupplier isAbandoned) {
        this.inquiry = inquiry;
        this.scope = scope;
        this.name = name;
        this.isAbandoned = isAbandoned;
        this.self = inquiry.self().nodeId();
        this.image = inquiry.image().get();
        this.startedMs = inquiry.wallClockMs().getAsLong();
    }

    long startedMs() {
        return startedMs;
    }

    Evidence collect() {
        CompletionStage<QuorumState> quorum = inquiry.quorum().get();
        ask(Set.of(self), id -> firstQuestion(), this::onFacts);
        ask(others(), id -> firstQuestion(), this::onFacts);
        askReplicas(partitionsInQuestion(), ofClearedGroups(), groups(), MAX_ROUNDS);
        if (isTransactionOpen()) {
            ask(
                    allBrokers(),
                    id -> InspectionRequest.openTransactions(),
                    (id, answer) -> transactions.addAll(answer.transactions()));
        }
        askReplicas(withUnknownTransaction(), List.of(), List.of(), 1);
        return evidence(latest(quorum).toCompletableFuture().join());
    }

    /** If brokers were slow to answer, a controller that was missing at first may be there by now. */
    private CompletionStage<QuorumState> latest(CompletionStage<QuorumState> first) {
        QuorumState known = first.toCompletableFuture().getNow(null);
        return known == null || known.hasActiveController()
                ? first
                : inquiry.quorum().get();
    }

    private Evidence evidence(QuorumState quorum) {
        Set<Integer> silent = judgeUnanswered(quorum);
        return new Evidence(
                image,
                inquiry.settings(),
                inquiry.wallClockMs().getAsLong(),
                new Evidence.Nodes(self, quorum, silent, nodes, conditions, gaps),
                facts,
                leaders,
                lost,
                full,
                readers,
                outlines,
                transactions);
    }

    private InspectionRequest firstQuestion() {
        InspectionRequest question = InspectionRequest.groupFacts(
                new GroupQuery(scope == Scope.GROUP ? name : null, scope == Scope.TOPIC ? name : null, true));
        return question.with(new NodeQuery(scope == Scope.CLUSTER, false, List.of(), true, false));
    }

    private Set<Integer> allBrokers() {
        Set<Integer> ids = new TreeSet<>();
        image.brokers().forEach(broker -> ids.add(broker.id()));
        return ids;
    }

    private Set<Integer> others() {
        Set<Integer> ids = allBrokers();
        ids.remove(self);
        return ids;
    }

    private List<GroupDetails> groups() {
        return facts.values().stream().flatMap(known -> known.groups().stream()).toList();
    }

    private void onFacts(int broker, InspectionResponse answer) {
        GroupFacts known = Objects.requireNonNullElse(answer.groupFacts(), GroupFacts.none(false));
        facts.put(broker, known);
        List<Condition> itsConditions = broker == self ? inquiry.self().conditions() : answer.conditions();
        conditions.put(broker, itsConditions);
        if (!known.ready() && itsConditions.stream().anyMatch(each -> Cause.COORDINATOR_FAILED.is(each.cause()))) {
            gap(broker, "could not load some of its groups");
        } else if (!known.ready()
                && (image.broker(broker) != null || image.brokers().isEmpty())) {
            gap(
                    broker,
                    answer.stalledDisks().isEmpty()
                            ? "is still starting, or loading its groups"
                            : "waits for its disk");
        } else if (known.more()) {
            gap(broker, "has groups or offsets that it has not checked yet");
        } else if (known.groups().stream().anyMatch(each -> each.group().offsetsUnknown())) {
            gap(broker, "could not read the offsets of a group");
        }
        NodeFacts node = answer.node();
        if (node != null) {
            nodes.put(broker, node);
            node.troubled().forEach(replica -> onLeader(broker, replica));
        }
        if (scope == Scope.CLUSTER && node != null && node.more()) {
            gap(broker, "has more partitions to report than fit into one answer");
        }
    }

    /**
     * Leaders say how far their partitions are. Any replica may have a consumer.
     *
     * @param optional are asked for while the first round has room
     */
    private void askReplicas(
            Collection<PartitionName> partitions,
            Collection<PartitionName> optional,
            List<GroupDetails> groups,
            int rounds) {
        Map<Integer, List<PartitionName>> led = new HashMap<>();
        List<PartitionName> later = new ArrayList<>();
        for (PartitionName each : partitions) {
            PartitionView partition = image.partition(each.topic(), each.partition());
            if (partition != null
                    && partition.leader() != PartitionView.NO_LEADER
                    && !add(led, partition.leader(), each)) {
                if (rounds > 1 && inquiry.wallClockMs().getAsLong() - startedMs < MAX_WAIT_MS / 2) {
                    later.add(each);
                } else {
                    gap(partition.leader(), "leads more of these partitions than it looks at for one answer");
                }
            }
        }
        for (PartitionName each : optional) {
            PartitionView partition = image.partition(each.topic(), each.partition());
            if (partition != null && partition.leader() != PartitionView.NO_LEADER && !partitions.contains(each)) {
                add(led, partition.leader(), each);
            }
        }
        Map<Integer, List<PartitionName>> watched = new HashMap<>();
        groups.stream().flatMap(ProgressFindings::suspects).distinct().forEach(each -> {
            PartitionView partition = image.partition(each.topic(), each.partition());
            if (partition != null) {
                partition.inSyncReplicas().forEach(broker -> add(watched, broker, each));
            }
        });
        Set<Integer> brokers = new TreeSet<>(led.keySet());
        brokers.addAll(watched.keySet());
        ask(
                brokers,
                id -> {
                    InspectionRequest states = InspectionRequest.replicas(led.getOrDefault(id, List.of()));
                    List<PartitionName> names = watched.getOrDefault(id, List.of());
                    boolean wantsOutlines = scope == Scope.TOPIC || scope == Scope.GROUP;
                    return names.isEmpty() && !wantsOutlines
                            ? states
                            : states.with(new NodeQuery(false, false, names, false, wantsOutlines));
                },
                (id, answer) -> onReplicas(id, led.getOrDefault(id, List.of()), answer));
        if (!later.isEmpty()) {
            askReplicas(later, List.of(), List.of(), rounds - 1);
        }
    }

    /** In an answer about the cluster, a group that its coordinator has cleared needs no second look. */
    private Stream<GroupDetails> groups(boolean areCleared) {
        Set<String> cleared = facts.values().stream()
                .flatMap(known -> known.cleared().stream())
                .collect(Collectors.toSet());
        return groups().stream()
                .filter(each ->
                        (scope == Scope.CLUSTER && cleared.contains(each.group().id())) == areCleared);
    }

    private Set<PartitionName> ofClearedGroups() {
        return groups(true)
                .flatMap(group -> Evidence.partitions(image, group).stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Set<PartitionName> partitionsInQuestion() {
        Set<PartitionName> names = new TreeSet<>();
        if (scope == Scope.TOPIC && name != null) {
            names.addAll(Evidence.partitions(image, name));
            StateTopicFindings.partitions(image).forEach(partition -> names.add(Evidence.name(partition)));
        } else {
            groups(false).forEach(group -> names.addAll(Evidence.partitions(image, group)));
        }
        if (scope == Scope.CLUSTER) {
            names.addAll(notReportedByLeaders());
            names.addAll(underReplicated());
        }
        PartitionView state = scope == Scope.GROUP && name != null ? Evidence.statePartition(image, name) : null;
        if (state != null) {
            names.add(Evidence.name(state));
        }
        // The contents of a group's topics are about all their partitions. These come last, in case of a limit.
        Set<PartitionName> all = new LinkedHashSet<>(names);
        if (scope == Scope.GROUP) {
            groups().forEach(group ->
                    Evidence.shareStatePartitions(image, group).forEach(each -> all.add(Evidence.name(each))));
            groups().forEach(group -> all.addAll(Evidence.uncommitted(image, group)));
        }
        return all;
    }

    /** A broker lists neither a replica that has failed nor one that is reassigned among its partitions in trouble. */
    private List<PartitionName> notReportedByLeaders() {
        List<PartitionName> names = new ArrayList<>();
        for (TopicView topic : image.topics()) {
            for (PartitionView partition : topic.partitions()) {
                NodeFacts leader = nodes.get(partition.leader());
                if (leader != null && (leader.offlineReplicas() > 0 || PartitionWaits.isReassigned(partition))) {
                    names.add(Evidence.name(partition));
                }
            }
        }
        return names;
    }

    /** Those with a running broker out of sync come first, because there is more to say of them. */
    private List<PartitionName> underReplicated() {
        PartitionWaits waits = new PartitionWaits(image, leaders);
        List<PartitionView> all = new ArrayList<>();
        image.topics().forEach(topic -> all.addAll(topic.partitions()));
        return all.stream()
                .filter(each -> nodes.containsKey(each.leader())
                        && each.inSyncReplicas().size() < each.replicas().size())
                .sorted(Comparator.comparing(each -> each.replicas().stream()
                        .noneMatch(id ->
                                waits.isRunning(id) && !each.inSyncReplicas().contains(id))))
                .limit(MAX_UNDER_REPLICATED)
                .map(Evidence::name)
                .toList();
    }

    private static boolean add(Map<Integer, List<PartitionName>> byBroker, int broker, PartitionName partition) {
        List<PartitionName> names = byBroker.computeIfAbsent(broker, id -> new ArrayList<>());
        return names.size() < InspectionRequest.MOST_REPLICAS && names.add(partition);
    }

    /** The replicas are in the order of the request. */
    private void onReplicas(int broker, List<PartitionName> asked, InspectionResponse response) {
        for (int i = 0; i < Math.min(asked.size(), response.replicas().size()); i++) {
            ReplicaAnswer answer = response.replicas().get(i);
            if (Errors.KAFKA_STORAGE_ERROR.name().equals(answer.error())) {
                lost.put(asked.get(i), broker);
            } else if (!onLeader(broker, answer)) {
                gap(broker, "does not answer as the leader of a partition that it should lead");
            }
        }
        NodeFacts node = response.node();
        for (PartitionReaders each : node == null ? List.<PartitionReaders>of() : node.readers()) {
            readers.computeIfAbsent(new PartitionName(each.topic(), each.partition()), key -> new TreeMap<>())
                    .put(broker, each);
        }
    }

    /** False if the replica does not lead. */
    private boolean onLeader(int broker, ReplicaAnswer answer) {
        ReplicaState state = answer.state();
        if (state == null || !state.leads()) {
            return false;
        }
        PartitionName partition = new PartitionName(state.topic(), state.partition());
        leaders.put(partition, state);
        if (answer.outline() != null) {
            outlines.put(partition, answer.outline());
        }
        if (answer.diskFull()) {
            full.put(partition, broker);
        }
        return true;
    }

    /** Such a transaction may only have ended between two rounds, so its leader is asked again. */
    private List<PartitionName> withUnknownTransaction() {
        Set<Long> known =
                transactions.stream().map(CoordinatedTransaction::producerId).collect(Collectors.toSet());
        List<PartitionName> names = new ArrayList<>();
        leaders.forEach((partition, state) -> {
            LeaderState.BlockingTransaction open =
                    Objects.requireNonNull(state.asLeader()).openTransaction();
            if (open != null && open.idleMs() >= Evidence.LONG_TRANSACTION_MS && !known.contains(open.producerId())) {
                names.add(partition);
            }
        });
        return names;
    }

    private boolean isTransactionOpen() {
        return groups().stream().anyMatch(GroupDetails::pendingOffsets)
                || leaders.values().stream().anyMatch(state -> state.lastStableOffset() < state.highWatermark());
    }

    /** Asks all at the same time. A broker that was silent is not waited for again. */
    private void ask(
            Set<Integer> brokers,
            Function<Integer, InspectionRequest> request,
            BiConsumer<Integer, InspectionResponse> onAnswer) {
        if (isAbandoned.getAsBoolean()) {
            throw new CancellationException("nobody waits for the answer");
        }
        Map<Integer, CompletableFuture<@Nullable InspectionResponse>> asked = new TreeMap<>();
        for (int id : brokers) {
            if (!unanswered.containsKey(id)) {
                asked.put(id, ask(id, request.apply(id)));
            }
        }
        asked.forEach((id, pending) -> {
            InspectionResponse answer = pending.join();
            if (answer == null) {
                onSilence(id);
            } else {
                onAnswer.accept(id, answer);
            }
        });
    }

    private CompletableFuture<@Nullable InspectionResponse> ask(int id, InspectionRequest request) {
        long passedMs = Math.max(0, inquiry.wallClockMs().getAsLong() - startedMs);
        long waitMs = Math.max(MIN_WAIT_MS, MAX_WAIT_MS - passedMs);
        if (id == self) {
            // This answer may read a log, which a virtual thread must not do. Its time counts from its turn.
            long ownWaitMs = Math.min(waitMs, OWN_TIMEOUT_MS);
            CompletionStage<@Nullable InspectionResponse> answer = CompletableFuture.completedFuture(request)
                    .thenComposeAsync(own -> within(ownWaitMs, inquiry.self().answer(own)), inquiry.merging());
            return within(MAX_WAIT_MS + ownWaitMs, answer); // a node that stops gives it no turn
        }
        BrokerView broker = image.broker(id);
        if (broker == null || !broker.endpoints().containsKey(BrokerConfig.HTTP_LISTENER)) {
            return CompletableFuture.completedFuture(null);
        }
        return within(waitMs, inquiry.peers().askPatiently(broker, request));
    }

    /** Null if it is late or fails. */
    private CompletableFuture<@Nullable InspectionResponse> within(
            long waitMs, CompletionStage<? extends @Nullable InspectionResponse> pending) {
        CompletableFuture<@Nullable InspectionResponse> answer = new CompletableFuture<>();
        var unused = pending.thenAccept(answer::complete);
        return inquiry.self().clock().completeOnTimeout(answer, null, waitMs);
    }

    private void onSilence(int id) {
        BrokerView broker = image.broker(id);
        if (id == self) {
            gap(id, "has not listed its own groups in time");
        } else if (broker == null || !broker.endpoints().containsKey(BrokerConfig.HTTP_LISTENER)) {
            gap(id, "cannot be asked: it is a Kafka broker, or its HTTP port is off");
        } else {
            unanswered.put(id, broker);
        }
    }

    /**
     * A broker runs if the controller says so, or if its node has answered the voters' roll call. A fenced one leads and
     * coordinates nothing, and gets a finding instead of a gap.
     *
     * @return those that are silent, and not just busy
     */
    private Set<Integer> judgeUnanswered(QuorumState quorum) {
        ClusterImage now = inquiry.image().get();
        Set<Integer> silent = new TreeSet<>();
        unanswered.forEach((id, broker) -> {
            Peers.Silence why = inquiry.peers().whySilent(broker);
            boolean isPresent = quorum.voters().contains(new QuorumState.Voter(id, true));
            if (why != null && !isPresent) {
                silent.add(id);
            }
            if (!broker.fenced()) {
                BrokerView latest = now.broker(id);
                boolean isRegistered = quorum.hasActiveController() && latest != null && !latest.fenced();
                gap(id, Gap.Kind.UNANSWERED, whyUnanswered(broker, why, isPresent || isRegistered));
            }
        });
        return silent;
    }

    private static String whyUnanswered(BrokerView broker, Peers.@Nullable Silence why, boolean runs) {
        Endpoint http = Objects.requireNonNull(broker.endpoints().get(BrokerConfig.HTTP_LISTENER));
        String at = "at " + Hosts.withPort(http.host(), http.port());
        if (why == null) {
            return (runs ? "runs, but is too busy to be asked " : "is busy, or has not answered in time, ") + at;
        }
        if (runs) {
            return "seems to run, but could not be asked " + at + ": " + why.reason();
        }
        return why.isTimeout()
                ? "could not be asked " + at + ": " + why.reason() + ". It may be stopped, cut off or overloaded"
                : "does not answer " + at + ": " + why.reason();
    }

    private void gap(int broker, String predicate) {
        gap(broker, Gap.Kind.OTHER, predicate);
    }

    private void gap(int broker, Gap.Kind kind, String predicate) {
        gaps.putIfAbsent(broker, new Gap(broker, kind, predicate));
    }
}
