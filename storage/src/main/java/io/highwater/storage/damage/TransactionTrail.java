package io.highwater.storage.damage;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Follows transactions through the batches of a log, which it gets in order. Where batches are missing, a marker may be
 * among them: what was open before is in doubt from there on. For one thread.
 */
public final class TransactionTrail {
    /** No such offset. */
    public static final long NONE = Long.MAX_VALUE;

    private final long logStartOffset;
    private final Map<Long, Start> starts = new HashMap<>();

    /** Producer ids by {@link Start#firstBatch}. */
    private final NavigableMap<Long, Long> open = new TreeMap<>();

    /** The {@link Start#firstRecord}s, with their producer ids. */
    private final NavigableMap<Long, Long> certain = new TreeMap<>();

    /**
     * The beginning of a producer's current transaction. Compaction and retention remove batches, so many first offsets
     * are right.
     *
     * @param earliest behind the last marker, or 0; a transaction that began before it would include another one
     * @param firstBatch since that marker, even if it is empty or in doubt; or {@link #NONE}
     * @param firstRecord that belongs to the transaction for certain; or {@link #NONE}
     */
    public record Start(long earliest, long firstBatch, long firstRecord) {
        static final Start UNKNOWN = new Start(0, NONE, NONE);

        /** Whether the batches agree that it began at an offset; or, for {@link #NONE}, that it needs none. */
        public boolean allows(long firstOffset) {
            return earliest <= firstOffset && firstOffset <= firstRecord;
        }
    }

    /** @param logStartOffset records below it count as deleted */
    public TransactionTrail(long logStartOffset) {
        this.logStartOffset = logStartOffset;
    }

    /** A transaction that began before the first batch, if a snapshot is right. */
    public void suppose(long producerId, long firstOffset) {
        set(producerId, new Start(0, firstOffset, NONE));
    }

    /** The next batch. */
    public void onBatch(StoredBatch batch) {
        if (batch.type() == StoredBatch.Type.ABORT || batch.type() == StoredBatch.Type.CONTROL) {
            set(batch.producerId(), new Start(batch.endOffset(), NONE, NONE));
        } else if (batch.standsForLoss()) {
            onMissing();
        } else if (batch.type() == StoredBatch.Type.TRANSACTIONAL) {
            Start before = startOf(batch.producerId());
            if (before.firstRecord == NONE) {
                boolean hasRecords = batch.recordCount() > 0 && batch.endOffset() > logStartOffset;
                set(
                        batch.producerId(),
                        new Start(
                                before.earliest,
                                Math.min(before.firstBatch, batch.firstOffset()),
                                hasRecords ? batch.firstOffset() : NONE));
            }
        }
    }

    /** Batches are missing here. */
    public void onMissing() {
        for (long producerId : List.copyOf(certain.values())) {
            Start before = startOf(producerId);
            set(producerId, new Start(before.earliest, before.firstBatch, NONE));
        }
    }

    /** What is known of a producer's current transaction. */
    public Start startOf(long producerId) {
        return starts.getOrDefault(producerId, Start.UNKNOWN);
    }

    /** The transactions that may be open: producer ids by first offset. A view. */
    public NavigableMap<Long, Long> open() {
        return Collections.unmodifiableNavigableMap(open);
    }

    /** Where the oldest transaction begins that may be open; or {@link #NONE}. */
    public long oldestBatch() {
        return open.isEmpty() ? NONE : open.firstKey();
    }

    /** The first record of all transactions that are open for certain; or {@link #NONE}. */
    public long oldestRecord() {
        return certain.isEmpty() ? NONE : certain.firstKey();
    }

    /** The producers about which a list of open transactions is wrong. It has their first offsets by producer id. */
    public List<Long> contradicted(Map<Long, Long> claimed) {
        return Stream.concat(claimed.keySet().stream(), certain.values().stream())
                .distinct()
                .filter(producerId -> !startOf(producerId).allows(claimed.getOrDefault(producerId, NONE)))
                .toList();
    }

    private void set(long producerId, Start start) {
        Start before = starts.put(producerId, start);
        if (before != null) {
            open.remove(before.firstBatch);
            certain.remove(before.firstRecord);
        }
        if (start.firstBatch != NONE) {
            open.put(start.firstBatch, producerId);
        }
        if (start.firstRecord != NONE) {
            certain.put(start.firstRecord, producerId);
        }
    }
}
