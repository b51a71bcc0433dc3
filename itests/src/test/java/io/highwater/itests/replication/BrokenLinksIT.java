package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links between brokers fail while all processes run. No follower lags long enough for Kafka's rule to help. */
@Tag("long")
class BrokenLinksIT {
    private static final String TOPIC = "orders";
    private static final short FETCH_BY_NAME = 11;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private HighwaterTestCluster cluster;
    private int controller;
    private int first;
    private int other;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aSilentFollowerLeavesTheIsrAndReturns() {
        start(true);

        cluster.broker(first).requests("FETCH").fromBroker(other).hold();
        write(first, "b");

        cluster.await(TOPIC, 0, leader(first).and(inSyncReplicas(first, controller)));
        awaitWhy("Broker " + other + " cannot fetch from broker " + first);
        cluster.endFaults();
        cluster.await(TOPIC, 0, fullyReplicated());
    }

    /** A topic with one replica keeps the broker from leaving as a whole. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatNoFollowerReachesHandsOver(boolean isNeeded) {
        start(true);
        if (isNeeded) {
            cluster.createTopic("scratch", List.of(List.of(first)), Map.of());
        }

        for (int follower : List.of(other, controller)) {
            cluster.broker(first).requests("FETCH").fromBroker(follower).hold();
        }
        write(other, "b");

        assertThat(cluster.leaderOf(TOPIC, 0).id()).isNotEqualTo(first);
        if (isNeeded) {
            assertThat(cluster.state("scratch", 0).leaderEpoch()).isZero();
        }
        cluster.await(TOPIC, 0, fullyReplicated());
        assertThat(Clients.readValues(cluster.broker(other).address(), TOPIC)).containsExactly("a", "b");
    }

    /** The second write comes while the leader misses its followers, and is answered although nothing is committed. */
    @Test
    void aLeaderThatNoFollowerReachesKeepsWhatItHasAcknowledged() {
        start(true);
        cluster.createTopic("clicks", List.of(List.of(first, other, controller)), Map.of());
        Map<String, String> acksOne = Map.of("acks", "1", "enable.idempotence", "false");
        String address = cluster.broker(first).address();
        for (int follower : List.of(other, controller)) {
            cluster.broker(first).requests("FETCH").fromBroker(follower).hold();
        }

        Clients.write(address, List.of(new ProducerRecord<>("clicks", "x")), acksOne);
        write(other, "b");
        Clients.write(address, List.of(new ProducerRecord<>("clicks", "y")), acksOne);

        assertThat(cluster.leaderOf(TOPIC, 0).id()).isNotEqualTo(first);
        assertThat(cluster.state("clicks", 0).leaderEpoch()).isZero();
        cluster.endFaults();
        cluster.await("clicks", 0, fullyReplicated());
        await().untilAsserted(
                        () -> assertThat(Clients.readValues(address, "clicks")).containsExactly("x", "y"));
    }

    @Test
    void aBrokerThatIsCutOffSendsClientsAwayAndIsNotReady() throws Exception {
        start(true);

        isolate(first);

        await().until(() -> readiness(cluster.broker(first)).statusCode() == 503);
        assertThat(readiness(cluster.broker(first)).body()).contains("lost the controller and all its followers");
        assertThat(catchThrowable(() -> fetchError(first, 0))).isNotNull();
        awaitWhy("Broker " + first + " is cut off");
        cluster.heal();
        cluster.await(TOPIC, 0, fullyReplicated());
        await().until(() -> readiness(cluster.broker(first)).statusCode() == 200);
        assertThat(fetchError(first, 0)).isEqualTo(Errors.NONE);
    }

