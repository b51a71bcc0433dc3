package io.highwater.cli.transfer;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.client.AbortedTransactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Fetches batches as they are stored. For one thread. */
public final class BatchReader {
    /** For an offset that exists, a broker waits only for its tiered store. */
    private static final int MAX_WAIT_MS = 500;

    /** So much of each partition is asked for at least, while a response has room. */
    private static final int PARTITION_BYTES = 1 << 20;

    /** No gap has this offset. */
    public static final long NO_GAP = Long.MAX_VALUE;

    private final Leaders leaders;
    private final BufferSupplier buffers = BufferSupplier.create();

    /**
     * The offsets from the first up to before the second.
     *
     * @param exists false if the log may end at the first one, so that a broker must not wait for it
     */
    public record Range(long from, long to, boolean exists) {
        public Range(long from, long to) {
            this(from, to, true);
        }
    }

    /**
     * What a partition has from one offset up to before the next. Its first and last batch may reach beyond these.
     *
     * @param batches for a reader of committed records, without markers and aborted records
     * @param isDeleted whether retention has deleted them all
     * @param firstGap from this offset on, compaction has removed records; {@link #NO_GAP} if it has not
     * @param last the leader epoch of its last batch of any kind
     * @param stable where the committed records of the log end
     */
    public record Chunk(
            List<SourceBatch> batches,
            long from,
            long next,
            boolean isDeleted,
            long firstGap,
            EpochMark last,
            long stable,
            long highWatermark) {
        public boolean isEmpty() {
            return next == from;
        }
    }

    /** Takes each record with the producer of its batch. */
    public interface RecordVisitor {
        void visit(RawRecord record, long producerId) throws IOException, InterruptedException;
    }

    public BatchReader(Leaders leaders) {
        this.leaders = leaders;
    }

    public List<RawRecord> recordsOf(SourceBatch batch) throws IOException {
        return batch.header().isControlBatch() ? List.of() : batch.records(buffers);
    }

    /** Visits the records that are left from the first offset up to before the second. */
    public void forEach(TopicIdPartition partition, long from, long to, IsolationLevel isolation, RecordVisitor visitor)
            throws IOException, InterruptedException {
        for (long next = from; next < to; ) {
            Chunk chunk = fetch(partition, new Range(next, to), Step.MAX_BYTES, isolation);
            for (SourceBatch batch : chunk.batches()) {
                for (RawRecord record : recordsOf(batch)) {
                    if (record.offset() >= next && record.offset() < to) {
                        visitor.visit(record, batch.header().producerId());
                    }
                }
            }
            next = chunk.next();
        }
    }

    /** Returns a chunk that is not empty. */
    public Chunk fetch(TopicIdPartition partition, Range range, int maxBytes, IsolationLevel isolation)
            throws IOException, InterruptedException {
        return Objects.requireNonNull(
                fetch(Map.of(partition, range), maxBytes, isolation).get(partition));
    }

    /** Returns the partitions whose leaders have answered. If all ranges exist, at least one chunk is not empty. */
    public Map<TopicIdPartition, Chunk> fetch(
            Map<TopicIdPartition, Range> ranges, int maxBytes, IsolationLevel isolation)
            throws IOException, InterruptedException {
        return leaders.call("read " + ranges.keySet().iterator().next().topic(), () -> {
            Map<TopicIdPartition, Chunk> chunks = fetchOnce(ranges, maxBytes, isolation);
            if (lacksAll(chunks, ranges)) {
                throw new IOException("its leaders send no records");
            }
            return chunks;
        });
    }

