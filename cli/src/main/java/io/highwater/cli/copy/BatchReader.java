package io.highwater.cli.copy;

import io.highwater.cli.client.AbortedTransactions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Fetches batches as they are stored, without markers and aborted records. For one thread. */
final class BatchReader {
    /** It asks only for offsets that exist, so a broker waits only for its tiered store. */
    private static final int MAX_WAIT_MS = 500;

    static final long NO_GAP = Long.MAX_VALUE;

    private final Leaders leaders;
    private final BufferSupplier buffers = BufferSupplier.create();

    /**
     * What a partition has from an offset on. The first batch may begin before that offset.
     *
     * @param isDeleted whether retention has deleted all up to {@code next}
     * @param firstGap from this offset on, compaction has removed records; {@link #NO_GAP} if it has not
     */
    record Chunk(List<SourceBatch> batches, long next, boolean isDeleted, long firstGap) {}

    interface RecordVisitor {
        void visit(RawRecord record, long producerId) throws IOException, InterruptedException;
    }

    BatchReader(Leaders leaders) {
        this.leaders = leaders;
    }

    List<RawRecord> recordsOf(SourceBatch batch) throws IOException {
        return batch.records(buffers);
    }

    /** Visits the records that are left from the first offset up to before the second. */
    void forEach(TopicIdPartition partition, long from, long to, IsolationLevel isolation, RecordVisitor visitor)
            throws IOException, InterruptedException {
        for (long next = from; next < to; ) {
            Chunk chunk = fetch(partition, next, Step.MAX_BYTES, isolation);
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

    Chunk fetch(TopicIdPartition partition, long from, int maxBytes, IsolationLevel isolation)
            throws IOException, InterruptedException {
        return Objects.requireNonNull(
                fetch(Map.of(partition, from), maxBytes, isolation).get(partition));
    }

    /** Asks each leader once. Returns the partitions of one topic that have moved on, and at least one. */
    Map<TopicIdPartition, Chunk> fetch(Map<TopicIdPartition, Long> from, int maxBytes, IsolationLevel isolation)
            throws IOException, InterruptedException {
        return leaders.call("read " + from.keySet().iterator().next().topic(), () -> {
            Map<TopicIdPartition, Chunk> chunks = new HashMap<>();
            Map<Node, List<TopicIdPartition>> byLeader = leaders.of(from.keySet());
            int shareBytes = Math.max(1, maxBytes / byLeader.size());
            for (var leader : byLeader.entrySet()) {
                TopicIdPartition any = leader.getValue().get(0);
                Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
                for (TopicIdPartition each : leader.getValue()) {
                    long offset = from.getOrDefault(each, 0L);
                    wanted.put(
                            each.topicPartition(),
                            new FetchRequest.PartitionData(each.topicId(), offset, -1, shareBytes, Optional.empty()));
                }
                var request = FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), MAX_WAIT_MS, 1, wanted)
                        .isolationLevel(isolation)
                        .setMaxBytes(shareBytes);
                var response = (FetchResponseData) leaders.brokers.sendOnce(leader.getKey(), request);
                Errors.forCode(response.errorCode()).maybeThrow();
                for (var topic : response.responses()) {
                    for (var data : topic.partitions()) {
                        var partition = new TopicIdPartition(any.topicId(), data.partitionIndex(), any.topic());
                        long offset = from.getOrDefault(partition, 0L);
                        Chunk chunk = chunkOf(partition, offset, data);
                        if (chunk.next() > offset) {
                            chunks.put(partition, chunk);
                        }
                    }
                }
            }
            if (chunks.isEmpty()) {
                throw new IOException("its leaders send no records");
            }
            return chunks;
        });
    }

    private Chunk chunkOf(TopicIdPartition partition, long offset, FetchResponseData.PartitionData data)
            throws IOException, InterruptedException {
        if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
            long start = leaders.cluster.bounds(List.of(partition)).get(0).start();
            if (start <= offset) {
                throw new IOException(
                        partition.topicPartition() + " has lost the records from offset " + offset + " on");
            }
            return new Chunk(List.of(), start, true, NO_GAP);
        }
        Errors.forCode(data.errorCode()).maybeThrow();
        AbortedTransactions aborted = new AbortedTransactions(data);
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        ByteBuffer bytes = records.buffer().slice();
        List<SourceBatch> batches = new ArrayList<>();
        long next = offset;
        long firstGap = NO_GAP;
        int position = 0;
        for (RecordBatch batch : records.batches()) {
            if (!batch.isValid()) {
                throw new KafkaException(partition.topicPartition() + " has a corrupt batch at offset " + next);
            }
            Integer count = batch.countOrNull();
            if (batch.baseOffset() > next || (count != null && count < batch.nextOffset() - batch.baseOffset())) {
                firstGap = Math.min(firstGap, next);
            }
            next = batch.nextOffset();
            if (aborted.isVisible(batch)) {
                batches.add(new SourceBatch(batch, bytes.slice(position, batch.sizeInBytes())));
            }
            position += batch.sizeInBytes();
        }
        return new Chunk(batches, next, false, firstGap);
    }
}
