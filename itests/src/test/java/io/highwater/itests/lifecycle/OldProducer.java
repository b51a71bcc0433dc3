package io.highwater.itests.lifecycle;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * An idempotent producer whose sequences are just below their limit in {@linkplain AgedLogs aged logs}. It builds its
 * own requests, because the Java client always begins with 0. For one thread.
 */
final class OldProducer {
    /** Far from the ids that the cluster gives out. */
    static final long ID = 1L << 40;

    /** The last version that names topics. */
    private static final short VERSION = 12;

    private static final int TIMEOUT_MS = 10_000;

    private final TestedCluster tested;
    private final Map<ExpectedLog, Integer> nextSequences = new HashMap<>();
    private final Map<ExpectedLog, Written> lastBatches = new HashMap<>();

    private record Written(MemoryRecords batch, long baseOffset) {}

    OldProducer(TestedCluster tested) {
        this.tested = tested;
    }

    void onAged(ExpectedLog log, int lastSequence) {
        nextSequences.put(log, lastSequence + 1);
    }

    /** Writes one batch, and waits for its acknowledgement. */
    void write(ExpectedLog log, Batch batch) throws InterruptedException {
        repeatLastBatch(log);
        List<SentRecord> records = tested.producers().newRecords(batch, null);
        records.forEach(log::onSent);
        int sequence = nextSequences.getOrDefault(log, 0);
        MemoryRecords bytes = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                ID,
                (short) 0,
                sequence,
                records.stream().map(SentRecord::toSimpleRecord).toArray(SimpleRecord[]::new));
        long baseOffset = send(log, bytes);
        for (int i = 0; i < records.size(); i++) {
            log.onAcknowledged(baseOffset + i, records.get(i));
        }
        lastBatches.put(log, new Written(bytes, baseOffset));
        int next = DefaultRecordBatch.incrementSequence(sequence, records.size());
        nextSequences.put(log, next);
        if (next < sequence) {
            tested.coverage().add(Coverage.Event.SEQUENCE_LIMIT);
        }
    }

    /** Unless the producer has expired or the batch is deleted, every leader must know it as a duplicate. */
    private void repeatLastBatch(ExpectedLog log) throws InterruptedException {
        tested.awaitAcknowledgements();
        tested.onTimePassed();
        Written last = lastBatches.get(log);
        boolean expires = tested.expirationMs(ExpirySteps.PRODUCER_MS) < Long.MAX_VALUE;
        if (last == null || expires || last.baseOffset < log.latestStart()) {
            return;
        }
        long again = send(log, last.batch);
        if (again != last.baseOffset) {
            throw new AssertionError("%s: the batch at offset %d was sent again, and acknowledged at %d"
                    .formatted(log.name(), last.baseOffset, again));
        }
    }

    private long send(ExpectedLog log, MemoryRecords batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(log.name().topic())
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(log.name().partition())
                                .setRecords(batch))));
        ProduceResponse response = ClientFutures.await(
                log.name() + " accepts a batch",
                () -> tested.logins()
                        .send(tested.leaderOf(log), new ProduceRequest(request, VERSION), ProduceResponse.class));
        return response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .baseOffset();
    }
}
