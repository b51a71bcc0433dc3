package io.highwater.cli.transfer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A slow leader that has always just forgotten the producer, and so appends whatever it gets, unless that is placed. */
final class SimulatedLeader implements TargetLogs {
    /** What becomes of a write. All but the first fail for the client. */
    enum Fate {
        ANSWERED,
        NEVER_ARRIVES,
        COMMITTED,
        COMMITTED_LATER,
        TRUNCATED_BY_THE_NEXT_LEADER,
        WAITS_FOR_THE_DISK
    }

    static final TopicIdPartition PARTITION = new TopicIdPartition(Uuid.ONE_UUID, 0, "orders");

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

    /** A run that makes so few attempts is killed at its first, second or third failure in a row. */
    int attempts = 30;

    @Override
    public <T> T call(String what, ClusterRetries.Attempt<T> attempt) throws IOException, InterruptedException {
        for (int made = 1; ; made++) {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | RetriableException e) {
                if (made == attempts) {
                    throw new IOException(what, e);
                }
            }
        }
    }

    @Override
    public Map<TopicIdPartition, Map<Long, Integer>> awaitAppends(Collection<TopicIdPartition> partitions) {
        if (waitingForDisk != null && !partitions.isEmpty()) {
            append(waitingForDisk);
            waitingForDisk = null;
        }
        return Map.of();
    }

    @Override
    public Map<TopicIdPartition, Long> logEnds(Collection<TopicIdPartition> partitions) {
        return Map.of(PARTITION, logEnd());
    }

    @Override
    public Map<TopicIdPartition, BatchReader.Chunk> read(Map<TopicIdPartition, BatchReader.Range> ranges) {
        long offset = ranges.get(PARTITION).from();
        if (offset < highWatermark) {
            RecordBatch found = log.stream()
                    .filter(batch -> batch.lastOffset() >= offset)
                    .findFirst()
                    .orElseThrow();
            return Map.of(
                    PARTITION,
                    new BatchReader.Chunk(
                            List.of(SourceBatch.copyOf(found)),
                            offset,
                            Math.min(found.nextOffset(), ranges.get(PARTITION).to()),
                            false,
                            BatchReader.NO_GAP,
                            EpochMark.NONE,
                            highWatermark,
                            highWatermark));
        }
        if (++polls >= POLLS_UNTIL_SETTLED) {
            if (last == Fate.TRUNCATED_BY_THE_NEXT_LEADER) {
                log.removeIf(batch -> batch.baseOffset() >= highWatermark);
            }
            highWatermark = logEnd();
        }
        return Map.of();
    }

    @Override
    public void produce(
            Map<TopicIdPartition, Payload> payloads,
            BiConsumer<TopicIdPartition, ProduceResponseData.PartitionProduceResponse> onAnswer)
            throws IOException {
        Payload payload = payloads.get(PARTITION);
        if (payload == null) {
            return;
        }
        var unused = awaitAppends(List.of(PARTITION));
        if (intruder != null) {
            append(intruder);
            intruder = null;
        }
        long offset = logEnd();
        if (payload.placing() != null && payload.records().firstBatch().baseOffset() != offset) {
            onAnswer.accept(
                    PARTITION,
                    new ProduceResponseData.PartitionProduceResponse().setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code()));
            return;
        }
        last = fates.isEmpty() ? Fate.ANSWERED : fates.remove();
        polls = 0;
        if (last == Fate.WAITS_FOR_THE_DISK) {
            waitingForDisk = MemoryRecords.readableRecords(
                    ByteBuffer.wrap(Utils.toArray(payload.records().buffer())));
        } else if (last != Fate.NEVER_ARRIVES) {
            append(payload.records());
        }
        if (last == Fate.ANSWERED || last == Fate.COMMITTED) {
            highWatermark = logEnd();
        }
        if (last != Fate.ANSWERED) {
            throw new IOException("no answer");
        }
        onAnswer.accept(PARTITION, new ProduceResponseData.PartitionProduceResponse().setBaseOffset(offset));
    }

    /** As after a power loss. */
    void loseLastBatch() {
        log.removeLast();
        highWatermark = logEnd();
    }

    private long logEnd() {
        return log.isEmpty() ? 0 : log.getLast().nextOffset();
    }

    void append(MemoryRecords records) {
        ByteBuffer copy = ByteBuffer.allocate(records.sizeInBytes()).put(records.buffer());
        MutableRecordBatch batch =
                MemoryRecords.readableRecords(copy.flip()).batchIterator().next();
        batch.setLastOffset(logEnd() + batch.lastOffset() - batch.baseOffset());
        log.add(batch);
    }

    boolean isCommitted() {
        return waitingForDisk == null && highWatermark == logEnd();
    }
}
