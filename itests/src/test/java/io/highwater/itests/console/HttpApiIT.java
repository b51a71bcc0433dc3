package io.highwater.itests.console;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The HTTP API: every broker has the state of the whole cluster. */
@HighwaterCluster(
        brokers = 3,
        config = {"highwater.http.port=0", "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3"})
@Tag("long")
class HttpApiIT {
    private HighwaterTestCluster cluster;
    private String topic;
    private String path;

    /** Some tests have a cluster of their own. */
    @BeforeEach
    void use(HighwaterTestCluster cluster, TestInfo test) {
        this.cluster = cluster;
        this.topic = test.getTestMethod().orElseThrow().getName();
        this.path = "/api/partitions/" + topic + "/0";
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    @Test
    @Tag("portable")
    void aRestartedBrokerIsReadyBeforeItIsInSync() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        TestBroker restarted = cluster.broker(2);
        restarted.stop();
        write("a");
        var fetches =
                cluster.broker(1).requests("FETCH").fromBroker(2).onTopic(topic).hold();

        restarted.start();

        assertThat(Http.get(restarted, "/readyz").statusCode()).isEqualTo(200);
        assertThat(Http.get(restarted, "/readyz/in-sync").statusCode()).isEqualTo(503);
        assertThat(Http.get(restarted, "/readyz/in-sync").body()).endsWith("out of sync\n");
        fetches.close();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Http.get(restarted, "/readyz/in-sync").statusCode() == 200);
    }

    @Test
    @Tag("portable")
    void everyBrokerReturnsTheStateOfAllReplicasOfAPartition() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
        write("a", "b");

        for (TestBroker asked : cluster.brokers()) {
            JsonObject partition = Http.awaitJson(
                    asked,
                    path,
                    answer -> Http.objects(answer, "replicas").stream()
                            .allMatch(replica -> replica.getLong("highWatermark") == 2));

            assertThat(partition.getInteger("leader")).isEqualTo(1);
            assertThat(partition.getLong("highWatermark")).isEqualTo(2);
            assertThat(partition.getInteger("minInsyncReplicas")).isEqualTo(2);
            assertThat(Http.objects(partition, "replicas"))
                    .extracting(replica -> replica.getInteger("broker"), replica -> replica.getBoolean("known"))
                    .containsExactly(tuple(1, true), tuple(2, true), tuple(3, true));
        }
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {
                "highwater.http.port=0",
                // A paused broker is fenced after four of these. So long a write waits for it, and can be seen waiting.
                "broker.heartbeat.interval.ms=2500",
                // A new cluster may not fence it early. Its session must end before the producer sends the write again.
                "broker.session.timeout.ms=12000"
            })
    void aPausedFollowerDelaysAWriteAndLeavesTheIsrWithAReason() throws Exception {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        write("a");
        cluster.await(topic, 0, fullyReplicated());

        // An idempotent producer could ask the paused broker for its id, and wait.
        try (KafkaProducer<String, String> producer = Clients.producer(
                        cluster.bootstrapServers(), Map.of("acks", "all", "enable.idempotence", "false"));
                LiveEvents live = new LiveEvents(cluster.broker(2), "partitions=" + topic + "-0&events=1&hz=10")) {
            producer.partitionsFor(topic);
            cluster.broker(3).pause();
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "b"));

            JsonObject waiting = live.await(
                    "partitions",
                    data -> !only(data).getJsonArray("waitingProduces").isEmpty()
                            && replica(only(data), 3).getLong("lagRecords") == 1);
            assertThat(only(waiting).getLong("highWatermark")).isEqualTo(1);
            assertThat(only(waiting).getLong("logEnd")).isEqualTo(2);
            JsonObject write = Http.objects(only(waiting), "waitingProduces").get(0);
            assertThat(write.getLong("offset")).isEqualTo(1);
            assertThat(write.getJsonArray("waitsFor")).containsExactly(3);

            sent.get();
            // The leader knows of the new ISR first; the asked broker learns the reason with the metadata.
            live.await(
                    "partitions",
                    data -> isOut(only(data), 3)
                            && only(data).getLong("highWatermark") == 2
                            && replica(only(data), 3).getString("reason").contains("3"));

            cluster.broker(3).resume();
            live.await(
                    "partitions",
                    data -> !isOut(only(data), 3) && replica(only(data), 3).getLong("lagRecords") == 0);
        }
        // The leader knows of the new ISR before the metadata say so.
        JsonObject changes = Http.awaitJson(
                cluster.broker(2),
                "/api/isr-changes?partition=" + topic + "-0",
                answer -> Http.objects(answer, "changes").stream()
                        .anyMatch(change -> change.getValue("outSinceWallMs") == null));
        JsonObject change = Http.objects(changes, "changes").get(0);
        assertThat(change.getInteger("broker")).isEqualTo(3);
        assertThat(change.getInteger("timesRemoved")).isEqualTo(1);
        assertThat(change.getLong("totalMsOut")).isPositive();
    }

    @Test
    @Tag("portable")
    void theDeathOfABrokerIsReportedWithItsCause() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        write("a");
        cluster.await(topic, 0, fullyReplicated());

        cluster.broker(3).kill();
        cluster.await(topic, 0, inSyncReplicas(1, 2));

        // The leader may know of the new ISR first; the asked broker learns the reason with the metadata.
        JsonObject partition = Http.awaitJson(
                cluster.broker(2),
                path,
                answer -> isOut(answer, 3)
                        && replica(answer, 3).getString("reason").contains("broker 3"));
        assertThat(replica(partition, 3).getString("reason")).doesNotContain("caught up and");
        assertThat(replica(partition, 3).getBoolean("known")).isFalse();
        JsonObject events = Http.awaitJson(
                cluster.broker(2),
                "/api/events?kind=ISR_UPDATED&partition=" + topic + "-0",
                answer -> !answer.getJsonArray("events").isEmpty());
        assertThat(Http.objects(events, "events").get(0).getJsonArray("removed"))
                .containsExactly(3);
        JsonObject brokers =
                Http.awaitJson(cluster.broker(1), "/api/cluster", answer -> !"RUNNING".equals(state(answer, 3)));
        assertThat(state(brokers, 1)).isEqualTo("RUNNING");
    }

    @Test
    @Tag("portable")
    void eventsContinueAfterTheLastOne() {
        cluster.createTopic(topic, 1, 3);
        cluster.awaitSameMetadata();
        JsonObject first = Http.awaitJson(
                cluster.broker(1),
                "/api/events?partition=" + topic + "-0",
                answer -> answer.getJsonArray("events").size() == 3);

        JsonObject nothing =
                Http.json(cluster.broker(2), "/api/events?partition=" + topic + "-0&since=" + first.getString("next"));
        JsonObject one = Http.awaitJson(
                cluster.broker(2),
                "/api/events?partition=" + topic + "-0&since=1&limit=1",
                answer -> answer.getBoolean("more"));
        JsonObject rest = Http.awaitJson(
                cluster.broker(3),
                "/api/events?partition=" + topic + "-0&since=" + one.getString("next"),
                answer -> answer.getJsonArray("events").size() >= 2);

        assertThat(nothing.getJsonArray("events")).isEmpty();
        assertThat(one.getJsonArray("events")).hasSize(1);
        assertThat(rest.getJsonArray("events")).hasSize(2);
    }

    @Test
    @Tag("portable")
    void aNewStreamContinuesAfterTheLastEventOfTheOldOne() {
        cluster.createTopic(topic, 1, 3);
        JsonObject last;
        try (LiveEvents lost = new LiveEvents(cluster.broker(1), "events=1")) {
            last = lost.await("events", data -> hasEventOf(data, topic));
        }
        cluster.createTopic(topic + "-later", 1, 3);

        try (LiveEvents back = new LiveEvents(cluster.broker(2), "events=1&since=" + last.getString("next"))) {
            JsonObject missed = back.await("events", data -> hasEventOf(data, topic + "-later"));

            assertThat(Http.objects(missed, "events")).doesNotContainAnyElementsOf(Http.objects(last, "events"));
        }
        assertSaid(400, "since=x is not a number from 0 to 9223372036854775807", "/api/live?events=1&since=x");
    }

    private static boolean hasEventOf(JsonObject data, String topic) {
        return Http.objects(data, "events").stream().anyMatch(event -> topic.equals(event.getString("topic")));
    }

    @Test
    @Tag("portable")
    void theLagOfAGroupIsHighWatermarkMinusCommittedOffset() {
        cluster.createTopic(topic, 1, 3);
        write("a", "b", "c");
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", topic);
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)), Duration.ofSeconds(30));
        }

        JsonObject groups = Http.awaitJson(
                cluster.broker(1),
                "/api/groups",
                answer -> Http.objects(answer, "groups").stream()
                        .anyMatch(group -> group.getString("id").equals(topic) && group.getLong("lag") == 2));

        JsonObject group = Http.objects(groups, "groups").stream()
                .filter(each -> each.getString("id").equals(topic))
                .findFirst()
                .orElseThrow();
        assertThat(Http.objects(group, "partitions"))
                .extracting(each -> each.getLong("committed"), each -> each.getLong("highWatermark"))
                .containsExactly(tuple(1L, 3L));
    }

    @Test
    @Tag("portable")
    void openTransactionsAreListedWithWhatTheyHoldBack() {
        cluster.createTopic(topic, List.of(List.of(2, 3, 1)), Map.of());
        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(new ProducerRecord<>(topic, "a"));
            producer.flush();

            JsonObject transaction = Http.objects(
                            Http.awaitJson(
                                    cluster.broker(1),
                                    "/api/transactions",
                                    answer ->
                                            !answer.getJsonArray("transactions").isEmpty()),
                            "transactions")
                    .get(0);
            JsonObject partition =
                    Http.awaitJson(cluster.broker(1), path, answer -> answer.getValue("openTransaction") != null);

            assertThat(transaction.getString("transactionalId")).isEqualTo(topic);
            assertThat(transaction.getString("state")).isEqualTo("Ongoing");
            assertThat(transaction.getLong("timeoutMs")).isEqualTo(60_000);
            assertThat(transaction.getLong("ageMs")).isBetween(0L, 60_000L);
            assertThat(transaction.getJsonArray("partitions")).containsExactly(topic + "-0");
            assertThat(partition.getLong("lastStableOffset")).isZero();
            assertThat(partition.getJsonObject("openTransaction").getLong("producerId"))
                    .isEqualTo(transaction.getLong("producerId"));

            producer.commitTransaction();
        }
        JsonObject after = Http.awaitJson(
                cluster.broker(1),
                "/api/partitions/" + topic + "/0",
                answer -> answer.getLong("lastStableOffset") == 2);
        assertThat(after.getValue("openTransaction")).isNull();
        Http.awaitJson(
                cluster.broker(3),
                "/api/transactions",
                answer -> answer.getJsonArray("transactions").isEmpty());
    }

    @Test
    @Tag("portable")
    void lintFindsSettingsThatCanLoseRecords() throws Exception {
        cluster.createTopic(topic, List.of(List.of(2)), Map.of());
        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("acks", "1"))) {
            producer.send(new ProducerRecord<>(topic, "a")).get();
        }

        JsonObject lint = Http.awaitJson(
                cluster.broker(1), "/api/lint", answer -> rules(answer).contains("acks-leader"));

        assertThat(rules(lint)).containsExactly("one-copy", "acks-leader");
    }

    @Test
    void lintSaysThatARestartedBrokerHasForgottenTheAcks() {
        cluster.createTopic(topic, List.of(List.of(2)), Map.of());
        write("a");
        cluster.broker(2).stop();
        cluster.broker(2).start();

        JsonObject lint = Http.awaitJson(
                cluster.broker(1), "/api/lint", answer -> answer.encode().contains("Broker 2 has started"));

        assertThat(lint.getJsonObject("coverage").getBoolean("complete")).isFalse();
    }

    private List<String> rules(JsonObject lint) {
        return Http.objects(lint, "findings").stream()
                .filter(finding -> topic.equals(finding.getString("topic")))
                .map(finding -> finding.getString("rule"))
                .toList();
    }

    @Test
    @Tag("portable")
    void errorsAreASentence() {
        cluster.createTopic(topic, 1, 1);
        cluster.awaitSameMetadata();

        assertSaid(404, "there is no topic nothing", "/api/partitions/nothing/0");
        assertSaid(404, "topic " + topic + " has no partition 7", "/api/partitions/" + topic + "/7");
        assertSaid(404, "there is no broker 9", "/api/events?broker=9");
        assertSaid(400, "x names no partition; one is TOPIC-NUMBER", "/api/live?partitions=x");
        assertSaid(400, "limit=0 is not a number from 1 to 2000", "/api/events?limit=0");
        assertThat(Http.post(cluster.broker(1), "/api/cluster").statusCode()).isEqualTo(405);
        assertThat(Http.send(HttpRequest.newBuilder(Http.uri(cluster.broker(1), "/api/topics/" + topic))
                                .DELETE()
                                .build())
                        .statusCode())
                .isEqualTo(405);
        assertThat(Http.post(cluster.broker(1), "/api/step/hold?broker=1&follower=2")
                        .body())
                .contains("step mode is off");
    }

    @Test
    @Tag("portable")
    void requestsWithoutTheirBodyDoNotBlockOthers() {
        TestBroker broker = cluster.broker(1);
        HttpRequest question = HttpRequest.newBuilder(Http.uri(broker, "/api/local"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        List<Socket> announced = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                announced.add(announce(broker));
            }

            assertThat(Http.send(question).statusCode()).isEqualTo(200);
        } finally {
            announced.forEach(HttpApiIT::close);
        }
    }

    /** Sends only the header of a request with a body of 4 MiB. */
    private static Socket announce(TestBroker broker) {
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort());
            socket.getOutputStream()
                    .write("POST /api/local HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4194304\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("portable")
    void aSeventeenthStreamIsRefused() {
        List<LiveEvents> open = new ArrayList<>();
        try {
            for (int i = 0; i < 16; i++) {
                open.add(new LiveEvents(cluster.broker(1), "cluster=1"));
            }
            try (LiveEvents oneMore = new LiveEvents(cluster.broker(1), "cluster=1")) {
                assertThat(oneMore.status()).isEqualTo(503);
            }
            open.get(15).await("cluster", data -> Http.objects(data, "brokers").size() == 3);
        } finally {
            open.forEach(LiveEvents::close);
        }
    }

    private void assertSaid(int status, String sentence, String of) {
        assertThat(Http.get(cluster.broker(1), of))
                .returns(status, answer -> answer.statusCode())
                .returns("{\"error\":\"" + sentence + "\"}", answer -> answer.body());
    }

    private static JsonObject only(JsonObject data) {
        return Http.objects(data, "partitions").get(0);
    }

    private static JsonObject replica(JsonObject partition, int broker) {
        return Http.objects(partition, "replicas").stream()
                .filter(replica -> replica.getInteger("broker") == broker)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isOut(JsonObject partition, int broker) {
        JsonArray isr = partition.getJsonArray("isr");
        return !isr.contains(broker);
    }

    private static String state(JsonObject answer, int broker) {
        return Http.objects(answer, "brokers").stream()
                .filter(each -> each.getInteger("id") == broker)
                .findFirst()
                .orElseThrow()
                .getString("state");
    }

    /** Returns when all are acknowledged. */
    private void write(String... values) {
        Clients.write(
                cluster.bootstrapServers(),
                Stream.of(values)
                        .map(value -> new ProducerRecord<String, String>(topic, value))
                        .toList(),
                Map.of());
    }
}
