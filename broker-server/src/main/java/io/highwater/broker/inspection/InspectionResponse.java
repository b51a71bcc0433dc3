package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.IsrChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a broker answers to an {@link InspectionRequest}; what was not asked for is null or empty.
 *
 * @param replicas in the order in which they were asked for
 * @param unread of the positions asked for, those whose partitions it leads
 * @param events of its journal
 * @param isrChanges as it has seen them
 * @param groups those that it coordinates
 * @param transactions the open ones that it coordinates
 * @param acks of the partitions that it leads
 * @param groupFacts comes with {@code groups} or {@code transactions} if those are not ready
 * @param notLoaded a sentence for each codec and metrics reporter that it cannot load; comes with {@code acks}
 * @param stalledDisks a phrase for each log directory whose disk hangs or crawls; comes with {@code groupFacts}
 * @param node also null if it does not serve as a broker yet
 */
public record InspectionResponse(
        List<ReplicaAnswer> replicas,
        List<Unread> unread,
        @Nullable EventPage events,
        List<IsrChange> isrChanges,
        List<CoordinatedGroup> groups,
        List<CoordinatedTransaction> transactions,
        List<TopicAcks> acks,
        @Nullable GroupFacts groupFacts,
        List<String> notLoaded,
        List<String> stalledDisks,
        @Nullable NodeFacts node) {

    /** To a question that has only positions. */
    public static InspectionResponse of(List<Unread> unread) {
        return new InspectionResponse(
                List.of(), unread, null, List.of(), List.of(), List.of(), List.of(), null, List.of(), List.of(), null);
    }

    /** Those of the broker, as far as they were asked for. One that still starts names only its stalled disks. */
    public List<Condition> conditions() {
        return node != null
                ? node.conditions()
                : stalledDisks.stream()
                        .map(text -> Condition.trouble(Cause.DISK_STALLED, "", text, ""))
                        .toList();
    }

    /** The same with these stalled disks. */
    public InspectionResponse withStalled(List<String> disks) {
        return new InspectionResponse(
                replicas, unread, events, isrChanges, groups, transactions, acks, groupFacts, notLoaded, disks, node);
    }

    /** The same with other answers about replicas. */
    public InspectionResponse withReplicas(List<ReplicaAnswer> others) {
        return new InspectionResponse(
                others,
                unread,
                events,
                isrChanges,
                groups,
                transactions,
                acks,
                groupFacts,
                notLoaded,
                stalledDisks,
                node);
    }

    /** The same with these. */
    public InspectionResponse with(GroupFacts facts) {
        return new InspectionResponse(
                replicas, unread, events, isrChanges, groups, transactions, acks, facts, notLoaded, stalledDisks, node);
    }

    /** The same with these facts about the broker itself. */
    public InspectionResponse withNode(NodeFacts facts) {
        return new InspectionResponse(
                replicas,
                unread,
                events,
                isrChanges,
                groups,
                transactions,
                acks,
                groupFacts,
                notLoaded,
                stalledDisks,
                facts);
    }

    /**
     * One replica, or why there is none that works.
     *
     * @param state null if there is none
     * @param error a name of Kafka's errors; null if there is one
     * @param diskFull whether it refuses records for that reason
     * @param outline null unless a {@link NodeQuery} has asked for it, and the disk has answered in time
     */
    public record ReplicaAnswer(
            @Nullable ReplicaState state,
            @Nullable String error,
            boolean diskFull,
            @Nullable LogOutline outline) {
        /** Without an outline. */
        public ReplicaAnswer(@Nullable ReplicaState state, @Nullable String error, boolean diskFull) {
            this(state, error, diskFull, null);
        }

        /** With room on its disk. */
        public ReplicaAnswer(@Nullable ReplicaState state, @Nullable String error) {
            this(state, error, false);
        }
    }

    /**
     * What a reader has not read of a partition, as its leader knows.
     *
     * @param topic its topic
     * @param partition its index
     * @param offset what the reader reads next
     * @param logStartOffset inclusive
     * @param highWatermark exclusive
     * @param timestampMs when the first record that is left was written; -1 if none is left or that is not known
     * @param lastStableOffset exclusive
     */
    public record Unread(
            String topic,
            int partition,
            long offset,
            long logStartOffset,
            long highWatermark,
            long timestampMs,
            long lastStableOffset) {
        /** Without an open transaction. */
        public Unread(
                String topic, int partition, long offset, long logStartOffset, long highWatermark, long timestampMs) {
            this(topic, partition, offset, logStartOffset, highWatermark, timestampMs, highWatermark);
        }

        public LogRange range() {
            return new LogRange(logStartOffset, highWatermark);
        }
    }
}
