package io.highwater.broker.backup;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.log.LogSnapshot;

/** A log as its leader had it at the cut. For the worker. */
final class LeaderSnapshot {
    private final Partition replica;
    private final int leaderEpoch;
    private final LogSnapshot records;
    private final boolean isCompacted;
    private long startOffset;

    LeaderSnapshot(Partition replica, int leaderEpoch, LogSnapshot records) {
        this.replica = replica;
        this.leaderEpoch = leaderEpoch;
        this.records = records;
        this.isCompacted = replica.log().settings().compaction().compact();
        this.startOffset = records.startOffset();
    }

    static String keyOf(String topicId, int partition) {
        return topicId + "/" + partition;
    }

    /** The same in each backup. */
    String key() {
        return keyOf(replica.topicId().toString(), replica.topicPartition().partition());
    }

    Partition replica() {
        return replica;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    LogSnapshot records() {
        return records;
    }

    boolean isCompacted() {
        return isCompacted;
    }

    /** Where the log begins in the backup. */
    long startOffset() {
        return startOffset;
    }

    /**
     * No lease keeps remote records. If the one at this offset was deleted since the cut, the log begins later.
     *
     * @return the offset to read from
     */
    long skipDeleted(long offset) {
        long start = Math.min(replica.logStartOffset(), records.localStartOffset());
        if (start > offset) {
            startOffset = Math.max(startOffset, start);
        }
        return Math.max(offset, start);
    }
}
