package io.highwater.itests.soak;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends a small record every few milliseconds, idempotent and with acks=all, and records the times of the
 * acknowledgements.
 */
final class AckStream implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KafkaProducer<String, String> producer;
    private final String topic;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Object monitor = new Object();
    private long acks;
    private long lastAckNs = System.nanoTime();
    private long longestNs;
    private long lastAckMs;
    private long gapStartMs;
    private long gapEndMs;

    /** Starts to send. */
    AckStream(String servers, String topic, Duration interval) {
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "acks", "all", "linger.ms", "0"),
                new StringSerializer(),
                new StringSerializer());
        this.topic = topic;
        var unused = sender.scheduleAtFixedRate(this::send, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void send() {
        var unused = producer.send(new ProducerRecord<>(topic, "x"), (sent, failure) -> {
            if (failure == null) {
                onAck(System.nanoTime(), System.currentTimeMillis());
            }
        });
    }

    private void onAck(long nowNs, long wallMs) {
        synchronized (monitor) {
            acks++;
            if (nowNs - lastAckNs > longestNs) {
                longestNs = nowNs - lastAckNs;
                gapStartMs = lastAckMs;
                gapEndMs = wallMs;
            }
            lastAckNs = nowNs;
            lastAckMs = wallMs;
        }
    }

    /** Runs {@code death} and returns the longest time without an acknowledgement, in milliseconds. */
    long longestGap(Runnable death) {
        synchronized (monitor) {
            longestNs = 0;
        }
        death.run();
        synchronized (monitor) {
            return TimeUnit.NANOSECONDS.toMillis(longestNs);
        }
    }

    /** Time of the last acknowledgement before the longest gap, since 1970. */
    long gapStartMs() {
        synchronized (monitor) {
            return gapStartMs;
        }
    }

    /** Time of the first acknowledgement after the longest gap, since 1970. */
    long gapEndMs() {
        synchronized (monitor) {
            return gapEndMs;
        }
    }

    /** Waits until the producer knows another leader of the first partition, and returns the time. */
    long awaitOtherLeader(int id) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            Node leader = producer.partitionsFor(topic).get(0).leader();
            return leader != null && !leader.isEmpty() && leader.id() != id;
        });
        return System.currentTimeMillis();
    }

    void awaitMore(long count) {
        long before = acks();
        await().atMost(TIMEOUT).until(() -> acks() >= before + count);
    }

    private long acks() {
        synchronized (monitor) {
            return acks;
        }
    }

    @Override
    public void close() {
        sender.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
