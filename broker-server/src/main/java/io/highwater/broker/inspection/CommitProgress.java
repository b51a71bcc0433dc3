package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * Where a group stood in a partition at earlier checks of its coordinator.
 *
 * @param waiting the first check that found the latest commit with records behind it; null if the last one found none
 * @param earlier a check from up to a minute ago
 * @param pace null unless the commit has moved several times in a row, and its next move is not overdue
 */
public record CommitProgress(
        PartitionName partition,
        @Nullable Mark waiting,
        Mark earlier,
        @Nullable Pace pace) {
    /** The committed offset, or -1 without one, and the high watermark, {@code ageMs} ago. */
    public record Mark(long ageMs, long offset, long highWatermark) {}

    /** Two checks that each found a new commit. Another followed them, so the work went on all the time between. */
    public record Pace(Mark from, Mark to) {}
}
