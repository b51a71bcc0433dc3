package io.highwater.benchmark.network;

import io.highwater.benchmark.network.RecordTimes.Writer;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The three writers and the reader of one trial, each on a thread of its own. They report to a {@link RecordTimes}. */
final class TrialClients {
    /** Each writer sends a record to each partition so often. */
    private static final int INTERVAL_MS = 200;

    private final OpenClients clients;
    private final RecordTimes times = new RecordTimes(ClusterAdmin.PARTITIONS.size());
    private final List<Future<?>> writers = new ArrayList<>();
    private final Future<?> reader;

    /** In each key, because a record of an earlier trial can still arrive on an old connection. */
    private final long tag = System.nanoTime();

    private volatile boolean isWriting = true;
    private volatile boolean isReading = true;

    TrialClients(OpenClients clients, ExecutorService threads, String group, int recordBytes) {
        this.clients = clients;
        for (Writer writer : Writer.values()) {
            Producer<byte[], byte[]> producer = clients.producer(settings(writer));
            writers.add(threads.submit(() -> write(writer, producer, new byte[recordBytes])));
        }
        Consumer<byte[], byte[]> consumer = clients.consumer(Map.of("group.id", group));
        reader = threads.submit(() -> {
            consumer.subscribe(List.of(ClusterAdmin.TOPIC));
            while (isReading) {
                poll(consumer, id -> times.onRead(id, nowMs()));
            }
        });
    }

    static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    RecordTimes times() {
        return times;
    }

    /** Throws what has ended a client. */
    boolean flows() throws ExecutionException, InterruptedException {
        for (Future<?> writer : writers) {
            if (writer.isDone()) {
                writer.get();
            }
        }
        if (reader.isDone()) {
            reader.get();
        }
        return times.flows(nowMs());
    }

    void stop() throws Exception {
        isWriting = false;
        for (Future<?> writer : writers) {
            writer.get();
        }
        Poll.until("the last answers", times::isAllAnswered);
        Thread.sleep(INTERVAL_MS); // for the reader
        isReading = false;
        reader.get();
    }

    /** The ids of the records that the topic has between these offsets. */
    Set<Integer> stored(Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) throws Exception {
        Consumer<byte[], byte[]> consumer = clients.consumer(Map.of("client.id", "check", "fetch.max.wait.ms", 50));
        consumer.assign(from.keySet());
        from.forEach(consumer::seek);
        Set<Integer> ids = new HashSet<>();
        Poll.until("the stored records", () -> {
            poll(consumer, ids::add);
            return to.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
        return ids;
    }

    private static Map<String, Object> settings(Writer writer) {
        return switch (writer) {
            case QUICK -> Map.of("client.id", "quick", "request.timeout.ms", 3000);
            case DEFAULT -> Map.of("client.id", "default");
            case ACKS_ONE -> Map.of("client.id", "acks-1", "acks", "1");
        };
    }

    private boolean write(Writer writer, Producer<byte[], byte[]> producer, byte[] value) throws InterruptedException {
        while (isWriting) {
            for (TopicPartition partition : ClusterAdmin.PARTITIONS) {
                int id = times.onSent(writer, partition.partition(), nowMs());
                byte[] key = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                        .putLong(tag)
                        .putInt(id)
                        .array();
                var unused = producer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), key, value),
                        (position, error) -> times.onAnswered(id, error == null, nowMs()));
            }
            Thread.sleep(INTERVAL_MS);
        }
        return true;
    }

    private void poll(Consumer<byte[], byte[]> consumer, IntConsumer onId) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
            ByteBuffer key = ByteBuffer.wrap(record.key());
            if (key.getLong() == tag) {
                onId.accept(key.getInt());
            }
        }
    }
}
