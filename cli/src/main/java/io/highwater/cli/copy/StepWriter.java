package io.highwater.cli.copy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * Writes steps as an idempotent producer. Kafka's producer cannot take whole batches, nor go on as an earlier one. A
 * partition has one batch in flight, because a leader that does not know the producer takes any sequence number. For one
 * thread.
 */
final class StepWriter {
    private static final int PRODUCE_TIMEOUT_MS = 15_000;

    /** Above the ids that clusters give out, and below those of restores. */
    private static final long FIRST_PRODUCER_ID = 1L << 61;

    private final Leaders leaders;
    private final long producerId =
            FIRST_PRODUCER_ID + ThreadLocalRandom.current().nextLong(FIRST_PRODUCER_ID);
    private final Map<TopicIdPartition, Long> written = new HashMap<>();
    private long lastBaseOffset;
    private Map<TopicIdPartition, Long> storedOfRepeated = Map.of();

    interface IntentStore {
        void put(Intent intent) throws IOException, InterruptedException;
    }

    /** What is left to send to a partition. */
    private static final class Unsent {
        final Deque<NewBatch> batches;
        long sequence;

        Unsent(List<NewBatch> batches, long sequence) {
            this.batches = new ArrayDeque<>(batches);
            this.sequence = sequence;
        }

        /** Leaves out the batches among the first so many records. */
        void skip(long records) {
            long end = sequence + records;
            while (!batches.isEmpty() && sequence + batches.getFirst().count() <= end) {
                sequence += batches.removeFirst().count();
            }
        }
    }

    StepWriter(Leaders leaders) {
        this.leaders = leaders;
    }

    /**
     * Returns when all batches are committed.
     *
     * @param earlier of a run that may have written any part of this step
     */
    void write(Step step, @Nullable Intent earlier, IntentStore store) throws IOException, InterruptedException {
        if (step.batches().isEmpty()) {
            return;
        }
        long fingerprint = step.fingerprint();
        if (earlier != null) {
            if (earlier.fingerprint() == fingerprint && send(step, earlier, true)) {
                return;
            }
            leaders.cluster
                    .retries()
                    .console()
                    .note("The last step of the interrupted run cannot be repeated exactly, so up to " + step.records()
                            + " records are written twice.");
        }
        List<Long> sequences = step.batches().keySet().stream()
                .map(each -> written.getOrDefault(each, 0L))
                .toList();
        Intent intent = new Intent(producerId, fingerprint, sequences);
        store.put(intent);
        if (!send(step, intent, false)) {
            throw new IOException(
                    "a partition has lost records that it had acknowledged, as after an unclean election");
        }
        step.batches()
                .forEach((partition, all) ->
                        all.forEach(batch -> written.merge(partition, Long.valueOf(batch.count()), Long::sum)));
    }

    /** So many records of the step that is repeated are in the logs. Their leaders may have forgotten the producer. */
    void skipWhenRepeating(Map<TopicIdPartition, Long> storedRecords) {
        storedOfRepeated = storedRecords;
    }

    long producerId() {
        return producerId;
    }

    /** Of the batch that was acknowledged last. */
    long lastBaseOffset() {
        return lastBaseOffset;
    }

    /** Returns false if a leader expects other sequence numbers. */
    private boolean send(Step step, Intent intent, boolean isRepeated) throws IOException, InterruptedException {
        Map<TopicIdPartition, Unsent> unsent = new LinkedHashMap<>();
        Iterator<Long> sequences = intent.sequences().iterator();
        step.batches().forEach((partition, batches) -> unsent.put(partition, new Unsent(batches, sequences.next())));
        if (isRepeated) {
            unsent.forEach((partition, left) -> left.skip(storedOfRepeated.getOrDefault(partition, 0L)));
            unsent.values().removeIf(left -> left.batches.isEmpty());
        }
        boolean isInOrder = true;
        while (isInOrder && !unsent.isEmpty()) {
            isInOrder =
                    leaders.call("write to " + unsent.keySet().iterator().next().topic(), () -> {
                        for (var leader : leaders.of(unsent.keySet()).entrySet()) {
                            if (!sendNext(
                                    leader.getKey(), leader.getValue(), unsent, intent.producerId(), isRepeated)) {
                                return false;
                            }
                        }
                        return true;
                    });
        }
        return isInOrder;
    }

    private boolean sendNext(
            Node leader, List<TopicIdPartition> led, Map<TopicIdPartition, Unsent> unsent, long id, boolean isRepeated)
            throws IOException, InterruptedException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PRODUCE_TIMEOUT_MS);
        // A response names the topic only by its id, or in older versions only by its name.
        Map<List<Object>, TopicIdPartition> asked = new HashMap<>();
        for (TopicIdPartition each : led) {
            var topic = request.topicData().find(each.topic(), each.topicId());
            if (topic == null) {
                topic = new ProduceRequestData.TopicProduceData()
                        .setName(each.topic())
                        .setTopicId(each.topicId());
                request.topicData().add(topic);
            }
            Unsent next = Objects.requireNonNull(unsent.get(each));
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(each.partition())
                            .setRecords(next.batches.getFirst().from(id, (int) (next.sequence & Integer.MAX_VALUE))));
            asked.put(List.of(each.topicId(), each.partition()), each);
            asked.put(List.of(each.topic(), each.partition()), each);
        }
        var response = (ProduceResponseData)
                leaders.brokers.sendWrite(leader, ProduceRequest.builder(request), Duration.ZERO, () -> true);
        KafkaException failure = null;
        for (var topic : response.responses()) {
            for (var result : topic.partitionResponses()) {
                TopicIdPartition partition = Objects.requireNonNull(
                        asked.get(List.of(topic.name().isEmpty() ? topic.topicId() : topic.name(), result.index())));
                Unsent left = Objects.requireNonNull(unsent.get(partition));
                Errors error = Errors.forCode(result.errorCode());
                boolean isOutOfOrder =
                        error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || error == Errors.DUPLICATE_SEQUENCE_NUMBER;
                // A leader recognises only the last five batches. Its answer to the last one vouches for all before it.
                if (isOutOfOrder && (!isRepeated || left.batches.size() == 1)) {
                    return false;
                } else if (error == Errors.NONE || isOutOfOrder) {
                    lastBaseOffset = result.baseOffset();
                    left.sequence += left.batches.removeFirst().count();
                    if (left.batches.isEmpty()) {
                        unsent.remove(partition);
                    }
                } else {
                    failure = refusal(partition, result, left.batches.getFirst());
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    private static KafkaException refusal(
            TopicIdPartition partition, ProduceResponseData.PartitionProduceResponse result, NewBatch batch) {
        Errors error = Errors.forCode(result.errorCode());
        String detail = result.recordErrors().isEmpty()
                ? Objects.requireNonNullElse(result.errorMessage(), error.message())
                : result.recordErrors().get(0).batchIndexErrorMessage();
        String cause = switch (error) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                "a record of " + batch.bytes().limit() + " bytes. Raise its max.message.bytes or segment.bytes";
            case INVALID_TIMESTAMP ->
                "a timestamp (" + detail
                        + "). Raise its message.timestamp.before.max.ms or message.timestamp.after.max.ms";
            case INVALID_RECORD ->
                "a record (" + detail + "). A record without a key needs a cleanup.policy without compact";
            default -> null;
        };
        return cause == null
                ? error.exception(partition.topicPartition() + ": " + detail)
                : new KafkaException(partition.topicPartition() + " refuses " + cause + ", and run the command again");
    }
}
