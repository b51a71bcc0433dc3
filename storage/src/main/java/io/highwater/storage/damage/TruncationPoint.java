package io.highwater.storage.damage;

import java.util.ArrayList;
import java.util.List;

/** Finds by a walk where to truncate a segment: before the batch, the damage or the unexplained gap that contains an offset. */
public final class TruncationPoint implements SegmentWalk.Visitor {
    private final long wantedOffset;
    private final boolean mayEndInGap;
    private final List<Damage> passed = new ArrayList<>();

    /** The end of the last batch or damage that stays. */
    private long endOffset;

    /** The wanted offset, or the start of what contains it. */
    private long limit;

    private int position;
    private boolean done;

    /**
     * For one walk.
     *
     * @param mayEndInGap whether a compaction explains a gap before the wanted offset
     */
    public TruncationPoint(long baseOffset, long wantedOffset, boolean mayEndInGap) {
        this.wantedOffset = wantedOffset;
        this.mayEndInGap = mayEndInGap;
        this.endOffset = baseOffset;
        this.limit = wantedOffset;
    }

    @Override
    public void onBatch(StoredBatch batch) {
        if (!done) {
            position = stays(batch.firstOffset(), batch.endOffset()) ? batch.endPosition() : batch.position();
        }
    }

    @Override
    public void onDamage(Damage damage) {
        if (!done && stays(damage.firstOffset(), damage.endOffset())) {
            passed.add(damage);
        }
    }

    @Override
    public boolean isDone() {
        return done;
    }

    /** The new end of the log. */
    public long offset() {
        return mayEndInGap ? limit : endOffset;
    }

    /** Whether offsets are missing right before that. */
    public boolean isInGap() {
        return offset() > endOffset;
    }

    /** The new size of the segment. */
    public int position() {
        return position;
    }

    /** The damage that stays in it. */
    public List<Damage> passed() {
        return passed;
    }

    private boolean stays(long first, long end) {
        done = end > wantedOffset;
        if (done) {
            limit = Math.min(wantedOffset, first);
        } else {
            endOffset = end;
        }
        return !done;
    }
}
