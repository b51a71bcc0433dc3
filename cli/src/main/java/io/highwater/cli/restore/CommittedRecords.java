package io.highwater.cli.restore;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.SourceBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * The committed records of one log in a backup. The outcome of a transaction stands behind its records, so {@link
 * #check} reads the log first, and keeps one bit for each transaction. With a time limit, it also keeps an entry for
 * each producer that commits after that time. For one thread at a time.
 */
final class CommittedRecords {
    private static final int NO_TRANSACTION = -1;

    private final LogIndex.Log log;
    private final List<LostRange> lost;
    private final long untilMs;

    /** By the number of each transaction, in the order in which they begin. */
    private final BitSet committed = new BitSet();

    /** The first transaction of each producer that is committed too late in this log. */
    private final List<Late> late = new ArrayList<>();

    /** The numbers of those that come back all the same. */
    private final List<Integer> joined = new ArrayList<>();

    private int largestRecordBytes;
    private long count;

    private record Late(TransactionPart part, int transaction, long records) {}

    /** What is known of a transaction before its marker. */
    private record Open(long records, short epoch, long newestRecordMs) {
        Open plus(Open next) {
            return new Open(records + next.records, next.epoch, Math.max(newestRecordMs, next.newestRecordMs));
        }
    }

    interface PieceReader {
        /** The checked bytes, valid until the next call. */
        ByteBuffer read(Extent piece) throws IOException;
    }

    interface RecordVisitor {
        void visit(RawRecord record) throws IOException, InterruptedException;
    }

    interface CommittedVisitor {
        /** The predicate accepts those of its records that come back. */
        void visit(SourceBatch batch, Predicate<RawRecord> isWanted) throws IOException, InterruptedException;
    }

    private interface BatchVisitor {
        void visit(MutableRecordBatch batch, int transaction) throws IOException, InterruptedException;
    }

    /** @param untilMs the latest time of a transaction's commit, and the latest timestamp of any other record */
    CommittedRecords(LogIndex.Log log, List<LostRange> lost, long untilMs) {
        this.lost = lost;
        this.log = log;
        this.untilMs = untilMs;
    }

    /**
     * Finds the committed transactions and the largest record, and counts the records. Fails if a piece is corrupt, and
     * not known to be lost.
     */
    void check(PieceReader store, SplitTransactions split) throws IOException, InterruptedException {
        Map<Integer, Open> undecided = new HashMap<>();
        Map<Long, Long> previousMarkerMs = new HashMap<>();
        try (BufferSupplier buffers = BufferSupplier.create()) {
            walk(store, (batch, transaction) -> {
                if (batch.isControlBatch()) {
                    Long previousMs = untilMs == Long.MAX_VALUE
                            ? null
                            : previousMarkerMs.put(batch.producerId(), batch.maxTimestamp());
                    Open open = undecided.remove(transaction);
                    if (commits(batch)) {
                        onCommit(partOf(batch, open, previousMs), transaction, open == null ? 0 : open.records, split);
                    }
                } else if (transaction == NO_TRANSACTION) {
                    count += measure(batch, transaction, buffers);
                } else {
                    long records = measure(batch, transaction, buffers);
                    undecided.merge(
                            transaction, new Open(records, batch.producerEpoch(), batch.maxTimestamp()), Open::plus);
                }
            });
        }
    }

    private static TransactionPart partOf(RecordBatch marker, @Nullable Open open, @Nullable Long previousMarkerMs) {
        return new TransactionPart(
                marker.producerId(),
                marker.producerEpoch(),
                open != null && open.epoch < marker.producerEpoch(),
                marker.maxTimestamp(),
                open == null ? TransactionPart.NEVER : open.newestRecordMs,
                Objects.requireNonNullElse(previousMarkerMs, TransactionPart.NEVER));
    }

    private void onCommit(TransactionPart part, int transaction, long records, SplitTransactions split) {
        boolean isInTime = part.markerMs() <= untilMs;
        if (isInTime && untilMs != Long.MAX_VALUE) {
            split.onCommittedInTime(part);
        }
        if (transaction != NO_TRANSACTION && isInTime) {
            committed.set(transaction);
            count += records;
        } else if (transaction != NO_TRANSACTION && part.previousMarkerMs() <= untilMs) {
            late.add(new Late(part, transaction, records));
        }
    }

    /** For {@link SplitTransactions#among}. After {@link #check}. */
    Stream<TransactionPart> lateParts() {
        return late.stream().map(Late::part);
    }

    /** Those of the {@link #lateParts} that are among these come back too. */
    void join(Set<TransactionPart> parts) {
        for (Late each : late) {
            if (parts.contains(each.part)) {
                committed.set(each.transaction);
                count += each.records;
                joined.add(each.transaction);
            }
        }
        late.clear();
    }

    /** The numbers of the transactions that {@link #join} has added. */
    List<Integer> joined() {
        return joined;
    }

    /** Returns how many records of the batch come back, if its transaction is committed. */
    private long measure(MutableRecordBatch batch, int transaction, BufferSupplier buffers) {
        long wanted = 0;
        try (CloseableIterator<Record> records =
                ((MutableRecordBatch) SourceBatch.copyOf(batch).header()).skipKeyValueIterator(buffers)) {
            while (records.hasNext()) {
                Record record = records.next();
                largestRecordBytes = Math.max(largestRecordBytes, record.sizeInBytes());
                wanted += isWanted(record.offset(), record.timestamp(), transaction) ? 1 : 0;
            }
        }
        return wanted;
    }

    private static boolean commits(RecordBatch marker) {
        Iterator<Record> records = marker.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.COMMIT;
    }

    private boolean isWanted(long offset, long timestampMs, int transaction) {
        return offset >= log.startOffset() && (transaction != NO_TRANSACTION || timestampMs <= untilMs);
    }

    /** How many records {@link #forEach} visits. After {@link #check}. */
    long count() {
        return count;
    }

    /** Before compression, also of those that are left out. After {@link #check}. */
    int largestRecordBytes() {
        return largestRecordBytes;
    }

    /** After {@link #check}. */
    void forEach(PieceReader store, RecordVisitor visitor) throws IOException, InterruptedException {
        try (BufferSupplier buffers = BufferSupplier.create()) {
            forEachBatch(store, (batch, isWanted) -> {
                for (RawRecord record : batch.records(buffers)) {
                    if (isWanted.test(record)) {
                        visitor.visit(record);
                    }
                }
            });
        }
    }

    /** After {@link #check}. Each batch has bytes of its own. */
    void forEachBatch(PieceReader store, CommittedVisitor visitor) throws IOException, InterruptedException {
        walk(store, (batch, transaction) -> {
            if (!batch.isControlBatch() && (transaction == NO_TRANSACTION || committed.get(transaction))) {
                visitor.visit(
                        SourceBatch.copyOf(batch),
                        record -> isWanted(record.offset(), record.timestamp(), transaction));
            }
        });
    }

    LogIndex.Log log() {
        return log;
    }

    List<LostRange> lost() {
        return lost;
    }

    private void walk(PieceReader store, BatchVisitor visitor) throws IOException, InterruptedException {
        Map<Long, Integer> openByProducer = new HashMap<>();
        int begun = 0;
        for (LogIndex.Piece piece : log.pieces()) {
            if (lost.stream().anyMatch(range -> range.covers(piece))) {
                openByProducer.clear(); // the piece may have had their abort markers
                continue;
            }
            for (MutableRecordBatch batch :
                    MemoryRecords.readableRecords(store.read(piece.bytes())).batches()) {
                Integer transaction = batch.isTransactional() ? openByProducer.get(batch.producerId()) : null;
                if (batch.isControlBatch()) {
                    openByProducer.remove(batch.producerId());
                } else if (batch.isTransactional() && transaction == null) {
                    transaction = begun;
                    begun = Math.incrementExact(begun);
                    openByProducer.put(batch.producerId(), transaction);
                }
                visitor.visit(batch, transaction == null ? NO_TRANSACTION : transaction);
            }
        }
    }
}
