package io.highwater.storage.damage;

import static io.highwater.storage.damage.OffsetCase.Verdict.ACCEPT;
import static io.highwater.storage.damage.OffsetCase.Verdict.REJECT;

import org.jspecify.annotations.Nullable;

/**
 * Decides which batch has a corrupt base offset, a field that the checksum does not cover. A batch that follows a gap
 * is <em>pending</em>, because compaction and corruption both make gaps. The <em>next</em> batch in the file decides.
 *
 * <p>In the examples, the offsets below 10 are trusted and the segment ends at 100. They list the pending batch, if
 * there is one, and then the next, each with its first and last offset.
 */
enum OffsetCase {
    /** 10-14; or 20-24, 25-29; or 20-24, 40-44. */
    IN_ORDER(ACCEPT, ACCEPT),

    /** 5-9; or 20-24, 98-102. The next batch overlaps trusted offsets or the following segment. */
    NEXT_OUT_OF_RANGE(ACCEPT, REJECT),

    /** 12-16, 13-17. They overlap, and the pending batch's five offsets cannot have been between 10 and 13. */
    NEXT_TOO_LOW(ACCEPT, REJECT),

    /** 5000000000-5000000004, 5-9, in a segment with no known end. As the two above, but the gap is too large. */
    BOTH_CORRUPT(REJECT, REJECT),

    /** 74-78, 15-19. The pending batch fits exactly between 10 and 15, so it was 10-14. */
    PENDING_TOO_HIGH(REJECT, ACCEPT),

    /** 20-24, 22-26: either offset may be the corrupt one. Or 15-19, 10-14: the batches have changed places. */
    AMBIGUOUS(REJECT, REJECT);

    /** Has no effect if no batch is pending. */
    final Verdict ofPending;

    /** An accepted batch that follows a gap becomes the pending one. */
    final Verdict ofNext;

    enum Verdict {
        ACCEPT,
        REJECT
    }

    OffsetCase(Verdict ofPending, Verdict ofNext) {
        this.ofPending = ofPending;
        this.ofNext = ofNext;
    }

    /** Both end offsets are exclusive. */
    static OffsetCase of(long trustedEnd, @Nullable StoredBatch pending, StoredBatch next, long segmentEnd) {
        boolean isInRange = trustedEnd <= next.firstOffset()
                && next.firstOffset() < next.endOffset()
                && next.endOffset() <= segmentEnd;
        boolean isPendingFar = pending != null && isFar(trustedEnd, pending);
        if (!isInRange) {
            return isPendingFar ? BOTH_CORRUPT : NEXT_OUT_OF_RANGE;
        }
        if (pending == null || pending.endOffset() <= next.firstOffset()) {
            return IN_ORDER;
        }
        long freeOffsets = next.firstOffset() - trustedEnd;
        if (freeOffsets == pending.offsetCount()) {
            return PENDING_TOO_HIGH;
        }
        if (freeOffsets > pending.offsetCount() || next.endOffset() <= pending.firstOffset()) {
            return AMBIGUOUS;
        }
        return isPendingFar ? BOTH_CORRUPT : NEXT_TOO_LOW;
    }

    /** Only very old releases of Kafka left such a gap in a segment, so corruption nearby does not explain it. */
    static boolean isFar(long trustedEnd, StoredBatch batch) {
        return batch.firstOffset() - trustedEnd > Integer.MAX_VALUE;
    }
}
