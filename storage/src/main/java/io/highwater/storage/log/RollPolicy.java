package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import java.io.IOException;

/** Decides whether an append needs a new segment. */
final class RollPolicy {
    /** Segments of this size fill a disk long before they fill the heap. */
    private static final int LARGE_SEGMENT_BYTES = 16 << 20;

    private RollPolicy() {}

    /** Called before each append. */
    static boolean mustRoll(Segment active, LogState state, PlannedWrite write) throws IOException {
        if (active.isEmpty()) {
            return !active.fits(write.lastOffset()); // a new segment would be no better in any other respect
        }
        if (active.isTruncatedPartInUse()) {
            return true;
        }
        if (active.sizeBytes() < LARGE_SEGMENT_BYTES
                && state.segments.size() >= active.shape().cache().maxSmallSegments()) {
            return !active.fits(write.lastOffset());
        }
        LogSettings settings = state.settings;
        return active.sizeBytes() > settings.segment().bytes() - write.sizeBytes()
                || !active.fits(write.lastOffset())
                || active.indexIsFull()
                || active.ageMs(write.nowMs(), write.maxTimestampMs())
                        > settings.rollMs() - active.shape().rollJitterMs();
    }

    /** A gap in what a follower copies goes into the new segment: between two, a recovery could take it for a loss. */
    static long nextBaseOffset(Segment active, long logEndOffset, PlannedWrite write) {
        return active.fits(write.lastOffset()) ? logEndOffset : Math.max(write.firstOffset(), logEndOffset);
    }
}
