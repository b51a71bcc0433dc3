package io.highwater.storage.damage;

/** Finds by a walk where to truncate a damaged segment: before the batch, or the damage, that contains an offset. */
public final class TruncationPoint implements SegmentWalk.Visitor {
    private long offset;
    private int position;
    private boolean done;

    /** For one walk. */
    public TruncationPoint(long wantedOffset) {
        this.offset = wantedOffset;
    }

    @Override
    public void onBatch(StoredBatch batch) {
        if (!done) {
            pass(batch.firstOffset(), batch.endOffset());
            position = done ? batch.position() : batch.endPosition();
        }
    }

    @Override
    public void onDamage(Damage damage) {
        pass(damage.firstOffset(), damage.endOffset());
    }

    @Override
    public boolean isDone() {
        return done;
    }

    /** The new end of the log. */
    public long offset() {
        return offset;
    }

    /** The new size of the segment. */
    public int position() {
        return position;
    }

    private void pass(long firstOffset, long endOffset) {
        done |= endOffset > offset;
        offset = done ? Math.min(offset, firstOffset) : offset;
    }
}