    /** No session ends, so Kafka would elect nobody. */
    @ParameterizedTest
    @ValueSource(strings = {"1", "all"})
    void aWriteWithoutIdempotenceOutlastsTheIsolationOfItsLeader(String acks) throws Exception {
        start(true, "3600000");
        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("acks", acks, "enable.idempotence", "false"))) {
            for (int follower : List.of(other, controller)) {
                if (acks.equals("1")) { // its acknowledgement then shows that the controller knows of such writes
                    cluster.broker(first)
                            .requests("FETCH")
                            .fromBroker(follower)
                            .hold()
                            .await(1);
                }
            }
            producer.send(new ProducerRecord<>(TOPIC, "b")).get();
            isolate(first);
            Future<RecordMetadata> during = producer.send(new ProducerRecord<>(TOPIC, "c"));
            awaitWhy(acks.equals("1") ? "cannot fetch from broker " + first : "Broker " + first + " is cut off");

            cluster.heal();
            cluster.endFaults();
            during.get();
        }
        cluster.await(TOPIC, 0, fullyReplicated());
        await().untilAsserted(() -> assertThat(
                        Clients.readValues(cluster.broker(other).address(), TOPIC))
                .containsExactly("a", "b", "c"));
    }

    @Test
    void aBrokerThatIsCutOffServesWhatOnlyItHas() {
        start(true);
        cluster.createTopic("scratch", List.of(List.of(first)), Map.of());

        isolate(first);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> readiness(cluster.broker(first)).statusCode() == 503);

        assertThat(fetchError(first, "scratch", 0)).isEqualTo(Errors.NONE);
        assertThat(fetchError(first, 0)).isEqualTo(Errors.NONE);
        assertThat(fetchError(first, 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        write(first, "b"); // its producer finds the new leader
        assertThat(Clients.readValues(cluster.broker(other).address(), TOPIC)).containsExactly("a", "b");
    }

    /** An application that stores its offsets itself names no leader epoch. */
    @Test
    void aDeposedLeaderDoesNotCallItsSuccessorsOffsetsOutOfRange() {
        start(false);
        assertThat(fetchError(first, 3)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);

        isolate(first);
        cluster.await(TOPIC, 0, leader(other));
        write(other, "b", "c", "d");

        assertThat(fetchError(first, 3)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    private void start(boolean watchesLinks) {
        start(watchesLinks, "9000");
    }

    private void start(boolean watchesLinks, String sessionMs) {
        cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.link.watch.enable", String.valueOf(watchesLinks))
                .config("broker.session.timeout.ms", sessionMs)
                .config("replica.lag.time.max.ms", "3600000")
                .config("controller.quorum.fetch.timeout.ms", "3000")
                .config("highwater.http.port", "0")
                .start();
        controller = cluster.controller().id();
        first = controller % 3 + 1;
        other = first % 3 + 1;
        cluster.createTopic(TOPIC, List.of(List.of(first, other, controller)), Map.of("min.insync.replicas", "2"));
        write(first, "a");
    }

    private void isolate(int id) {
        for (int peer : List.of(other, controller)) {
            cluster.cut(id, peer);
            cluster.cut(peer, id);
        }
    }

    private void write(int through, String... values) {
        Clients.write(
                cluster.broker(through).address(),
                Stream.of(values)
                        .map(value -> new ProducerRecord<String, String>(TOPIC, value))
                        .toList(),
                Map.of());
    }

    private void awaitWhy(String sentence) {
        String url = "http://127.0.0.1:" + cluster.broker(controller).httpPort();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(CommandRun.of("why", "--url", url).out()).contains(sentence));
    }

    private Errors fetchError(int brokerId, long offset) {
        return fetchError(brokerId, TOPIC, offset);
    }

    private Errors fetchError(int brokerId, String topic, long offset) {
        var wanted = new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, 0, 1_000, Optional.empty());
        FetchRequest request = FetchRequest.Builder.forConsumer(
                        FETCH_BY_NAME, 0, 1, Map.of(new TopicPartition(topic, 0), wanted))
                .build(FETCH_BY_NAME);
        FetchResponse response = RawRequests.ask(cluster.broker(brokerId), request, FetchResponse.class);
        return Errors.forCode(
                response.data().responses().get(0).partitions().get(0).errorCode());
    }

    private static HttpResponse<String> readiness(TestBroker broker) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + broker.httpPort() + "/readyz");
        return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
