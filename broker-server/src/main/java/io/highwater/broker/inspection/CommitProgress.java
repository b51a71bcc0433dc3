package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * Where a group stood in a partition at earlier checks of its coordinator.
 *
 * @param waiting the first check that found the latest commit with records behind it; null if the last one found none
 * @param earlier a check from up to a minute ago
 * @param pace null unless the commit has moved several times in a row, and its next move is not overdue
 * @param repeatedAgoMs since a client has committed the offset of {@code waiting} again; null unless it just has
 */
public record CommitProgress(
        PartitionName partition,
        @Nullable Mark waiting,
        Mark earlier,
        @Nullable Pace pace,
        @Nullable Long repeatedAgoMs) {
    /** The same after a commit of that offset. One from before the wait began is no repetition. */
    public CommitProgress after(long offset, long agoMs) {
        return waiting != null && waiting.offset == offset && agoMs < waiting.ageMs
                ? new CommitProgress(partition, waiting, earlier, pace, agoMs)
                : this;
    }

    /** The committed offset, or -1 without one, and the high watermark, {@code ageMs} ago. */
    public record Mark(long ageMs, long offset, long highWatermark) {}

    /** Two checks that each found a new commit. Another followed them, so the work went on all the time between. */
    public record Pace(Mark from, Mark to) {}
}
