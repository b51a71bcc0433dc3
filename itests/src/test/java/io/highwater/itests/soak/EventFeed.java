package io.highwater.itests.soak;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * An idempotent producer that lives through all cuts. It writes the numbers from 0 to a plain and a compacted topic.
 * In the latter, each tenth number has a key of its own, so that later records do not hide a loss.
 */
final class EventFeed implements AutoCloseable {
    static final String EVENTS = "events";
    static final String LATEST = "latest";
    static final int KEYS = 7;

    private static final String PADDING = " ".repeat(50);

    private final KafkaProducer<String, String> producer;
    private final PacedLoop loop;
    private final AtomicLong next = new AtomicLong();
    private final Set<Long> acknowledgedEvents = ConcurrentHashMap.newKeySet();
    private final Set<Long> acknowledgedLatest = ConcurrentHashMap.newKeySet();

    EventFeed(String servers, Supplier<Duration> pause) {
        producer = Clients.producer(servers, CutWorkload.clientSettings("delivery.timeout.ms", "600000"));
        loop = new PacedLoop("feed", pause, this::send);
        loop.start();
    }

    /** The first number that has not been sent yet. */
    long next() {
        return next.get();
    }

    long acknowledgedRecords() {
        return (long) acknowledgedEvents.size() + acknowledgedLatest.size();
    }

    Set<Long> acknowledgedEvents() {
        return Set.copyOf(acknowledgedEvents);
    }

    /** The keys of the compacted topic that are written only once. */
    Set<String> acknowledgedKeys() {
        return acknowledgedLatest.stream()
                .filter(number -> number % 10 == 0)
                .map(EventFeed::latestKey)
                .collect(Collectors.toSet());
    }

    /** Waits until both topics have acknowledged a number that is not below this one. */
    void awaitAcknowledged(long number) {
        Conditions.await("the idempotent producer goes on")
                .failFast(loop::assertNotFailed)
                .until(() -> Stream.of(acknowledgedEvents, acknowledgedLatest)
                        .allMatch(numbers -> numbers.stream().anyMatch(one -> one >= number)));
    }

    @Override
    public void close() {
        loop.stop();
        producer.close(Duration.ZERO);
    }

    private void send() {
        long number = next.getAndIncrement();
        String key = Long.toString(number % KEYS);
        send(EVENTS, key, Long.toString(number), () -> acknowledgedEvents.add(number));
        send(LATEST, latestKey(number), number + PADDING, () -> acknowledgedLatest.add(number));
    }

    private static String latestKey(long number) {
        return number % 10 == 0 ? "once-" + number : Long.toString(number % KEYS);
    }

    private void send(String topic, String key, String value, Runnable onAcknowledged) {
        var unused = producer.send(new ProducerRecord<>(topic, key, value), (stored, failure) -> {
            if (failure == null) {
                onAcknowledged.run();
            }
        });
    }
}
