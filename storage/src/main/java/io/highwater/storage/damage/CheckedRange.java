package io.highwater.storage.damage;

import org.jspecify.annotations.Nullable;

/** Collects from a walk the good batches with which a fetch is answered. They end before the first bad byte. */
public final class CheckedRange implements SegmentWalk.Visitor {

    private final long fetchOffset;
    private final int maxBytes;
    private final long upperBound;

    private boolean isAnchored;
    private boolean done;
    private @Nullable StoredBatch first;
    private int endPosition;
    private @Nullable String flaw;

    /**
     * For one walk.
     *
     * @param fromStart whether it begins at the segment's start, not where an index says
     */
    public CheckedRange(long fetchOffset, int maxBytes, long upperBound, boolean fromStart) {

        this.fetchOffset = fetchOffset;
        this.maxBytes = maxBytes;
        this.upperBound = upperBound;
        this.isAnchored = fromStart;
    }

    @Override
    public void onBatch(StoredBatch batch) {
        isAnchored |= batch.firstOffset() <= fetchOffset;
        if (done || batch.endOffset() <= fetchOffset) {
            return;
        }
        if (first == null) {
            first = batch;
        }
        endPosition = batch.endOffset() <= upperBound ? batch.endPosition() : batch.position();
        done = !isAnchored || batch.endOffset() >= upperBound || endPosition - first.position() >= maxBytes;
    }

    @Override
    public void onDamage(Damage damage) {
        Damage ahead = damage.within(fetchOffset, upperBound);
        if (!done && ahead != null && !ahead.isEmpty()) {
            flaw = damage.cause();
        }
        done |= first != null || flaw != null;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    /** What is wrong in place of the batches, or behind them; null if nothing. */
    public @Nullable String flaw() {
        return flaw != null || isAnchored ? flaw : "the index leads to no batch before it";
    }

    /** Whether the {@link #flaw} leaves nothing to send. */
    public boolean isRefused() {
        return !isAnchored || (flaw != null && first == null);
    }

    /** Where the batches begin; -1 if the segment has none from the fetch offset on. */
    public int position() {
        return first == null ? -1 : first.position();
    }

    /** How many bytes to send; the limit may cut the last batch, but not the first. */
    public int sizeBytes(boolean minOneBatch) {
        if (first == null || (first.sizeBytes() > maxBytes && !minOneBatch)) {
            return 0;
        }
        return Math.min(endPosition - first.position(), Math.max(maxBytes, first.sizeBytes()));
    }
}
