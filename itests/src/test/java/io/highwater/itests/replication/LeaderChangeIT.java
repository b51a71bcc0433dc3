package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader gives up its partition on purpose, while a record of a producer without idempotence is not committed. */
@Tag("long")
class LeaderChangeIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static HighwaterTestCluster cluster;

    private final String topic = "orders-" + TOPICS.incrementAndGet();
    private TestBroker leader;
    private int successor;
    private int third;

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("replica.lag.time.max.ms", "3600000")
                .config("auto.leader.rebalance.enable", "false")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopic() {
        third = cluster.controller().id();
        leader = cluster.broker(third % 3 + 1);
        successor = leader.id() % 3 + 1;
        cluster.createTopic(topic, List.of(List.of(leader.id(), successor, third)), Map.of("min.insync.replicas", "2"));
        Clients.write(cluster.bootstrapServers(), List.of(new ProducerRecord<>(topic, "before")), Map.of());
    }

    @AfterEach
    void mend() {
        cluster.endFaults();
        cluster.startAll();
        cluster.await(topic, 0, fullyReplicated());
    }

    @ParameterizedTest
    @CsvSource({
        "election, true",
        "election, false",
        "reassignment, true",
        "reassignment, false",
        "stop, true",
        "stop, false"
    })
    void theRecordIsStoredOnce(String change, boolean successorHasIt) throws Exception {
        HeldRequests fetches = holdFetchesOf(successorHasIt ? third : successor);
        try (KafkaProducer<String, String> producer = producer("all")) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "waiting"));
            await().until(() -> cluster.state(topic, 0).logEndOffset(successorHasIt ? successor : third) == 2);

            CompletableFuture<Void> changed = OwnThread.run(() -> change(change));
            cluster.await(topic, 0, leader(successor));
            fetches.close();
            changed.get();

            assertThat(sent.get().offset()).isEqualTo(1);
        }
        assertThat(Clients.readValues(cluster.broker(successor).address(), topic))
                .containsExactly("before", "waiting");
    }

    @Test
    void aBrokerThatStopsFirstLetsItsFollowersFetchWhatItHasAcknowledged() throws Exception {
        HeldRequests fetches = holdFetchesOf(successor);
        try (KafkaProducer<String, String> producer = producer("1")) {
            producer.send(new ProducerRecord<>(topic, "acknowledged")).get();

            CompletableFuture<Void> stopped = OwnThread.run(leader::stop);
            await().until(() -> isInStepOfStop("awaitFollowers"));
            assertThat(cluster.state(topic, 0).leaderEpoch()).isZero();
            Future<RecordMetadata> later = producer.send(new ProducerRecord<>(topic, "later"));
            fetches.close();
            stopped.get();
            later.get();
        }
        await().untilAsserted(() -> assertThat(
                        Clients.readValues(cluster.broker(successor).address(), topic))
                .containsExactly("before", "acknowledged", "later"));
    }

    /** The successor would be alone in the ISR, and could not commit the record. */
    @Test
    void aBrokerThatStopsFirstCommitsTheWritesThatAreWaiting() throws Exception {
        String pair = topic + "-pair";
        cluster.createTopic(pair, List.of(List.of(leader.id(), successor)), Map.of("min.insync.replicas", "2"));
        HeldRequests fetches = holdFetchesOf(successor);
        try (KafkaProducer<String, String> producer = producer("all")) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(pair, "waiting"));
            await().until(() -> cluster.state(pair, 0).logEndOffset(leader.id()) == 1);

            CompletableFuture<Void> stopped = OwnThread.run(leader::stop);
            await().until(() -> isInStepOfStop("awaitAnswers"));
            fetches.close();
            stopped.get();

            assertThat(sent.get().offset()).isZero();
        }
    }

    private static boolean isInStepOfStop(String method) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals(method));
    }

    private void change(String change) {
        switch (change) {
            case "election" -> cluster.moveLeader(topic, 0, successor);
            case "stop" -> leader.stop();
            default ->
                Clients.admin(cluster)
                        .alterPartitionReassignments(Map.of(
                                new TopicPartition(topic, 0),
                                Optional.of(new NewPartitionReassignment(List.of(successor, third)))));
        }
    }

    private HeldRequests holdFetchesOf(int follower) {
        HeldRequests fetches = leader.requests("FETCH").fromBroker(follower).hold();
        fetches.await(1);
        return fetches;
    }

    private static KafkaProducer<String, String> producer(String acks) {
        return Clients.producer(cluster.bootstrapServers(), Map.of("acks", acks, "enable.idempotence", "false"));
    }
}
