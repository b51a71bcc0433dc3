package io.highwater.console.why;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.LeaderState.BlockingTransaction;
import io.highwater.broker.inspection.LogOutline;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.Note;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.observe.status.CoordinatedTransactions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * What the brokers have answered to one {@link Inquiry}.
 *
 * @param wallMs when, in milliseconds since 1970
 * @param facts by broker
 * @param leaders the state of the leader of each partition in question, if it answered
 * @param lost the partitions whose leader has its replica offline, and that leader
 * @param full those whose leader has a full disk, and that leader
 * @param readers what the replicas have seen of consumers, where a commit stands still; by broker
 * @param outlines of those partitions, in an answer about a topic or a group
 * @param transactions the open ones, if a leader knows of one
 */
record Evidence(
        ClusterImage image,
        TopicSettings settings,
        long wallMs,
        Nodes nodes,
        Map<Integer, GroupFacts> facts,
        Map<PartitionName, ReplicaState> leaders,
        Map<PartitionName, Integer> lost,
        Map<PartitionName, Integer> full,
        Map<PartitionName, Map<Integer, PartitionReaders>> readers,
        Map<PartitionName, LogOutline> outlines,
        List<CoordinatedTransaction> transactions) {
    /** A transaction is worth a sentence once it has been open for so long. */
    static final long LONG_TRANSACTION_MS = 5_000;

    /** A coordinator needs up to this time to notice a timeout, and to abort. */
    private static final long ABORT_MS = 30_000;

    /**
     * The controllers and brokers.
     *
     * @param self the node that asks
     * @param silent the brokers that were asked and have not answered
     * @param conditions by node
     * @param gaps for each broker whose answer is missing or incomplete
     */
    record Nodes(
            int self,
            QuorumState quorum,
            Set<Integer> silent,
            Map<Integer, NodeFacts> facts,
            Map<Integer, List<Condition>> conditions,
            Map<Integer, Gap> gaps) {
        /** By broker, ascending, of those that have said. */
        Map<Integer, NodeHealth> health() {
            Map<Integer, NodeHealth> all = new TreeMap<>();
            facts.forEach((id, each) -> all.put(id, each.health()));
            return all;
        }

        /** The brokers that say so of themselves, ascending. */
        List<Integer> saying(Predicate<NodeHealth> what) {
            return health().entrySet().stream()
                    .filter(each -> what.test(each.getValue()))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        /** Those that have an active controller although the node that asks has none. */
        List<Integer> betterConnected() {
            return quorum.hasActiveController()
                    ? List.of()
                    : saying(NodeHealth::hasController).stream()
                            .filter(id -> id != self)
                            .toList();
        }

        /** Whether any node that has answered has an active controller. */
        boolean hasController() {
            return quorum.hasActiveController() || !betterConnected().isEmpty();
        }

        /** The silent ones that are also missed by the roll call or by another broker, so that not only HTTP fails. */
        Set<Integer> down() {
            Set<Integer> down = new TreeSet<>(quorum.silentVoters());
            facts.values().forEach(each -> down.addAll(each.health().unreachable()));
            down.retainAll(silent);
            return down;
        }

        /** Those that are down, while no controller can fence them. */
        Set<Integer> dead() {
            return hasController() ? Set.of() : down();
        }

        /** Those that run, and have no active controller although there is one. */
        List<Integer> withoutController() {
            return hasController() ? saying(each -> !each.hasController()) : List.of();
        }
    }

    record Coordinated(int coordinator, GroupDetails details) {
        String id() {
            return details.group().id();
        }
    }

    /**
     * A transaction that has been open for {@link #LONG_TRANSACTION_MS}.
     *
     * @param phrase its name, as the subject of a sentence
     * @param end how it will end, as a sentence
     * @param idleMs since its producer last wrote to the partition
     * @param hangs whether no timeout ends it
     */
    record LongTransaction(long firstOffset, long ageMs, String phrase, String end, long idleMs, boolean hangs) {}

    List<String> gaps() {
        return nodes.gaps.values().stream().map(each -> each.sentence()).toList();
    }

    /** With those that the coordinators have cleared and left out. */
    int groupCount() {
        return groups().size()
                + facts.values().stream().mapToInt(GroupFacts::unlisted).sum();
    }

    /** By id. While a group moves two brokers may have it; then the metadata decide. */
    List<Coordinated> groups() {
        List<Coordinated> all = new ArrayList<>();
        facts.forEach((broker, known) -> known.groups().forEach(group -> all.add(new Coordinated(broker, group))));
        all.sort(Comparator.comparing(Coordinated::id).thenComparing(each -> {
            PartitionView state = statePartition(each.id());
            return state == null || state.leader() != each.coordinator;
        }));
        Set<String> seen = new TreeSet<>();
        all.removeIf(each -> !seen.add(each.id()));
        return all;
    }

    /** The partition whose leader coordinates a group; null before the first group of the cluster. */
    @Nullable
    PartitionView statePartition(String group) {
        return statePartition(image, group);
    }

    static @Nullable PartitionView statePartition(ClusterImage image, String group) {
        TopicView offsets = image.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        return offsets == null
                ? null
                : offsets.partition(
                        StateTopic.partitionFor(group, offsets.partitions().size()));
    }

    List<GroupEventReport> events(String group) {
        return facts.values().stream()
                .flatMap(known -> known.events().stream())
                .filter(event -> event.group().equals(group))
                .toList();
    }

    /** Of all brokers: the newest of each cause in the past, and then those about the present. */
    List<Note> notes() {
        Set<String> seen = new HashSet<>();
        List<Note> all = new ArrayList<>();
        facts.values().forEach(known -> all.addAll(known.notes()));
        all.sort(Comparator.comparingLong(note -> -note.wallMs()));
        all.removeIf(note -> note.wallMs() > 0 && !seen.add(note.cause()));
        return all;
    }

    List<MissedRead> missedReads() {
        return facts.values().stream()
                .flatMap(known -> known.missedReads().stream())
                .toList();
    }

    Stream<OffsetAnswer> offsetAnswers() {
        return facts.values().stream().flatMap(known -> known.offsetAnswers().stream());
    }

    /** A present or earlier member. Requests to leaders have only a client id and a host to find their group by. */
    @Nullable
    GroupMember memberOf(GroupDetails group, String clientId, String host) {
        Stream<GroupMember> earlier = events(group.group().id()).stream()
                .map(GroupEventReport::member)
                .filter(Objects::nonNull);
        return Stream.concat(group.members().stream(), earlier)
                .filter(member ->
                        member.clientId().equals(clientId) && member.host().equals(host))
                .findFirst()
                .orElse(null);
    }

    /** For how long the members of a group have had their partitions. They are not to blame for what came before. */
    long settledMs(GroupDetails group) {
        return group.rebalance() != null
                ? 0
                : events(group.group().id()).stream()
                        .filter(GroupEventReport::rebalance)
                        .mapToLong(event -> wallMs - event.wallMs() - event.durationMs())
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    static boolean isShared(GroupDetails group) {
        return group.group().type().equalsIgnoreCase("share");
    }

    /** The partitions that store the acknowledgements of a share group; none for another group. */
    static List<PartitionView> shareStatePartitions(ClusterImage image, GroupDetails group) {
        TopicView state = image.topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
        if (state == null || !isShared(group)) {
            return List.of();
        }
        return partitions(image, group).stream()
                .flatMap(name -> Stream.ofNullable(image.topic(name.topic()))
                        .map(topic -> new SharePartitionId(group.group().id(), topic.id(), name.partition())))
                .map(id -> StateTopic.partitionFor(
                        id.coordinatorKey(), state.partitions().size()))
                .distinct()
                .sorted()
                .flatMap(index -> Stream.ofNullable(state.partition(index)))
                .toList();
    }

    static long readableEnd(ReplicaState leader, long committed) {
        return PartitionBounds.of(leader).readableEnd(committed);
    }

    List<UnfinishedRecord> unfinished(String group) {
        return facts.values().stream()
                .flatMap(known -> known.unfinished().stream())
                .filter(each -> each.group().equals(group))
                .toList();
    }

    /** The partitions that a group subscribes or has offsets in. */
    static Set<PartitionName> partitions(ClusterImage image, GroupDetails group) {
        return offsets(image, group).keySet();
    }

    /** The committed offset in each of those partitions, or -1. */
    static Map<PartitionName, Long> offsets(ClusterImage image, GroupDetails group) {
        Map<PartitionName, Long> offsets = new HashMap<>();
        group.topics().forEach(topic -> partitions(image, topic).forEach(name -> offsets.put(name, -1L)));
        group.group()
                .committed()
                .forEach(each -> offsets.put(new PartitionName(each.topic(), each.partition()), each.offset()));
        return new TreeMap<>(offsets); // sorted once, because comparing long names is slow
    }

    /** The topics that a group subscribes or has offsets in. */
    static List<String> topics(GroupDetails group) {
        return Stream.concat(
                        group.topics().stream(),
                        group.group().committed().stream().map(Committed::topic))
                .distinct()
                .toList();
    }

    /** The partitions of those topics in which it has no offset. */
    static List<PartitionName> uncommitted(ClusterImage image, GroupDetails group) {
        Set<PartitionName> committed = new HashSet<>();
        group.group().committed().forEach(each -> committed.add(new PartitionName(each.topic(), each.partition())));
        return topics(group).stream()
                .flatMap(topic -> partitions(image, topic).stream())
                .filter(name -> !committed.contains(name))
                .toList();
    }

    static List<PartitionName> partitions(ClusterImage image, String topic) {
        TopicView found = image.topic(topic);
        return found == null
                ? List.of()
                : found.partitions().stream()
                        .map(partition -> new PartitionName(topic, partition.index()))
                        .toList();
    }

    /** Those that exist. */
    List<PartitionView> views(Collection<PartitionName> names) {
        return names.stream()
                .map(name -> image.partition(name.topic(), name.partition()))
                .filter(Objects::nonNull)
                .toList();
    }

    static PartitionName name(PartitionView partition) {
        return new PartitionName(partition.topic(), partition.index());
    }

    /** The one that holds back the last stable offset of a partition; null if none has for long. */
    @Nullable
    LongTransaction longTransaction(PartitionName name) {
        ReplicaState state = leaders.get(name);
        LeaderState leader = state == null ? null : state.asLeader();
        BlockingTransaction open = leader == null ? null : leader.openTransaction();
        if (open == null) {
            return null;
        }
        LongTransaction found = transactions.stream()
                .filter(each -> each.producerId() == open.producerId())
                .findFirst()
                .map(each -> of(each, open.firstOffset(), open.idleMs()))
                .orElseGet(() -> new LongTransaction(
                        open.firstOffset(),
                        open.idleMs(),
                        "a transaction",
                        "No coordinator has reported it. It is aborted once all have confirmed that; see also kafka-transactions find-hanging.",
                        open.idleMs(),
                        knowsAllTransactions() && open.idleMs() >= ABORT_MS));
        return found.ageMs < LONG_TRANSACTION_MS ? null : found;
    }

    private boolean knowsAllTransactions() {
        return nodes.gaps.isEmpty() && transactions.size() < CoordinatedTransactions.MOST;
    }

    /** The oldest one that commits offsets to the coordinator of a group; null if none has for long. */
    @Nullable
    LongTransaction longOffsetTransaction(String group) {
        PartitionView state = statePartition(group);
        return state == null
                ? null
                : transactions.stream()
                        .filter(each -> each.ageMs() >= LONG_TRANSACTION_MS
                                && each.partitions().contains(new PartitionName(state.topic(), state.index())))
                        .max(Comparator.comparingLong(CoordinatedTransaction::ageMs))
                        .map(each -> of(each, -1, 0))
                        .orElse(null);
    }

    static LongTransaction of(CoordinatedTransaction open, long firstOffset, long idleMs) {
        if (open.id().isEmpty()) {
            return new LongTransaction(
                    firstOffset,
                    open.ageMs(),
                    "a transaction",
                    "This user may not describe it.",
                    idleMs,
                    open.ageMs() >= open.timeoutMs() + ABORT_MS);
        }
        return new LongTransaction(
                firstOffset,
                open.ageMs(),
                "transaction " + Phrases.quoted(open.id()),
                open.ageMs() < open.timeoutMs()
                        ? "Unless its producer ends it, it is aborted in "
                                + Phrases.duration(open.timeoutMs() - open.ageMs())
                                + ". kafka-transactions.sh forceTerminateTransaction aborts it now."
                        : "Its timeout has passed. It ends when its coordinator has written that to "
                                + Topic.TRANSACTION_STATE_TOPIC_NAME + " and to its partitions.",
                idleMs,
                open.ageMs() >= open.timeoutMs() + ABORT_MS);
    }
}
