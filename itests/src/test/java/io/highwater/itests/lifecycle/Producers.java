package io.highwater.itests.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Producers that are used during the whole history. For one thread. */
final class Producers implements AutoCloseable {
    private static final Duration EXPIRED = Duration.ofDays(30);

    private static final int TIMEOUT_MS = 40_000;

    /** Smaller than the smallest segment. */
    private static final int MAX_BATCH_BYTES = 4_000;

    private final Map<Batch.Producer, KafkaProducer<String, byte[]>> clients = new EnumMap<>(Batch.Producer.class);
    private final Map<String, Object> connection;
    private final Random keys = new Random(0);
    private int sent;

    /** @param connection the settings that all clients have */
    Producers(Map<String, Object> connection) {
        this.connection = connection;
        open();
    }

    private void open() {
        clients.put(Batch.Producer.IDEMPOTENT, create(Map.of("acks", "all", "enable.idempotence", true)));
        clients.put(Batch.Producer.PLAIN, create(Map.of("acks", "all", "enable.idempotence", false)));
        clients.put(Batch.Producer.LEADER_ONLY, create(Map.of("acks", "1", "enable.idempotence", false)));
    }

    /** Another producer, which the caller closes. */
    KafkaProducer<String, byte[]> create(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of(
                "batch.size", MAX_BATCH_BYTES,
                "delivery.timeout.ms", TIMEOUT_MS,
                "max.block.ms", TIMEOUT_MS,
                "request.timeout.ms", 10_000));
        settings.putAll(own);
        return new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    }

    /**
     * Creates new producers. An old one that knew a deleted topic with more partitions ignores partitions that are
     * added to a new topic of the same name: their leader epochs begin at 0, so it takes their metadata for outdated.
     */
    void renew() {
        close();
        open();
    }

    /** Sends and returns at once. */
    SentRecords send(ExpectedLog log, Batch batch) {
        return send(Objects.requireNonNull(clients.get(batch.producer())), log, batch, null);
    }

    SentRecords send(
            KafkaProducer<String, byte[]> client,
            ExpectedLog log,
            Batch batch,
            @Nullable ExpectedTransaction transaction) {
        Map<SentRecord, Future<RecordMetadata>> answers = new LinkedHashMap<>();
        for (SentRecord one : newRecords(batch, transaction)) {
            log.onSent(one);
            answers.put(one, client.send(one.toProducerRecord(log.name())));
        }
        return new SentRecords(log, answers, batch.producer() != Batch.Producer.LEADER_ONLY);
    }

    List<SentRecord> newRecords(Batch batch, @Nullable ExpectedTransaction transaction) {
        long timestampMs = System.currentTimeMillis() - (batch.expired() ? EXPIRED.toMillis() : 0);
        boolean mayRepeat = batch.producer() != Batch.Producer.IDEMPOTENT;
        List<SentRecord> records = new ArrayList<>();
        for (int i = 0; i < batch.records(); i++) {
            String id = "r" + sent++;
            String key = batch.keys() == 0 ? id : "k" + keys.nextInt(batch.keys());
            records.add(new SentRecord(id, key, batch.valueBytes(), timestampMs, mayRepeat, transaction));
        }
        return records;
    }

    @Override
    public void close() {
        clients.values().forEach(client -> client.close(Duration.ZERO));
    }
}
