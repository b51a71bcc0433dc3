package io.highwater.itests.kafka;

import static io.highwater.itests.rig.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** A writer, a plain group and a Streams job. They keep what they have written and seen from one cluster to the next. */
final class MovingApplications implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String TABLE = "table";
    static final String COUNTS = "counts";
    static final String REPARTITION = "counter-sums-repartition";
    static final String CHANGELOG = "counter-sums-changelog";
    static final int KEYS = 10;

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final AtomicLong restored = new AtomicLong();
    private volatile boolean isReading;
    private Background<?> reader;
    private KafkaStreams job;

    /** Writes the next order, and a value or a tombstone to the table. Returns when both are acknowledged. */
    void write(KafkaProducer<String, String> producer) throws Exception {
        int number = written.size();
        var order = producer.send(new ProducerRecord<>(ORDERS, key(number), "order-" + number));
        producer.send(row(number, System.currentTimeMillis())).get();
        order.get();
        written.add("order-" + number);
    }

    /** Every third is a tombstone. */
    static ProducerRecord<String, String> row(int number, long timestampMs) {
        return new ProducerRecord<>(TABLE, null, timestampMs, key(number), number % 3 == 0 ? null : "row-" + number);
    }

    /** Starts the group and the job. */
    void startReaders(String servers, Path state) {
        isReading = true;
        reader = new Background<>(() -> read(servers));
        restored.set(0);
        job = new KafkaStreams(counting(), jobSettings(servers, state));
        job.setGlobalStateRestoreListener(new StateRestoreListener() {
            @Override
            public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {}

            @Override
            public void onBatchRestored(TopicPartition partition, String store, long endOffset, long records) {
                restored.addAndGet(records);
            }

            @Override
            public void onRestoreEnd(TopicPartition partition, String store, long records) {}
        });
        job.start();
    }

    /** Both commit, and leave their groups. */
    void stopReaders() throws Exception {
        close();
        reader.result();
    }

    /** Fails unless the group has seen each order once, and the job has counted each once. */
    void awaitEachOrderOnce(String servers) {
        awaitOrders(servers, written.size());
        assertThat(seen).containsExactlyInAnyOrderElementsOf(written);
        assertThat(Clients.readCommitted(servers, COUNTS).stream()
                        .sorted(Comparator.comparing(ConsumerRecord::key))
                        .map(count -> count.key() + "=" + count.value()))
                .containsExactlyElementsOf(IntStream.range(0, written.size())
                        .boxed()
                        .sorted(Comparator.comparing(MovingApplications::key))
                        .map(number -> "of-" + key(number) + "=" + (number / KEYS + 1))
                        .toList());
    }

    /** Waits until the group and the job have each got at least this far. */
    void awaitOrders(String servers, int count) {
        eventually()
                .pollInterval(Duration.ofMillis(300))
                .failFast("the job has failed", () -> job.state() == KafkaStreams.State.ERROR)
                .until(() -> seen.size() >= count
                        && Clients.readCommitted(servers, COUNTS).size() >= count);
    }

    int writtenOrders() {
        return written.size();
    }

    /** The records that the job has read from its changelog since its last start. */
    long restoredRecords() {
        return restored.get();
    }

    @Override
    public void close() {
        isReading = false;
        if (job != null) {
            job.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                    .withTimeout(Duration.ofMinutes(1)));
        }
    }

    private boolean read(String servers) {
        try (var consumer = Clients.consumer(servers, Map.of("group.id", "readers", "enable.auto.commit", "false"))) {
            consumer.subscribe(List.of(ORDERS));
            while (isReading) {
                var records = consumer.poll(Duration.ofMillis(100));
                if (!records.isEmpty()) {
                    records.forEach(each -> seen.add(each.value()));
                    consumer.commitSync();
                }
            }
        }
        return true;
    }

    private static String key(int number) {
        return "key-" + number % KEYS;
    }

    private static Topology counting() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(ORDERS)
                .groupBy((key, value) -> "of-" + key)
                .count(Materialized.as("sums"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(COUNTS);
        return builder.build();
    }

    private static Properties jobSettings(String servers, Path state) {
        Properties settings = new Properties();
        settings.put("application.id", "counter");
        settings.put("bootstrap.servers", servers);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("statestore.cache.max.bytes", "0"); // every count is written
        settings.put("repartition.purge.interval.ms", "1000"); // its log start moves while it is copied
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("state.dir", state.toString());
        return settings;
    }
}
