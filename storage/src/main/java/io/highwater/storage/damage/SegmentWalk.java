package io.highwater.storage.damage;

import io.highwater.storage.damage.OffsetCase.Verdict;
import io.highwater.storage.epoch.LeaderEpoch;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Goes through a segment, and tells its trustworthy batches from its damaged ranges. Behind bad bytes it finds the next
 * good batch again. For one walk on one thread.
 *
 * <p>The checksum covers neither the offset nor the epoch of a batch. So a batch that does not continue the one before
 * it is pending until the next one decides, see {@link OffsetCase}; the last one of a log needs one of the
 * {@link Witnesses}. {@link EpochJudge} does the same for epochs. A gap between good batches is no damage: compaction
 * leaves those, and in a log without gaps a wrong offset always overlaps a neighbour. Offsets that are missing at the
 * end are for {@link SegmentCheck} to judge.
 */
public final class SegmentWalk {
    /** The end of a segment that has no successor, and whose log is not open. */
    public static final long UNKNOWN_END = Long.MAX_VALUE;

    private final SegmentBytes bytes;
    private final long baseOffset;
    private final long endOffset;
    private final Witnesses witnesses;

    /** The end of the last batch whose offsets are trusted. */
    private long trustedOffset;

    private @Nullable StoredBatch pending;

    /** Whether something was wrong since that batch, which explains a gap. */
    private boolean followsFlaw;

    /** Gets batches and damage in the order of the file. */
    public interface Visitor {
        /** A batch that can be trusted. */
        void onBatch(StoredBatch batch) throws IOException;

        /** All offsets between two such batches, or one and an end of the segment, where bytes are bad. */
        default void onDamage(Damage damage) throws IOException {}

        /** Ends the walk soon. */
        default boolean isDone() {
            return false;
        }
    }

    /**
     * Prepares a walk.
     *
     * @param endOffset the base offset of the next segment, the end of the log, or {@link #UNKNOWN_END}
     *
     */
    public SegmentWalk(SegmentBytes bytes, long baseOffset, long endOffset, Witnesses witnesses) {
        this.bytes = bytes;
        this.baseOffset = baseOffset;
        this.endOffset = endOffset;
        this.witnesses = witnesses;
        this.trustedOffset = baseOffset;
    }

    /** Prepares a {@link Witnesses#lenient} walk. */
    public SegmentWalk(SegmentBytes bytes, long baseOffset, long endOffset, List<LeaderEpoch> history) {
        this(bytes, baseOffset, endOffset, Witnesses.lenient(history));
    }

    /** The records of a batch of this walk, in memory of their own. */
    public RecordBatch decode(StoredBatch batch) throws IOException {
        return bytes.decode(batch.position(), batch.sizeBytes());
    }

    /** Walks the whole segment. */
    public void run(Visitor visitor) throws IOException {
        runFrom(0, visitor);
    }

    /** Walks from a batch on. Damage before the first trusted batch begins at the segment's base offset. */
    public void runFrom(int firstPosition, Visitor visitor) throws IOException {
        EpochJudge epochs = new EpochJudge(baseOffset, witnesses, firstPosition == 0, visitor);
        int position = firstPosition;
        while (position < bytes.sizeBytes()) {
            if (visitor.isDone()) {
                return;
            }
            StoredBatch batch = bytes.batchAt(position);
            if (batch != null) {
                judge(batch, epochs);
                position = batch.endPosition();
                continue;
            }
            if (isEndAt(position)) {
                break;
            }
            String flaw = bytes.sizeAt(position) < 0
                    ? "no batch begins at byte " + position
                    : "the batch at byte " + position + " has a wrong checksum";
            position = nextBatchBehind(position);
            settle(position < bytes.sizeBytes() ? bytes.batchAt(position) : null, epochs);
            note(flaw, epochs);
        }
        settle(null, epochs);
        epochs.onEnd(endOffset);
    }

    /** Whether only what a truncation or a preallocation has left follows. */
    private boolean isEndAt(int position) throws IOException {
        long offset = pending == null ? trustedOffset : pending.endOffset();
        return bytes.isTruncatedAt(position)
                || ((offset == endOffset
                                || (endOffset == UNKNOWN_END && witnesses.ends().contains(offset)))
                        && bytes.isZeroFrom(position));
    }

