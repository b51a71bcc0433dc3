package io.highwater.cli.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** A slow Kafka that has always just forgotten the producer, and so appends whatever it gets. */
final class SimulatedLeader implements PartitionLeader {
    /** What becomes of a write. All but the first fail for the client. */
    enum Fate {
        ANSWERED,
        NEVER_ARRIVES,
        COMMITTED,
        COMMITTED_LATER,
        TRUNCATED_BY_THE_NEXT_LEADER,
        WAITS_FOR_THE_DISK
    }

    private static final int POLLS_UNTIL_SETTLED = 2;

    final Queue<Fate> fates = new ArrayDeque<>();
    final List<RecordBatch> log = new ArrayList<>();

    /** Appended just before the next write, behind the back of the client. */
    @Nullable
    MemoryRecords intruder;

    private long highWatermark;
    private Fate last = Fate.ANSWERED;
    private int polls;
    private @Nullable MemoryRecords waitingForDisk;

    @Override
    public void forget() {}

    @Override
    public void awaitAppends() {
        if (waitingForDisk != null) {
            append(waitingForDisk);
            waitingForDisk = null;
        }
    }

    @Override
    public long logStart() {
        return 0;
    }

    @Override
    public long logEnd() {
        return log.isEmpty() ? 0 : log.get(log.size() - 1).nextOffset();
    }

    @Override
    public RecordBatch committedBatchAt(long offset) throws IOException {
        if (offset < highWatermark) {
            return log.stream()
                    .filter(batch -> batch.lastOffset() >= offset)
                    .findFirst()
                    .orElseThrow();
        }
        if (++polls >= POLLS_UNTIL_SETTLED) {
            if (last == Fate.TRUNCATED_BY_THE_NEXT_LEADER) {
                log.removeIf(batch -> batch.baseOffset() >= highWatermark);
            }
            highWatermark = logEnd();
        }
        throw new IOException("not committed");
    }

    @Override
    public void checkSettings() {}

    @Override
    public long produce(MemoryRecords records) throws IOException {
        awaitAppends();
        if (intruder != null) {
            append(intruder);
            intruder = null;
        }
        last = fates.isEmpty() ? Fate.ANSWERED : fates.remove();
        polls = 0;
        long offset = logEnd();
        if (last == Fate.WAITS_FOR_THE_DISK) {
            waitingForDisk = records;
        } else if (last != Fate.NEVER_ARRIVES) {
            append(records);
        }
        if (last == Fate.ANSWERED || last == Fate.COMMITTED) {
            highWatermark = logEnd();
        }
        if (last != Fate.ANSWERED) {
            throw new IOException("no answer");
        }
        return offset;
    }

    void append(MemoryRecords records) {
        ByteBuffer copy = ByteBuffer.allocate(records.sizeInBytes()).put(records.buffer());
        MutableRecordBatch batch =
                MemoryRecords.readableRecords(copy.flip()).batchIterator().next();
        batch.setLastOffset(logEnd() + batch.lastOffset());
        log.add(batch);
    }

    boolean isCommitted() {
        return waitingForDisk == null && highWatermark == logEnd();
    }
}
