package io.highwater.storage.repair;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.segment.AbortedTxn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Finds the entries of a transaction index by following batches and markers. */
final class AbortSearch implements SegmentWalk.Visitor {
    /** The first offset of each open transaction, by producer id. */
    private final Map<Long, Long> open;

    private final NavigableSet<Long> firstOffsets;
    private final List<AbortedTxn> aborted = new ArrayList<>();
    private final long baseOffset;
    private boolean hasTransactions;

    /**
     * @param openAtStart the transactions that are open before the first batch
     * @param baseOffset of the index's segment
     */
    AbortSearch(Map<Long, Long> openAtStart, long baseOffset) {
        this.open = new HashMap<>(openAtStart);
        this.firstOffsets = new TreeSet<>(openAtStart.values());
        this.baseOffset = baseOffset;
    }

    @Override
    public void onBatch(StoredBatch batch) {
        if (batch.type() == StoredBatch.Type.TRANSACTIONAL) {
            hasTransactions = true;
            firstOffsets.add(open.computeIfAbsent(batch.producerId(), none -> batch.firstOffset()));
        } else if (batch.type() == StoredBatch.Type.ABORT || batch.type() == StoredBatch.Type.CONTROL) {
            end(batch);
        }
    }

    /** The index would be wrong, or the new segment is. */
    @Override
    public void onDamage(Damage damage) throws IOException {
        throw new RepairAbortedException("cannot follow the transactions through " + damage);
    }

    private void end(StoredBatch marker) {
        boolean isWanted = marker.type() == StoredBatch.Type.ABORT && marker.firstOffset() >= baseOffset;
        hasTransactions = true;
        Long firstOffset = open.remove(marker.producerId());
        if (firstOffset == null) {
            return;
        }
        firstOffsets.remove(firstOffset);
        if (isWanted) {
            long stableOffset = firstOffsets.isEmpty() ? marker.endOffset() : firstOffsets.first();
            aborted.add(new AbortedTxn(marker.producerId(), firstOffset, marker.firstOffset(), stableOffset));
        }
    }

    /** Whether any batch was of a transaction. */
    boolean hasTransactions() {
        return hasTransactions;
    }

    /** The first offsets of the transactions that are still open, by producer id. */
    Map<Long, Long> open() {
        return open;
    }

    List<AbortedTxn> aborted() {
        return aborted;
    }
}
