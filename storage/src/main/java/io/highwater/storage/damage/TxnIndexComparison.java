package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Each entry must belong to an abort marker, and cover the records of that transaction and no others. A marker needs an
 * entry only while the log has such records. Its last stable offset must not pass a transaction that is open at the marker: readers would stop there, and miss that one's entry. It may lie behind the marker, because Kafka as a follower computes it after it has taken in a whole fetch.
 */
final class TxnIndexComparison extends IndexComparison {
    private static final int ENTRY_BYTES = 34;
    private static final int PRODUCER_ID = 2;
    private static final int FIRST_OFFSET = 10;
    private static final int LAST_OFFSET = 18;
    private static final int LAST_STABLE_OFFSET = 26;

    private final SegmentReader reader;

    /** By producer id: the first offset in this segment of its open transaction. The oldest comes first. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    /** By producer id: its last marker in this segment. */
    private final Map<Long, Long> ended = new HashMap<>();

    /** Read at the first abort. */
    private @Nullable EarlierTransactions earlier;

    /** The producers whose transactions may have begun before this segment and may still be open, by first offset. */
    private final NavigableMap<Long, Long> older = new TreeMap<>();

    TxnIndexComparison(SegmentFacts segment, SegmentReader reader) throws IOException {
        super(segment, SegmentFiles.TXN_INDEX, ENTRY_BYTES);
        this.reader = reader;
    }

    @Override
    long offsetAt(int position) {
        return entries.getLong(position + LAST_OFFSET);
    }

    @Override
    boolean isBehindBatches(int entry, int endPosition) {
        return open.containsKey(entries.getLong(entry + PRODUCER_ID));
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
                && batch.endOffset() > segment.logStartOffset()) {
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

    /** The first flaw may not be the only one: any open transaction may lack its entry, and any entry may hide records. */
    @Override
    long firstMisled() {
        long first = endsInZeros() ? 0 : segment.baseOffset();
        for (int position = 0; position < entries.limit(); position += ENTRY_BYTES) {
            first = Math.min(first, Math.max(0, entries.getLong(position + FIRST_OFFSET)));
        }
        try {
            return Math.min(first, earlier().oldestOpen());
        } catch (IOException e) {
            return 0; // it may be any
        }
    }

    private void compareAbort(StoredBatch marker, boolean isIndexed) throws IOException {
        long producerId = marker.producerId();
        Long previous = ended.get(producerId);
        TransactionTrail.Start start = previous != null
                ? new TransactionTrail.Start(previous + 1, TransactionTrail.NONE, TransactionTrail.NONE)
                : earlier().startOf(producerId, isIndexed ? field(FIRST_OFFSET) : marker.firstOffset());
        long firstRecord = Math.min(start.firstRecord(), open.getOrDefault(producerId, marker.firstOffset()));
        if (isIndexed ? !fits(marker, start.earliest(), firstRecord) : firstRecord < marker.firstOffset()) {
            fail(
                    "has no right entry for the transaction that was aborted at offset " + marker.firstOffset(),
                    firstRecord);
        } else if (isIndexed) {
            long passed = firstOpenBelow(field(LAST_STABLE_OFFSET), producerId);
            if (passed >= 0) {
                fail("passes the transaction that is open at offset " + passed, passed);
            }
            nextEntry();
        }
    }

    private boolean fits(StoredBatch marker, long earliest, long firstRecord) {
        return entries.getShort(entries.position()) == 0
                && field(PRODUCER_ID) == marker.producerId()
                && field(LAST_OFFSET) == marker.firstOffset()
                && field(FIRST_OFFSET) >= earliest
                && field(FIRST_OFFSET) <= firstRecord
                && field(LAST_STABLE_OFFSET) >= 0;
    }

    /** A record below an offset of another producer's open transaction; -1 if there is none. */
    private long firstOpenBelow(long offset, long producerId) throws IOException {
        EarlierTransactions before = earlier();
        for (var others = older.headMap(offset).values().iterator(); others.hasNext(); ) {
            long other = others.next();
            boolean isOver = other == producerId || ended.containsKey(other);
            long firstRecord = isOver
                    ? Long.MAX_VALUE
                    : before.startOf(other, segment.baseOffset()).firstRecord();
            if (firstRecord < offset) {
                return firstRecord;
            }
            if (firstRecord == Long.MAX_VALUE) {
                others.remove();
            }
        }
        return open.entrySet().stream()
                .filter(txn -> txn.getKey() != producerId)
                .findFirst()
                .map(Map.Entry::getValue)
                .filter(firstRecord -> firstRecord < offset)
                .orElse(-1L);
    }

    private EarlierTransactions earlier() throws IOException {
        if (earlier == null) {
            earlier = new EarlierTransactions(segment, reader);
            earlier.supposedlyOpen().forEach((producerId, firstOffset) -> older.put(firstOffset, producerId));
        }
        return earlier;
    }

    private long field(int at) {
        return entries.getLong(entries.position() + at);
    }
}
