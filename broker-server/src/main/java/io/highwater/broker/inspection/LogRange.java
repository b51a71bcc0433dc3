package io.highwater.broker.inspection;

import io.highwater.broker.inspection.CoordinatedGroup.Committed;

/**
 * The offsets of a partition that consumers can read. It defines a group's lag for the metrics, the live view and
 * {@code why}.
 *
 * @param logStartOffset of the whole log, including its part in the tiered store
 * @param highWatermark exclusive
 */
public record LogRange(long logStartOffset, long highWatermark) {
    /** The offsets in this range that a group has not finished. Deleted records do not count, and markers do. */
    public long lagOf(Committed committed) {
        long ahead = countFrom(committed.offset());
        Long unfinished = committed.shareLag();
        return unfinished == null ? ahead : Math.min(unfinished, ahead);
    }

    /** Never negative: a commit may be newer than the high watermark, which another broker has answered. */
    public long countFrom(long offset) {
        return Math.max(0, highWatermark - Math.max(offset, logStartOffset));
    }
}
