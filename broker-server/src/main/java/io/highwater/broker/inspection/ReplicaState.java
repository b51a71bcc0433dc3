package io.highwater.broker.inspection;

import io.highwater.replication.FollowerView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica at one moment: all of it was true at the same time.
 *
 * @param topic its topic
 * @param partition its index in the topic
 * @param leader the leading broker, -1 if there is none
 * @param leaderEpoch the leader epoch that this replica is in, -1 before the first
 * @param logStartOffset first offset kept
 * @param highWatermark all below it is committed as far as this replica knows (exclusive)
 * @param lastStableOffset no open transaction below it (exclusive)
 * @param logEndOffset next offset to be written (exclusive)
 * @param fetcherLag committed records that its leader had and this replica had not at its last fetch; -1 if it leads or
 *     has not fetched in this leader epoch
 * @param log the size of its log
 * @param asLeader what only the leader knows; null if another broker leads
 * @param damaged its lowest ranges with known damage, ascending
 * @param remote null if its log is not tiered; read a moment after the rest, and only for an {@link InspectionRequest}
 */
public record ReplicaState(
        String topic,
        int partition,
        int leader,
        int leaderEpoch,
        long logStartOffset,
        long highWatermark,
        long lastStableOffset,
        long logEndOffset,
        long fetcherLag,
        LogSize log,
        @Nullable LeaderState asLeader,
        List<DamagedRange> damaged,
        @Nullable RemoteState remote) {

    /** What consumers can read. */
    public LogRange range() {
        return new LogRange(logStartOffset, highWatermark);
    }

    /** A replica without a remote part. */
    public ReplicaState(
            String topic,
            int partition,
            int leader,
            int leaderEpoch,
            long logStartOffset,
            long highWatermark,
            long lastStableOffset,
            long logEndOffset,
            long fetcherLag,
            LogSize log,
            @Nullable LeaderState asLeader,
            List<DamagedRange> damaged) {
        this(
                topic,
                partition,
                leader,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                logEndOffset,
                fetcherLag,
                log,
                asLeader,
                damaged,
                null);
    }

    /** A replica without known damage. */
    public ReplicaState(
            String topic,
            int partition,
            int leader,
            int leaderEpoch,
            long logStartOffset,
            long highWatermark,
            long lastStableOffset,
            long logEndOffset,
            long fetcherLag,
            LogSize log,
            @Nullable LeaderState asLeader) {
        this(
                topic,
                partition,
                leader,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                logEndOffset,
                fetcherLag,
                log,
                asLeader,
                List.of());
    }

    /**
     * The size of a log.
     *
     * @param bytes of all segments
     * @param retentionPercent its bytes as a share of {@code retention.bytes}, in percent; 0 if that is no limit
     * @param segments how many there are
     * @param producers idempotent producers that it remembers
     */
    public record LogSize(long bytes, int retentionPercent, int segments, int producers) {}

    /** The same with this remote part. */
    public ReplicaState with(@Nullable RemoteState part) {
        return new ReplicaState(
                topic,
                partition,
                leader,
                leaderEpoch,
                logStartOffset,
                highWatermark,
                lastStableOffset,
                logEndOffset,
                fetcherLag,
                log,
                asLeader,
                damaged,
                part);
    }

    /** Whether this replica leads. */
    public boolean leads() {
        return asLeader != null;
    }

    /** The agreed in-sync replicas, ascending; none if another broker leads. */
    public List<Integer> inSyncReplicas() {
        return asLeader == null ? List.of() : asLeader.inSyncReplicas();
    }

    /** All other replicas; none if another broker leads. */
    public List<FollowerView> followers() {
        return asLeader == null ? List.of() : asLeader.followers();
    }

    /**
     * How many replicas the partition should have, those that a reassignment adds among them; 0 if another broker
     * leads.
     */
    public int replicas() {
        return asLeader == null ? 0 : asLeader.followers().size() + 1;
    }

    /** How many of the leader's records that follower does not have; -1 if it has not fetched yet. */
    public long lag(FollowerView follower) {
        return follower.logEndOffset() < 0 ? -1 : Math.max(0, logEndOffset - follower.logEndOffset());
    }

    /**
     * Whether replicas are missing in the ISR; one that a reassignment adds is not missing. False unless this replica
     * leads.
     */
    public boolean isUnderReplicated() {
        return asLeader != null && asLeader.inSyncReplicas().size() < replicas() - asLeader.adding();
    }

    /** Whether a reassignment is under way; known to the leader only. */
    public boolean isReassigning() {
        return asLeader != null && asLeader.reassigning();
    }

    /** Whether this replica leads and is the first of the assignment. */
    public boolean isPreferredLeader() {
        return asLeader != null && asLeader.preferred();
    }

    /** Whether one failure more leads to refused writes. */
    public boolean isAtMinIsr() {
        return asLeader != null && asLeader.inSyncReplicas().size() == asLeader.minInSyncReplicas();
    }

    /** Whether writes with acks=all are refused. */
    public boolean isUnderMinIsr() {
        return asLeader != null && asLeader.inSyncReplicas().size() < asLeader.minInSyncReplicas();
    }
}
