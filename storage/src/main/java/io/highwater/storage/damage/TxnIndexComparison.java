package io.highwater.storage.damage;

import io.highwater.storage.producer.SnapshotTransactions;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Each entry must belong to an abort marker, and cover the records of that transaction and no others. A marker needs an
 * entry only while the log has such records.
 */
final class TxnIndexComparison extends IndexComparison {
    private static final int ENTRY_BYTES = 34;
    private static final int PRODUCER_ID = 2;
    private static final int FIRST_OFFSET = 10;
    private static final int LAST_OFFSET = 18;
    private static final int LAST_STABLE_OFFSET = 26;

    /** By producer id: the first offset in this segment of its open transaction. */
    private final Map<Long, Long> open = new HashMap<>();

    /** By producer id: its last marker in this segment. */
    private final Map<Long, Long> ended = new HashMap<>();

    /** By producer id: where the transactions began that were open at the segment's start. Read when needed. */
    private @Nullable Map<Long, Long> openAtStart;

    private boolean hasSnapshot;

    /** By the entries so far, no later one begins below it. Readers rely on that. */
    private long stableOffset;

    TxnIndexComparison(SegmentFacts segment) throws IOException {
        super(segment, SegmentFiles.TXN_INDEX, ENTRY_BYTES);
    }

    @Override
    long offsetAt(int position) {
        return entries.getLong(position + LAST_OFFSET);
    }

    @Override
    void compare(StoredBatch batch) throws IOException {
        boolean isIndexed = hasEntry() && entryOffset() < batch.endOffset();
        if (batch.type() == StoredBatch.Type.ABORT) {
            compareAbort(batch, isIndexed);
        } else if (isIndexed) {
            wrongEntry();
        }
        if (batch.type() == StoredBatch.Type.ABORT || batch.type() == StoredBatch.Type.CONTROL) {
            open.remove(batch.producerId());
            ended.put(batch.producerId(), batch.firstOffset());
        } else if (batch.type() == StoredBatch.Type.TRANSACTIONAL
                && batch.recordCount() > 0
                && batch.firstOffset() >= segment.logStartOffset()) {
            open.putIfAbsent(batch.producerId(), batch.firstOffset());
        }
    }

    /** Unlike the other indexes, it is never longer than its entries. */
    @Override
    void onEnd() {
        if (endsInZeros() && !segment.active()) {
            wrongEntry();
        }
    }

    private void compareAbort(StoredBatch marker, boolean isIndexed) throws IOException {
        long firstRecord = firstRecordOf(marker);
        if (isIndexed ? !fits(marker, firstRecord) : firstRecord < marker.firstOffset()) {
            fail(
                    "has no right entry for the transaction that was aborted at offset " + marker.firstOffset(),
                    firstRecord);
        } else if (isIndexed) {
            stableOffset = Math.max(stableOffset, field(LAST_STABLE_OFFSET));
            nextEntry();
        }
    }

    private boolean fits(StoredBatch marker, long firstRecord) {
        return entries.getShort(entries.position()) == 0
                && field(PRODUCER_ID) == marker.producerId()
                && field(LAST_OFFSET) == marker.firstOffset()
                && field(FIRST_OFFSET) >= earliestStartOf(marker)
                && field(FIRST_OFFSET) <= firstRecord
                && field(LAST_STABLE_OFFSET) >= 0
                && field(LAST_STABLE_OFFSET) <= marker.endOffset()
                && stableOffset <= firstRecord;
    }

    /** An entry that began before it would hide committed records. Compaction can outdate a snapshot. */
    private long earliestStartOf(StoredBatch marker) {
        Long previous = ended.get(marker.producerId());
        if (previous != null) {
            return previous + 1;
        }
        return hasSnapshot && segment.gapsBelow() == 0
                ? Objects.requireNonNull(openAtStart).getOrDefault(marker.producerId(), segment.baseOffset())
                : 0;
    }

    /** The first record of its transaction that the log surely has; the marker itself if there is none. */
    private long firstRecordOf(StoredBatch marker) throws IOException {
        long here = open.getOrDefault(marker.producerId(), marker.firstOffset());
        if (ended.containsKey(marker.producerId())) {
            return here;
        }
        if (openAtStart == null) {
            Map<Long, Long> stored = SnapshotTransactions.read(segment.directory(), segment.baseOffset());
            hasSnapshot = stored != null;
            openAtStart = stored == null ? Map.of() : stored;
        }
        long before = openAtStart.getOrDefault(marker.producerId(), here);
        return before >= Math.max(segment.logStartOffset(), segment.gapsBelow()) ? before : here;
    }

    private long field(int at) {
        return entries.getLong(entries.position() + at);
    }
}
