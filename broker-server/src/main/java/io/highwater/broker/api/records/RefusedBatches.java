package io.highwater.broker.api.records;

import io.highwater.broker.api.ProducedBatch;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The batches of idempotent producers that this broker has just refused, and that will be sent again. A log accepts any
 * sequence from a producer that it does not know, so the batches in flight behind a refused one must be refused too, or
 * they would be written before it. Any thread. Hot: without a recent refusal, one read of a volatile field.
 *
 * <p>Without this, as in Kafka 4.4, a broker that is about to become leader can refuse a producer's first batch and
 * accept the second. The first is then out of sequence when it comes again, and its records are lost, or written behind
 * later ones. Demanding sequence 0 instead would end a running producer of librdkafka when its topic is created again.
 * The rule does not help if a producer's very first batch is lost with one leader while its second goes to the next
 * leader. Only a log that has never had a record refuses that one, for some seconds.
 */
final class RefusedBatches {
    /** Beyond this number of pairs of producer and partition, the oldest refusal is forgotten. */
    static final int MAX_REFUSALS = 20_000;

    /** A producer has at most five batches of a partition in flight. */
    static final int MAX_BEHIND = 4;

    /** By default, clients wait no longer for a response. */
    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Oldest first. Guarded by this. */
    private final Map<Key, Refusal> refusals = new LinkedHashMap<>();

    private volatile boolean isEmpty = true;

    /** @param topicHash of name and id, since a client can send long names. A collision costs one retry */
    private record Key(long producerId, short epoch, int topicHash, int partition) {
        static Key of(TopicProduceData topic, int partition, MemoryRecords batch) {
            return new Key(
                    ProducedBatch.producerId(batch),
                    ProducedBatch.producerEpoch(batch),
                    topic.name().hashCode() ^ topic.topicId().hashCode(),
                    partition);
        }
    }

    /**
     * @param sequence the base sequence of the newest batch: the refused one, or one behind it
     * @param behind how many batches came behind the refused one
     */
    private record Refusal(int sequence, int behind, long atNanos) {}

    /** A batch was not written. */
    void onRefused(TopicProduceData topic, PartitionProduceData sent, Errors error, long nowNanos) {
        // A batch that is too large comes again in parts.
        boolean comesAgain = error.exception() instanceof RetriableException || error == Errors.MESSAGE_TOO_LARGE;
        if (comesAgain && sent.records() instanceof MemoryRecords batch && ProducedBatch.hasProducer(batch)) {
            add(Key.of(topic, sent.index(), batch), new Refusal(ProducedBatch.baseSequence(batch), 0, nowNanos));
        }
    }

    /**
     * Notes that a batch has arrived, and returns whether it may have been in flight behind a refused one. A batch that comes
     * a second time was not: clients retry in order, so nothing before it will come again.
     */
    boolean arrivesBehindRefused(TopicProduceData topic, PartitionProduceData sent, long nowNanos) {
        return !isEmpty
                && sent.records() instanceof MemoryRecords batch
                && ProducedBatch.hasProducer(batch)
                && arrive(Key.of(topic, sent.index(), batch), ProducedBatch.baseSequence(batch), nowNanos);
    }

    private synchronized void add(Key key, Refusal refusal) {
        refusals.putIfAbsent(key, refusal);
        removeOld(refusal.atNanos);
    }

    private synchronized boolean arrive(Key key, int sequence, long nowNanos) {
        removeOld(nowNanos);
        Refusal refusal = refusals.get(key);
        if (refusal == null || refusal.behind == MAX_BEHIND || !isAfter(sequence, refusal.sequence)) {
            refusals.remove(key);
            return false;
        }
        refusals.put(key, new Refusal(sequence, refusal.behind + 1, refusal.atNanos));
        return true;
    }

    /** Sequences wrap to 0 after the largest int. */
    private static boolean isAfter(int sequence, int other) {
        int distance = (sequence - other) & Integer.MAX_VALUE;
        return distance > 0 && distance < Integer.MAX_VALUE / 2;
    }

    private void removeOld(long nowNanos) {
        Iterator<Refusal> oldest = refusals.values().iterator();
        while (oldest.hasNext()
                && (nowNanos - oldest.next().atNanos > MAX_AGE_NANOS || refusals.size() > MAX_REFUSALS)) {
            oldest.remove();
        }
        isEmpty = refusals.isEmpty();
    }
}
