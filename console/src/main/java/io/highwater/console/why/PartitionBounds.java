package io.highwater.console.why;

import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.ReplicaState;

/** What the regular check of groups needs to know of a partition. */
record PartitionBounds(long logStartOffset, long lastStableOffset, long highWatermark) {
    static PartitionBounds of(ReplicaState leader) {
        return new PartitionBounds(leader.logStartOffset(), leader.lastStableOffset(), leader.highWatermark());
    }

    LogRange range() {
        return new LogRange(logStartOffset, highWatermark);
    }

    /** How far a group can read. Unless it has passed an open transaction, it may use read_committed. */
    long readableEnd(long committed) {
        return committed > lastStableOffset ? highWatermark : lastStableOffset;
    }
}
