package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.OpenClients;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Sends records to a topic, counts them, and reports each failure. Used by one thread at a time. */
final class CountingWriter {
    static final int KIB = 1024;

    private final MeasuredTopic topic;
    private final List<Producer<byte[], byte[]>> producers;

    /** Of each record. Null if the records are {@link Orders}. */
    private final byte @Nullable [] value;

    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private long sent;

    /** Its records are random bytes without a key. */
    CountingWriter(MeasuredTopic topic, List<Producer<byte[], byte[]>> producers, int recordBytes) {
        this.topic = topic;
        this.producers = producers;
        value = new byte[recordBytes];
        new Random(0).nextBytes(value);
    }

    private CountingWriter(MeasuredTopic topic, Producer<byte[], byte[]> producer) {
        this.topic = topic;
        producers = List.of(producer);
        value = null;
    }

    /** A connected writer of {@link Orders}, whose producer has default settings but for these. */
    static CountingWriter ofOrders(MeasuredCluster cluster, MeasuredTopic topic, Map<String, Object> settings) {
        var writer = new CountingWriter(topic, cluster.clients().producer(settings));
        writer.connect();
        return writer;
    }

    /** Writes to each partition once, so that no turn pays for connections and metadata. */
    void connect() {
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            send(partition, () -> {});
        }
        flush();
    }

    /** Lets the first producer choose the partition. */
    void send() {
        send(null, () -> {});
    }

    /** Each partition has one of the producers, whose thread runs {@code onAck}. */
    void send(@Nullable Integer partition, Runnable onAck) {
        checkFailure();
        var producer = producers.get(partition == null ? 0 : partition % producers.size());
        var record = value == null
                ? new ProducerRecord<>(topic.name(), partition, Orders.key(sent), Orders.value(sent))
                : new ProducerRecord<byte[], byte[]>(topic.name(), partition, null, value);
        var unused = producer.send(record, (metadata, error) -> {
            if (error == null) {
                onAck.run();
            } else {
                failure.compareAndSet(null, error);
            }
        });
        sent++;
    }

    void flush() {
        producers.forEach(Producer::flush);
        checkFailure();
    }

    long sent() {
        return sent;
    }

    MeasuredTopic topic() {
        return topic;
    }

    boolean hasKeys() {
        return value == null;
    }

    boolean hasSent(byte[] received) {
        return Arrays.equals(value, received);
    }

    /** Counts the records that a producer without idempotence has written twice as sent. */
    void acceptDuplicates() throws Exception {
        if ("false".equals(OpenClients.producerSettings(System.getenv()).get("enable.idempotence"))) {
            sent = Math.max(sent, topic.records());
        }
    }

    void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), sent, topic.records());
    }

    private void checkFailure() {
        if (failure.get() != null) {
            throw new IllegalStateException("a write to " + topic.name() + " failed", failure.get());
        }
    }
}
