package io.highwater.testkit;

import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads the committed records of a topic from its start, with a consumer of its own that joins no group. */
final class TopicReader implements AutoCloseable {
    /** Of the heap, for the records of one call. */
    static final long MAX_BYTES = 128 << 20;

    private static final int BYTES_AROUND_RECORD = 200;
    private static final Duration POLL = Duration.ofMillis(10);
    private static final int SHOWN_RECORDS = 10;
    private static final int SHOWN_CHARS = 200;

    private final String topic;
    private final IntSupplier partitions;
    private final KafkaConsumer<byte @Nullable [], byte @Nullable []> consumer;
    private final List<TestRecord> records = new ArrayList<>();
    private long sizeBytes;

    /** @param partitions how many the topic has now; 0 while it does not exist */
    TopicReader(Map<String, Object> connection, String topic, IntSupplier partitions) {
        this.topic = topic;
        this.partitions = partitions;
        Map<String, Object> settings = new HashMap<>(connection);
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("allow.auto.create.topics", false);
        settings.put("fetch.max.wait.ms", (int) POLL.toMillis()); // the question for the ends waits behind a fetch
        consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /**
     * Waits for {@code count} records, and then reads on to the end: a record too many must show, and a short wait must
     * not hide records that are there.
     *
     * @param history for the message of a failure
     */
    List<TestRecord> read(int count, Duration atMost, Supplier<String> history) {
        long deadlineNanos = Clock.SYSTEM.nanos() + atMost.toNanos();
        Await.until(
                () -> {
                    poll();
                    return records.size() >= count || Clock.SYSTEM.nanos() - deadlineNanos > 0;
                },
                atMost.plus(Await.TIMEOUT),
                history);
        try {
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), Await.TIMEOUT);
            Await.until(
                    () -> hasRead(ends), Await.TIMEOUT, () -> topic + " cannot be read to its end; " + history.get());
        } catch (TimeoutException e) {
            throw new AssertionError("a partition of " + topic + " has no leader that answers; " + history.get(), e);
        }
        if (records.size() < count) {
            throw new AssertionError("not within " + atMost.toMillis() + " ms: "
                    + (consumer.assignment().isEmpty()
                            ? "there is no topic " + topic
                            : topic + " has " + records.size() + " of " + count + " records" + shown())
                    + "\n" + history.get());
        }
        records.sort(Comparator.comparingInt(TestRecord::partition).thenComparingLong(TestRecord::offset));
        return List.copyOf(records);
    }

    private boolean hasRead(Map<TopicPartition, Long> ends) {
        poll();
        return ends.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey(), Await.TIMEOUT) >= end.getValue());
    }

    private void poll() {
        int count = partitions.getAsInt();
        if (count > consumer.assignment().size()) {
            consumer.assign(IntStream.range(0, count)
                    .mapToObj(index -> new TopicPartition(topic, index))
                    .toList());
        }
        if (consumer.assignment().isEmpty()) {
            return;
        }
        for (ConsumerRecord<byte @Nullable [], byte @Nullable []> record : consumer.poll(POLL)) {
            sizeBytes += BYTES_AROUND_RECORD + record.serializedKeySize() + record.serializedValueSize();
            records.add(new TestRecord(record));
        }
        if (sizeBytes > MAX_BYTES) {
            throw new IllegalStateException(
                    "the records of " + topic + " need over " + (MAX_BYTES >> 20) + " MiB; read them with a consumer");
        }
    }

    private String shown() {
        StringBuilder text = new StringBuilder();
        for (TestRecord record : records.subList(0, Math.min(SHOWN_RECORDS, records.size()))) {
            String line = record.toString();
            text.append("\n  ").append(line, 0, Math.min(SHOWN_CHARS, line.length()));
        }
        return text.toString();
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