    /** A partition that is unavailable holds up no other: its failure counts only if nothing else has come. */
    Map<TopicIdPartition, Chunk> fetchOnce(Map<TopicIdPartition, Range> ranges, int maxBytes, IsolationLevel isolation)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, Chunk> chunks = new LinkedHashMap<>();
        List<TopicIdPartition> outOfRange = new ArrayList<>();
        Exception failure = null;
        try {
            leaders.ask(
                    ranges.keySet(),
                    Duration.ZERO,
                    asked -> requestOf(asked, ranges, maxBytes, isolation),
                    (asked, response) -> {
                        Errors.forCode(((FetchResponseData) response).errorCode())
                                .maybeThrow();
                        for (var topic : ((FetchResponseData) response).responses()) {
                            for (var data : topic.partitions()) {
                                TopicIdPartition partition =
                                        asked.find(topic.topic(), topic.topicId(), data.partitionIndex());
                                if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                                    outOfRange.add(partition);
                                } else if (asked.isAnswered(partition, data.errorCode())) {
                                    chunks.put(
                                            partition,
                                            chunkOf(
                                                    partition,
                                                    Objects.requireNonNull(ranges.get(partition)),
                                                    data,
                                                    isolation));
                                }
                            }
                        }
                    });
        } catch (IOException | RetriableException e) {
            failure = e;
        }
        for (LogBounds log : leaders.cluster().bounds(outOfRange)) {
            chunks.put(log.partition(), deleted(log, Objects.requireNonNull(ranges.get(log.partition()))));
        }
        if (failure != null && (chunks.isEmpty() || lacksAll(chunks, ranges))) {
            throw new IOException(Reason.of(failure), failure);
        }
        return chunks;
    }

    private static boolean lacksAll(Map<TopicIdPartition, Chunk> chunks, Map<TopicIdPartition, Range> ranges) {
        return chunks.values().stream().allMatch(Chunk::isEmpty)
                && ranges.values().stream().allMatch(Range::exists);
    }

    private static FetchRequest.Builder requestOf(
            Leaders.Asked asked, Map<TopicIdPartition, Range> ranges, int maxBytes, IsolationLevel isolation) {
        int leaderBytes = Math.max(1, maxBytes / asked.leaderCount());
        int partitionBytes = Math.min(
                leaderBytes,
                Math.max(PARTITION_BYTES, leaderBytes / asked.partitions().size()));
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        boolean mayWait = false;
        for (TopicIdPartition each : asked.partitions()) {
            Range range = Objects.requireNonNull(ranges.get(each));
            wanted.put(
                    each.topicPartition(),
                    new FetchRequest.PartitionData(each.topicId(), range.from(), -1, partitionBytes, Optional.empty()));
            mayWait |= range.exists();
        }
        return FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), mayWait ? MAX_WAIT_MS : 0, 1, wanted)
                .isolationLevel(isolation)
                .setMaxBytes(leaderBytes);
    }

    private static Chunk deleted(LogBounds log, Range range) {
        if (log.start() <= range.from()) {
            throw new TopicFailure(
                    log.partition().topic(),
                    log.partition().topicPartition() + " has lost records: it ends at " + log.highWatermark()
                            + ", but was read up to " + range.from());
        }
        return new Chunk(
                List.of(),
                range.from(),
                Math.min(log.start(), range.to()),
                true,
                NO_GAP,
                EpochMark.NONE,
                log.stable(),
                log.highWatermark());
    }

    private static Chunk chunkOf(
            TopicIdPartition partition, Range range, FetchResponseData.PartitionData data, IsolationLevel isolation) {
        AbortedTransactions aborted = new AbortedTransactions(data);
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        ByteBuffer bytes = records.buffer().slice();
        List<SourceBatch> batches = new ArrayList<>();
        long next = range.from();
        long firstGap = NO_GAP;
        RecordBatch last = null;
        int position = 0;
        for (RecordBatch batch : records.batches()) {
            if (next >= range.to()) {
                break;
            } else if (!batch.isValid()) {
                throw new TopicFailure(
                        partition.topic(), partition.topicPartition() + " has a corrupt batch at offset " + next);
            }
            Integer count = batch.countOrNull();
            if (batch.baseOffset() > next || (count != null && count < batch.nextOffset() - batch.baseOffset())) {
                firstGap = Math.min(firstGap, next);
            }
            next = Math.min(batch.nextOffset(), range.to());
            if (batch.baseOffset() < range.to()) {
                last = batch;
                if (isolation == IsolationLevel.READ_UNCOMMITTED || aborted.isVisible(batch)) {
                    batches.add(new SourceBatch(batch, bytes.slice(position, batch.sizeInBytes())));
                }
            }
            position += batch.sizeInBytes();
        }
        EpochMark mark = last == null
                ? EpochMark.NONE
                : new EpochMark(last.partitionLeaderEpoch(), Math.min(last.nextOffset(), next));
        return new Chunk(
                batches, range.from(), next, false, firstGap, mark, data.lastStableOffset(), data.highWatermark());
    }
}
