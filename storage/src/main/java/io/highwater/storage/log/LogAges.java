package io.highwater.storage.log;

import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times that decide when the local records of a log are deleted. All are in milliseconds since 1970.
 *
 * @param writtenMs the last append, by this broker's clock; for a log that has never had records its
 *     creation, and -1 if they are all deleted
 * @param first the segment with the oldest local record
 * @param mayHaveAborts whether a segment has aborted transactions
 * @param deletion the one that has set the log's start; null if this process has not decided it
 */
public record LogAges(
        long writtenMs,
        FirstSegment first,
        boolean mayHaveAborts,
        @Nullable Deletion deletion) {
    /** The oldest segment. Its {@code retention.ms} counts from {@code newestMs}, its largest timestamp. */
    public record FirstSegment(long newestMs, long sizeBytes, boolean isActive) {}

    /** The records below {@code endOffset} were deleted. The reason completes "because". */
    public record Deletion(long atMs, long endOffset, String reason) {}

    /** Null if the log is closed. */
    static @Nullable LogAges of(LogState state, LogView view) throws IOException {
        long writtenMs = writtenMs(state, view);
        SegmentLease first = view.segmentAt(view.localStartOffset());
        if (first == null) {
            return null;
        }
        List<SegmentCondition> segments = state.segments.conditionsFrom(view.localStartOffset());
        Deletion last = state.lastDeletion;
        return new LogAges(
                view.logEndOffset() == 0 ? first.modifiedMs() : writtenMs,
                new FirstSegment(first.lastUsedMs(), first.sizeBytes(), segments.size() == 1),
                segments.stream().anyMatch(SegmentCondition::hasAborted),
                last != null && last.endOffset == view.logStartOffset() ? last : null);
    }

    private static long writtenMs(LogState state, LogView view) {
        List<SegmentCondition> segments = state.segments.conditions();
        for (int i = segments.size() - 1; i >= 0; i--) {
            SegmentLease segment = view.segmentAt(segments.get(i).baseOffset());
            if (segment != null && !segment.isEmpty()) {
                return segment.modifiedMs();
            }
        }
        return -1;
    }
}
