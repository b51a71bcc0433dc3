package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the segments at the start of a log that may be deleted, for three reasons. Deletes nothing. */
final class RetentionPolicy {
    private final SegmentList segments;
    private final long logEndOffset;
    private final long highWatermark;

    RetentionPolicy(SegmentList segments, long logEndOffset, long highWatermark) {
        this.segments = segments;
        this.logEndOffset = logEndOffset;
        this.highWatermark = highWatermark;
    }

    private interface Condition {
        boolean mayDelete(Segment segment, @Nullable Segment next) throws IOException;
    }

    /** Segments that end at or before the log start offset. */
    List<Segment> beforeStart(long logStartOffset) throws IOException {
        return head((segment, next) -> next != null && next.baseOffset() <= logStartOffset);
    }

    /** As many segments as can be deleted without making the log smaller than {@code retentionBytes}. */
    List<Segment> aboveSize(long retentionBytes) throws IOException {
        if (retentionBytes < 0) {
            return List.of();
        }
        long[] surplus = {segments.sizeBytes() - retentionBytes};
        return head((segment, next) -> {
            surplus[0] -= segment.sizeBytes();
            return surplus[0] >= 0;
        });
    }

    /** Segments that {@link #isExpired}. */
    List<Segment> olderThan(long retentionMs, long nowMs) throws IOException {
        return head((segment, next) -> isExpired(segment, retentionMs, nowMs));
    }

    /** Whether the batches have confirmed that a segment's latest record is older than {@code retentionMs}. */
    static boolean isExpired(Segment segment, long retentionMs, long nowMs) throws IOException {
        return retentionMs >= 0
                && segment.condition().isLargestTimestampConfirmed()
                && nowMs - segment.lastUsedMs() > retentionMs;
    }

    /**
     * Segments from the oldest one to the first that does not meet the condition. Never one with uncommitted records,
     * nor an empty active one.
     */
    private List<Segment> head(Condition condition) throws IOException {
        List<Segment> deletable = new ArrayList<>();
        List<Segment> all = segments.all();
        for (int i = 0; i < all.size(); i++) {
            Segment segment = all.get(i);
            Segment next = i + 1 < all.size() ? all.get(i + 1) : null;
            long end = next == null ? logEndOffset : next.baseOffset();
            boolean emptyActive = next == null && segment.isEmpty();
            if (highWatermark < end || emptyActive || !condition.mayDelete(segment, next)) {
                break;
            }
            deletable.add(segment);
        }
        return deletable;
    }
}
