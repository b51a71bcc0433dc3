package io.highwater.storage.segment;

import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides during a recovery whether the offsets between a segment's last batch and the next segment were lost. A power
 * failure soon after a roll can take whole batches off the old segment; a compaction leaves such gaps too.
 */
public final class SegmentGap {
    private static final Logger log = LoggerFactory.getLogger(SegmentGap.class);

    private final Segment segment;
    private final List<Segment> behind;

    /** The segment had not been flushed since its roll, after which indexes are trimmed; or a recovery was interrupted. */
    private final boolean untrimmed;

    /** The largest offset in its indexes, -1 if they are empty. */
    private final long lastIndexed;

    /**
     * Looks at the indexes of a segment, before {@link SegmentRecovery} rebuilds them.
     *
     * @param behind all later segments, at least one
     */
    public SegmentGap(Segment segment, List<Segment> behind) throws IOException {
        boolean hasRoom = false;
        long last = -1;
        segment.handles().pin();
        try {
            for (SparseIndex index :
                    List.of(segment.indexes().offsets(), segment.indexes().times())) {
                hasRoom |= index.entries() < index.file().maxEntries();
                last = index.entries() == 0 ? last : Math.max(last, index.lastOffset());
                index.file().close();
            }
        } finally {
            segment.handles().unpin();
        }
        this.segment = segment;
        this.behind = behind;
        this.untrimmed = hasRoom;
        this.lastIndexed = last;
    }

    /**
     * Whether the recovered segment has lost its end.
     *
     * @param compacted whether the log is known to be compacted; if not, its batches may show that it once was
     * @param recent whether it is known to have been rolled lately. Without a recovery point, the gap may be years old
     */
    public boolean isLoss(boolean compacted, boolean recent) throws IOException {
        long next = behind.get(0).baseOffset();
        if (segment.endOffset() >= next || !segment.fits(next - 1)) {
            return false;
        }
        if (lastIndexed >= segment.endOffset() && lastIndexed < next) {
            return true;
        }
        if (compacted || hasGapsInside()) {
            return recent && untrimmed && !SegmentRecovery.lacksOffsets(segment);
        }
        if (!recent && !untrimmed) {
            log.warn(
                    "The offsets {} to {} are missing behind {}, perhaps for long; later segments stay",
                    segment.endOffset(),
                    next - 1,
                    segment.path());
        }
        return recent || untrimmed;
    }

    private boolean hasGapsInside() throws IOException {
        for (Segment later : behind) {
            if (SegmentRecovery.lacksOffsets(later)) {
                return true;
            }
        }
        return SegmentRecovery.lacksOffsets(segment);
    }
}
