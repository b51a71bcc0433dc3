package io.highwater.coordination.delivery;

import java.util.Iterator;
import java.util.List;

/** The batches of a log from an offset on. */
final class ListedBatches implements LogBatches {
    private final Iterator<Batch> batches;
    private Batch current = new Batch(-1, -1, false);

    record Batch(long firstOffset, long lastOffset, boolean isDeliverable) {}

    ListedBatches(List<Batch> log, long fetchOffset, int maxBatches) {
        this.batches = log.stream()
                .filter(batch -> batch.lastOffset() >= fetchOffset)
                .limit(maxBatches)
                .toList()
                .iterator();
    }

    @Override
    public boolean next() {
        if (!batches.hasNext()) {
            return false;
        }
        current = batches.next();
        return true;
    }

    @Override
    public long firstOffset() {
        return current.firstOffset();
    }

    @Override
    public long lastOffset() {
        return current.lastOffset();
    }

    @Override
    public boolean isDeliverable() {
        return current.isDeliverable();
    }
}
