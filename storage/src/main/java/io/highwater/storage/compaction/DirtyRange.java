package io.highwater.storage.compaction;

import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;

/**
 * The part of a log that the next pass may clean, and how much it is worth.
 *
 * @param startOffset all below has been cleaned before; the first dirty offset
 * @param endOffset where the first segment begins that must stay as it is (exclusive)
 * @param cleanBytes of segments that begin below the first dirty offset
 * @param dirtyBytes of segments from there to the end
 * @param overdueMs for how long the oldest dirty record has been older than {@code max.compaction.lag.ms}; 0 if it is
 *     not
 */
public record DirtyRange(long startOffset, long endOffset, long cleanBytes, long dirtyBytes, long overdueMs) {

    /** Looks at a log. */
    public static DirtyRange of(CleanableLog log, LogCompaction compaction, long nowMs) throws IOException {
        return of(
                compaction.segments(),
                compaction.firstDirtyOffset(),
                Math.min(log.lastStableOffset(), compaction.stableOffset()),
                log.settings().compaction(),
                nowMs);
    }

    /**
     * Looks at the segments of a log.
     *
     * @param segments all, the last one active
     * @param startOffset the first dirty offset, not below the log start
     * @param lastStableOffset no open transaction and nothing uncommitted is below it
     * @param nowMs wall clock
     */
    static DirtyRange of(
            List<SegmentLease> segments,
            long startOffset,
            long lastStableOffset,
            LogSettings.Compaction settings,
            long nowMs)
            throws IOException {
        int active = segments.size() - 1;
        int start = indexOf(segments, startOffset);
        List<SegmentLease> dirty = segments.subList(start, active);
        long limit = Math.max(startOffset, Math.min(lastStableOffset, tooYoungFrom(segments, dirty, settings, nowMs)));
        int end = indexOf(segments, limit);
        return new DirtyRange(
                startOffset,
                segments.get(end).baseOffset(),
                sizeBytes(segments.stream()
                        .filter(segment -> segment.baseOffset() < startOffset)
                        .toList()),
                sizeBytes(segments.subList(start, end)),
                overdueMs(dirty, settings, nowMs));
    }

    /** The dirty part of what could be clean, 0 to 1. */
    public double dirtyRatio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
    }

    /** Whether the log is to be cleaned now. */
    public boolean isDue(LogSettings.Compaction settings) {
        return dirtyRatio() > settings.minDirtyRatio() || (overdueMs > 0 && dirtyBytes > 0);
    }

    /**
     * Base offset of the first segment with a record that {@code min.compaction.lag.ms} protects, or of the active one.
     */
    private static long tooYoungFrom(
            List<SegmentLease> segments, List<SegmentLease> dirty, LogSettings.Compaction settings, long nowMs)
            throws IOException {
        if (settings.minLagMs() > 0) {
            for (SegmentLease segment : dirty) {
                if (segment.lastUsedMs() > nowMs - settings.minLagMs()) {
                    return segment.baseOffset();
                }
            }
        }
        return segments.get(segments.size() - 1).baseOffset();
    }

    private static long overdueMs(List<SegmentLease> dirty, LogSettings.Compaction settings, long nowMs)
            throws IOException {
        long limitMs = nowMs - settings.maxLagMs();
        long oldestMs = Long.MAX_VALUE;
        if (limitMs > 0) { // else no record can be that old
            for (SegmentLease segment : dirty) {
                long firstMs = segment.firstTimestampMs();
                oldestMs = firstMs > 0 ? Math.min(oldestMs, firstMs) : oldestMs;
            }
        }
        return oldestMs < limitMs ? limitMs - oldestMs : 0;
    }

    /** Index of the segment that holds an offset, or would. */
    private static int indexOf(List<SegmentLease> segments, long offset) {
        int index = 0;
        while (index + 1 < segments.size() && segments.get(index + 1).baseOffset() <= offset) {
            index++;
        }
        return index;
    }

    private static long sizeBytes(List<SegmentLease> segments) {
        return segments.stream().mapToLong(SegmentLease::sizeBytes).sum();
    }
}
