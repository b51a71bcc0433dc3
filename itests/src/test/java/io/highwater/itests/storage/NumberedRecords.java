package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An idempotent producer that writes 0, 1, 2, ... to a topic with one partition, until it is closed. */
final class NumberedRecords implements AutoCloseable {
    /** Largest number of unacknowledged records, so that the log stays small enough to be read completely. */
    private static final int MAX_IN_FLIGHT = 500;

    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final String servers;
    private final String topic;
    private final Background<Integer> sent;
    private volatile boolean isClosed;

    NumberedRecords(String servers, String topic) {
        this.servers = servers;
        this.topic = topic;
        this.sent = new Background<>(this::produce);
    }

    void awaitMore(int records) {
        int count = acknowledged.get() + records;
        await().atMost(Duration.ofMinutes(2)).until(() -> acknowledged.get() >= count || !failures.isEmpty());
        assertThat(failures).isEmpty();
    }

    /** After {@link #close}. */
    void assertStoredOnceAndInOrder() throws Exception {
        int count = sent.result();
        assertThat(failures).isEmpty();
        assertThat(acknowledged).hasValue(count);
        assertThat(Clients.readValues(servers, topic))
                .isEqualTo(IntStream.range(0, count).mapToObj(Integer::toString).toList());
    }

    @Override
    public void close() {
        isClosed = true;
    }

    private int produce() {
        Semaphore room = new Semaphore(MAX_IN_FLIGHT);
        int next = 0;
        try (KafkaProducer<String, String> producer = Clients.producer(
                servers, Map.of("delivery.timeout.ms", "180000", "max.block.ms", "180000", "linger.ms", "1"))) {
            while (!isClosed) {
                room.acquireUninterruptibly();
                var unused =
                        producer.send(new ProducerRecord<>(topic, Integer.toString(next++)), (metadata, failure) -> {
                            room.release();
                            if (failure == null) {
                                acknowledged.incrementAndGet();
                            } else {
                                failures.add(failure);
                            }
                        });
            }
        }
        return next;
    }
}
