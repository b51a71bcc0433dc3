package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Each fault has its effect on stock clients. */
@HighwaterCluster(brokers = 3, config = "offsets.topic.num.partitions=3")
@Tag("long")
@Tag("portable")
class FaultsTest {
    private final HighwaterTestCluster cluster;
    private final String topic;

    FaultsTest(HighwaterTestCluster cluster, TestInfo test) {
        this.cluster = cluster;
        this.topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    @Test
    void requestsFailAsOftenAsRequested() {
        cluster.createTopic(topic, List.of(List.of(2)), Map.of());
        Fault fault =
                cluster.broker(2).requests("PRODUCE").onTopic(topic).first(2).fail("NOT_LEADER_OR_FOLLOWER");

        TestClients.write(cluster, topic, "a");

        assertThat(fault.hits()).isEqualTo(2);
        assertThat(TestClients.read(cluster, topic, 1)).containsExactly("a");
    }

    @Test
    void onlyTheNthRequestFails() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());
        Fault fault =
                cluster.broker(1).requests("PRODUCE").onTopic(topic).nth(2).fail("INVALID_RECORD");

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            producer.send(new ProducerRecord<>(topic, "first")).get();
            Future<RecordMetadata> second = producer.send(new ProducerRecord<>(topic, "second"));
            assertThatThrownBy(second::get).hasMessageContaining("InvalidRecord");
            producer.send(new ProducerRecord<>(topic, "third")).get();
        }

        assertThat(fault.hits()).isEqualTo(1);
        assertThat(TestClients.read(cluster, topic, 2)).containsExactly("first", "third");
    }

    @Test
    void aRequestWhoseConnectionIsClosedIsSentAgain() {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());
        Fault fault =
                cluster.broker(1).requests("PRODUCE").onTopic(topic).first(1).disconnect();

        TestClients.write(cluster, topic, "a");

        assertThat(fault.hits()).isEqualTo(1);
        assertThat(TestClients.read(cluster, topic, 1)).containsExactly("a");
    }

    @Test
    void aDelayedRequestWaitsUntilItsDelayOrTheFaultEnds() throws Exception {
        cluster.createTopic(topic, List.of(List.of(3)), Map.of());
        RequestSelection next =
                cluster.broker(3).requests("PRODUCE").fromClients().first(1);
        Fault forAnHour = next.delay(Duration.ofHours(1));

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            Future<RecordMetadata> first = producer.send(new ProducerRecord<>(topic, "late"));
            await().until(() -> forAnHour.hits() == 1);
            Fault briefly = next.delay(Duration.ofMillis(300));
            TestClients.write(cluster, topic, "overtakes");

            assertThat(briefly.hits()).isEqualTo(1);
            assertThat(first).isNotDone();
            cluster.endFaults();
            assertThat(first.get().offset()).isEqualTo(1);
        }
    }

    @Test
    void aHeldRequestWaitsForItsRelease() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());
        HeldRequests produces =
                cluster.broker(1).requests("PRODUCE").onTopic(topic).hold();

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "a"));
            produces.await(1);

            assertThat(sent).isNotDone();
            assertThat(cluster.state(topic, 0).logEndOffset(1)).isZero();

            produces.release();
            assertThat(sent.get().offset()).isZero();
        }
    }

    @Test
    void laterRequestsOfAConnectionWaitBehindAHeldOne() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());
        HeldRequests first =
                cluster.broker(1).requests("PRODUCE").onTopic(topic).first(1).hold();

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of("batch.size", 1))) {
            List<Future<RecordMetadata>> sent = List.of(
                    producer.send(new ProducerRecord<>(topic, "a")),
                    producer.send(new ProducerRecord<>(topic, "b")),
                    producer.send(new ProducerRecord<>(topic, "c")));
            first.await(1);
            assertThat(cluster.state(topic, 0).logEndOffset(1)).isZero();

            first.close();
            assertThat(sent.get(2).get().offset()).isEqualTo(2);
        }
        assertThat(TestClients.read(cluster, topic, 3)).containsExactly("a", "b", "c");
    }

    @Test
    void filtersSelectRequests() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());
        cluster.createTopic(topic + "2", List.of(List.of(1)), Map.of());
        HeldRequests ofOtherTopic =
                cluster.broker(1).requests("PRODUCE").onTopic(topic + "2").hold();
        HeldRequests ofOtherClient =
                cluster.broker(1).requests("PRODUCE").fromClient("other").hold();
        HeldRequests ofABroker =
                cluster.broker(1).requests("PRODUCE").fromBroker(2).hold();

        TestClients.write(cluster, topic, "a");

        assertThat(ofOtherTopic.hits() + ofOtherClient.hits() + ofABroker.hits())
                .isZero();
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of("client.id", "other"))) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "b"));
            ofOtherClient.release();
            sent.get();
        }
    }

    @Test
    void aPausedBrokerAnswersAfterThePause() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1), List.of(2)), Map.of());
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, "", "before")).get();

            cluster.broker(1).pause();
            Future<RecordMetadata> toPaused = producer.send(new ProducerRecord<>(topic, 0, "", "meanwhile"));
            producer.send(new ProducerRecord<>(topic, 1, "", "elsewhere")).get();

            assertThat(toPaused).isNotDone();
            assertThat(cluster.state(topic, 0).logEndOffset(1)).isEqualTo(1);

            cluster.broker(1).resume();
            assertThat(toPaused.get().offset()).isEqualTo(1);
        }
    }

    @Test
    void aKilledBrokerLeavesItsDataWithoutACleanShutdownMarker() throws Exception {
        cluster.createTopic(topic, List.of(List.of(3)), Map.of());
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            producer.send(new ProducerRecord<>(topic, "before")).get();

            cluster.broker(3).kill();

            assertThat(cluster.broker(3).directory().resolve(".kafka_cleanshutdown"))
                    .doesNotExist();
            assertThat(cluster.broker(3).directory().resolve(topic + "-0")).isDirectory();
            Future<RecordMetadata> meanwhile = producer.send(new ProducerRecord<>(topic, "meanwhile"));
            cluster.broker(3).start();
            assertThat(meanwhile.get(60, TimeUnit.SECONDS).offset()).isEqualTo(1);
        }
    }

    @Test
    void aStoppedBrokerLeavesACleanShutdownMarker() {
        cluster.broker(2).stop();

        assertThat(cluster.broker(2).directory().resolve(".kafka_cleanshutdown"))
                .exists();
    }

    @Test
    void aPausedBrokerCanBeKilled() {
        cluster.broker(2).pause();

        cluster.broker(2).kill();
        cluster.broker(2).start();

        assertThat(cluster.broker(2).isPaused()).isFalse();
        cluster.awaitFenced(2, false);
    }

    /** The only replica was deleted. An empty one replaces it only if the topic allows unclean elections. */
    @Test
    void aWipedBrokerStartsWithoutData() {
        cluster.createTopic(topic, List.of(List.of(2)), Map.of("unclean.leader.election.enable", "true"));
        TestClients.write(cluster, topic, "a", "b");

        cluster.broker(2).kill();
        cluster.broker(2).wipe();
        assertThat(cluster.broker(2).directory()).doesNotExist();
        cluster.broker(2).start();

        cluster.await(topic, 0, PartitionCondition.logEndOffset(2, 0));
    }

    @Test
    void theErrorOfAnAwaitHasTheStateAndTheLastEvents() {
        cluster.createTopic(topic, List.of(List.of(1)), Map.of());

        assertThatThrownBy(() -> cluster.await(topic, 0, PartitionCondition.highWatermark(5), Duration.ofMillis(50)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("HW 5")
                .hasMessageContaining(topic + "-0: leader 1, leader epoch 0")
                .hasMessageContaining("broker 1 leads in epoch 0: log start 0, HW 0, LEO 0")
                .hasMessageContaining("broker 1  " + topic + "-0 leading");
    }
}