    private void judge(StoredBatch batch, EpochJudge epochs) throws IOException {
        OffsetCase found = OffsetCase.of(trustedOffset, pending, batch, endOffset);
        resolvePending(found.ofPending, epochs);
        if (found.ofNext == Verdict.REJECT) {
            noteOffset(batch, epochs);
        } else if (batch.firstOffset() == trustedOffset) {
            trust(batch, epochs);
        } else {
            pending = batch;
        }
    }

    /** Decides about the pending batch if bad bytes or nothing follow it. */
    private void settle(@Nullable StoredBatch next, EpochJudge epochs) throws IOException {
        StoredBatch batch = pending;
        if (batch == null) {
            return;
        }
        boolean fits = next != null
                ? next.firstOffset() >= batch.endOffset()
                : endOffset != UNKNOWN_END
                        || (followsFlaw && !OffsetCase.isFar(trustedOffset, batch))
                        || witnesses.explainGapBefore(batch);
        resolvePending(fits ? Verdict.ACCEPT : Verdict.REJECT, epochs);
    }

    private void resolvePending(Verdict verdict, EpochJudge epochs) throws IOException {
        StoredBatch batch = pending;
        if (batch == null) {
            return;
        }
        pending = null;
        if (verdict == Verdict.ACCEPT) {
            trust(batch, epochs);
        } else {
            noteOffset(batch, epochs);
        }
    }

    private void trust(StoredBatch batch, EpochJudge epochs) throws IOException {
        trustedOffset = batch.endOffset();
        followsFlaw = false;
        epochs.onBatch(batch);
    }

    private void noteOffset(StoredBatch batch, EpochJudge epochs) {
        note(
                "the batch at byte " + batch.position() + " has the offset " + batch.firstOffset()
                        + ", which is out of order",
                epochs);
    }

    private void note(String flaw, EpochJudge epochs) {
        followsFlaw = true;
        epochs.onFlaw(flaw);
    }

    /** The position of the next valid batch, or the end of the file. */
    private int nextBatchBehind(int bad) throws IOException {
        int size = bytes.sizeAt(bad);
        int declaredEnd =
                size > 0 && (bad + size == bytes.sizeBytes() || candidateAt(bad + size) != null) ? bad + size : -1;
        for (int position = bad + 1; position < bytes.sizeBytes(); position++) {
            if (position == declaredEnd) {
                return position;
            }
            StoredBatch batch = candidateAt(position);
            if (batch != null && (declaredEnd < 0 ? isFollowedByHeader(batch) : leadsTo(declaredEnd, batch))) {
                return position;
            }
        }
        return bytes.sizeBytes();
    }

    /** Asks the cheap questions first, so that few checksums are computed. */
    private @Nullable StoredBatch candidateAt(int position) throws IOException {
        int size = isNearOffset(bytes.offsetAt(position)) ? bytes.sizeAt(position) : -1;
        if (size < 0) {
            return null;
        }
        // Any small number before some zeros looks like an old header.
        boolean isLikely = bytes.magicAt(position) == RecordBatch.MAGIC_VALUE_V2
                || position + size == bytes.sizeBytes()
                || isNearOffset(bytes.offsetAt(position + size));
        return isLikely ? bytes.batchAt(position) : null;
    }

    private boolean isNearOffset(long offset) {
        return offset > trustedOffset && offset < endOffset && offset - baseOffset <= Integer.MAX_VALUE;
    }

    /** A record's value may be a batch too. Behind that comes the rest of its record. */
    private boolean isFollowedByHeader(StoredBatch batch) throws IOException {
        long next = bytes.offsetAt(batch.endPosition());
        return batch.endPosition() == bytes.sizeBytes()
                || (next >= batch.endOffset() && isNearOffset(next))
                || bytes.isTruncatedAt(batch.endPosition())
                || batch.endOffset() == endOffset;
    }

    /** A wrong length may end at a later batch by chance. Then the batches in between lead there too. */
    private boolean leadsTo(int target, StoredBatch batch) throws IOException {
        int position = batch.endPosition();
        while (position < target && bytes.sizeAt(position) > 0) {
            position += bytes.sizeAt(position);
        }
        return position == target;
    }
}
