package io.highwater.itests.console;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.highWatermark;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Step mode through the HTTP API: a batch is committed step by step. */
@HighwaterCluster(
        brokers = 3,
        config = {"highwater.http.port=0", "highwater.step.enabled=true"})
@Tag("long")
@Tag("portable")
class StepModeIT {
    private static final String TOPIC = "steps";

    private final HighwaterTestCluster cluster;
    private final TestBroker asked;

    StepModeIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.asked = cluster.broker(2);
    }

    @AfterEach
    void end() {
        step("end");
    }

    @Test
    void aBatchIsCommittedStepByStep() throws Exception {
        cluster.createTopic(TOPIC, List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
        Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 0, 10, Map.of());
        cluster.await(TOPIC, 0, fullyReplicated());
        step("hold?broker=1&follower=2");
        step("hold?broker=1&follower=3");

        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("acks", "all", "linger.ms", "200"))) {
            awaitHeld(2);
            awaitHeld(3);
            assertOffsets(10, 10, 10, 10); // T0

            Future<RecordMetadata> first = producer.send(new ProducerRecord<>(TOPIC, "k"));
            Future<RecordMetadata> last = producer.send(new ProducerRecord<>(TOPIC, "l"));
            cluster.await(TOPIC, 0, logEndOffset(1, 12));
            assertOffsets(12, 10, 10, 10); // T1: the leader has the batch

            release(2);
            cluster.await(TOPIC, 0, logEndOffset(2, 12));
            assertThat(awaitHeld(2)).as("offset of the next fetch").isEqualTo(12);
            assertOffsets(12, 12, 10, 10); // T2: one follower has it

            release(3);
            cluster.await(TOPIC, 0, logEndOffset(3, 12));
            awaitHeld(3);
            assertOffsets(12, 12, 12, 10); // T3: all have it, but the leader does not know that
            assertThat(last).isNotDone();

            release(2);
            awaitHeld(2);
            assertOffsets(12, 12, 12, 10); // T4: the leader knows about one follower

            release(3);
            cluster.await(TOPIC, 0, highWatermark(12)); // T5: the leader knows about both
            assertThat(first.get().offset()).isEqualTo(10);
            assertThat(last.get().offset()).isEqualTo(11);
            assertThat(replica(2).getLong("highWatermark")).isEqualTo(10);

            step("end");
            cluster.await(TOPIC, 0, highWatermark(2, 12));
            assertThat(Http.json(asked, "/api/step").getJsonArray("holding")).isEmpty();
        }
    }

    @Test
    void whyNamesStepModeFirstWhileFetchesAreHeld() {
        step("hold?broker=1&follower=3");

        JsonObject why =
                Http.awaitJson(asked, "/api/why", answer -> answer.encode().contains("STEP_MODE"));

        assertThat(Http.objects(why, "findings").get(0).getString("text"))
                .startsWith("Step mode holds the fetches of broker 3 from broker 1,");
        step("end");
        Http.awaitJson(asked, "/api/why", answer -> !answer.encode().contains("STEP_MODE"));
    }

    @Test
    void requestsFromOtherSitesAreRefused() {
        var request = java.net.http.HttpRequest.newBuilder(Http.uri(asked, "/api/step/hold?broker=1&follower=2"))
                .header("Origin", "http://elsewhere.example")
                .POST(java.net.http.HttpRequest.BodyPublishers.noBody())
                .build();

        assertThat(Http.send(request).statusCode()).isEqualTo(403);
        assertThat(Http.json(asked, "/api/step").getJsonArray("holding")).isEmpty();
    }

    private void release(int follower) {
        step("release?broker=1&follower=" + follower);
    }

    private void step(String command) {
        assertThat(Http.post(asked, "/api/step/" + command)).as(command).returns(200, answer -> answer.statusCode());
    }

    /**
     * Waits until a fetch of the follower is held. Returns its offset for the topic, or -1 if the topic is not in the
     * request.
     */
    private long awaitHeld(int follower) {
        JsonObject step = Http.awaitJson(
                asked,
                "/api/step",
                answer -> answer.getJsonArray("held").stream()
                        .anyMatch(held -> ((JsonObject) held).getInteger("follower") == follower));
        return Http.objects(step, "held").stream()
                .filter(held -> held.getInteger("follower") == follower)
                .flatMap(held -> Http.objects(held, "partitions").stream())
                .filter(from -> from.getString("topic").equals(TOPIC))
                .mapToLong(from -> from.getLong("fetchOffset"))
                .findFirst()
                .orElse(-1);
    }

    private JsonObject replica(int broker) {
        JsonObject partition = Http.awaitJson(
                asked,
                "/api/partitions/" + TOPIC + "/0",
                answer -> replica(answer, broker).getBoolean("known"));
        return replica(partition, broker);
    }

    private static JsonObject replica(JsonObject partition, int broker) {
        return Http.objects(partition, "replicas").stream()
                .filter(replica -> replica.getInteger("broker") == broker)
                .findFirst()
                .orElseThrow();
    }

    private void assertOffsets(long first, long second, long third, long highWatermark) {
        JsonObject partition = Http.awaitJson(
                asked,
                "/api/partitions/" + TOPIC + "/0",
                answer -> Http.objects(answer, "replicas").stream().allMatch(replica -> replica.getBoolean("known")));
        assertThat(Http.objects(partition, "replicas"))
                .as("%s", partition)
                .extracting(replica -> replica.getLong("logEnd"))
                .containsExactly(first, second, third);
        assertThat(partition.getLong("highWatermark")).isEqualTo(highWatermark);
    }
}
