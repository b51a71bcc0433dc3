package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The faults that leave a client in doubt. */
@HighwaterCluster(brokers = 3, topics = "orders")
class ResponseFaultsTest {
    private static final String ORDERS = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(ORDERS, 0);
    private static final ProducerRecord<String, String> BOOK = new ProducerRecord<>(ORDERS, "book");
    private static final Duration FOREVER = Duration.ofHours(1);

    private final HighwaterTestCluster cluster;

    ResponseFaultsTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void reset() {
        cluster.endFaults();
        cluster.reset();
    }

    @ParameterizedTest
    @CsvSource({"all, true, 1", "all, false, 2", "1, false, 2"})
    void aLostResponseMakesADuplicateWithoutIdempotence(String acks, boolean isIdempotent, int stored)
            throws Exception {
        Fault lost = cluster.requests("PRODUCE").first(1).loseResponse();

        try (var producer = TestClients.producer(cluster, Map.of("acks", acks, "enable.idempotence", isIdempotent))) {
            producer.send(BOOK).get();
        }

        assertThat(lost.hits()).isEqualTo(1);
        assertThat(cluster.awaitRecords(ORDERS, stored)).hasSize(stored);
    }

    @Test
    void aWriteThatHasFailedForItsProducerIsStored() {
        cluster.requests("PRODUCE").loseResponse();

        try (var producer = TestClients.producer(cluster, Map.of("retries", 0, "enable.idempotence", false))) {
            assertThatThrownBy(producer.send(BOOK)::get).hasCauseInstanceOf(NetworkException.class);
        }

        assertThat(cluster.records(ORDERS)).extracting(TestRecord::value).containsExactly("book");
    }

    @Test
    void aCommitThatHasFailedForItsConsumerIsStored() throws Exception {
        cluster.coordinatorOf("shop");
        Fault lost = cluster.requests("OFFSET_COMMIT").loseResponse();

        try (var consumer = consumer(Map.of("group.id", "shop", "enable.auto.commit", false))) {
            Await.until(
                    () -> {
                        assertThatThrownBy(() -> consumer.commitSync(
                                        Map.of(PARTITION, new OffsetAndMetadata(7)), Duration.ofMillis(300)))
                                .isInstanceOf(TimeoutException.class);
                        return lost.hits() > 0;
                    },
                    Await.TIMEOUT,
                    () -> "no commit has arrived");
            lost.close();

            Await.until(
                    () -> new OffsetAndMetadata(7)
                            .equals(consumer.committed(Set.of(PARTITION)).get(PARTITION)),
                    Await.TIMEOUT,
                    () -> "the offset is not committed");
        }
    }

    @Test
    void aConsumerFetchesAgainAfterALostResponse() {
        TestClients.write(cluster, ORDERS, "a", "b");
        Fault lost = cluster.requests("FETCH").fromClients().first(2).loseResponse();

        assertThat(TestClients.read(cluster, ORDERS, 2)).containsExactly("a", "b");
        assertThat(lost.hits()).isEqualTo(2);
    }

    @Test
    void aDelayedResponseComesAfterItsDelayOrWhenFaultsEnd() throws Exception {
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            cluster.requests("PRODUCE").first(1).delayResponse(Duration.ofMillis(200));
            long startNanos = System.nanoTime();
            producer.send(BOOK).get();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(200));

            cluster.requests("PRODUCE").first(1).delayResponse(FOREVER);
            Future<RecordMetadata> delayed = producer.send(BOOK);
            cluster.awaitRecords(ORDERS, 2);
            Future<RecordMetadata> behind = producer.send(BOOK);
            cluster.awaitRecords(ORDERS, 3);
            assertThat(List.of(delayed, behind)).noneMatch(Future::isDone);

            cluster.endFaults();

            assertThat(behind.get(10, TimeUnit.SECONDS).offset())
                    .isEqualTo(delayed.get().offset() + 1);
        }
    }

    @Test
    void theEndOfFaultsAlsoEndsTheDelayOfAResponseThatIsNotReady() throws Exception {
        int leader = cluster.leaderOf(ORDERS, 0).id();
        cluster.cut(leader % 3 + 1, leader);
        Fault delay = cluster.requests("PRODUCE").delayResponse(FOREVER);
        // The cut may separate a broker from the controller, and then it has no id for an idempotent producer.
        try (var producer = TestClients.producer(cluster, Map.of("enable.idempotence", false))) {
            Future<RecordMetadata> sent = producer.send(BOOK);
            Await.until(() -> delay.hits() > 0, Await.TIMEOUT, cluster::describeLastEvents);

            cluster.endFaults();

            assertThat(sent.get(10, TimeUnit.SECONDS).hasOffset()).isTrue();
        }
    }

    @Test
    void theKitsOwnReadsTakeNoFaultFromTheApplication() {
        TestClients.write(cluster, ORDERS, "a");
        Fault lost = cluster.requests("FETCH").fromClients().first(1).loseResponse();

        assertThat(cluster.awaitRecords(ORDERS, 1, Duration.ZERO)).hasSize(1);
        assertThat(lost.hits()).isZero();
    }

    @Test
    void clientsThatAreCutOffNeitherWriteNorReadWhileReplicationGoesOn(@TempDir Path directory) throws Exception {
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of());
                var consumer = consumer(Map.of("fetch.max.wait.ms", 20_000, "auto.offset.reset", "earliest"))) {
            producer.send(new ProducerRecord<>(ORDERS, "before")).get();
            consumer.assign(List.of(PARTITION));
            assertThat(consumer.poll(Await.TIMEOUT)).hasSize(1); // and has sent its next fetch
            TestBroker leader = cluster.leaderOf(ORDERS, 0);

            leader.cutClients();
            Future<RecordMetadata> cut = producer.send(BOOK);
            cluster.produce(ORDERS, Files.writeString(directory.resolve("lines"), "of the kit"));

            assertThat(consumer.poll(Duration.ofMillis(200))).isEmpty();
            assertThat(cut.isDone()).isFalse();
            assertThat(cluster.records(ORDERS)).extracting(TestRecord::value).containsExactly("before", "of the kit");

            leader.healClients();

            cut.get(10, TimeUnit.SECONDS);
            assertThat(consumer.poll(Await.TIMEOUT).iterator().next().value()).isEqualTo("of the kit");
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", cluster.bootstrapServers());
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
