package io.highwater.itests.console;

import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lags and groups that are hard to see are seen all the same. */
@NullUnmarked
@Tag("long")
@Tag("gate")
class NothingUnseenIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void aLagAndItsAgeComeFromALeaderWithoutHttp() throws Exception {
        try (var cluster = HighwaterTestCluster.builder()
                        .brokers(2)
                        .config(1, "highwater.http.port", "0")
                        .config(2, "highwater.http.port", "-1")
                        .config("offsets.topic.num.partitions", "1")
                        .start();
                var producer = Clients.producer(cluster.bootstrapServers(), Map.of("linger.ms", "0"))) {
            cluster.createTopic("orders", List.of(List.of(2), List.of(2)), Map.of());
            long hourAgoMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
            for (int each = 0; each < 8; each++) {
                // The batches are larger than the first fetch for their timestamps.
                producer.send(new ProducerRecord<>("orders", each % 2, hourAgoMs, null, "x".repeat(50_000)))
                        .get();
            }
            Clients.admin(cluster)
                    .alterConsumerGroupOffsets(
                            "billing",
                            Map.of(
                                    ORDERS,
                                    new OffsetAndMetadata(1),
                                    new TopicPartition("orders", 1),
                                    new OffsetAndMetadata(2)))
                    .all()
                    .get();
            cluster.moveCoordinator("billing", 1);

            eventually()
                    .untilAsserted(() -> assertThat(
                                    Http.get(cluster.broker(1), "/metrics").body())
                            .contains(
                                    "highwater_consumergroup_total_lag_records{consumergroup=\"billing\"} 5",
                                    "highwater_consumergroup_unknown_lags 0")
                            .containsPattern("lag_seconds\\{.*partition=\"0\"} 3[67]\\d\\d")
                            .containsPattern("lag_seconds\\{.*partition=\"1\"} 3[67]\\d\\d"));
            assertThat(Http.get(cluster.broker(1), "/api/groups").body()).contains("\"lag\":5");
            assertThat(Http.json(cluster.broker(1), "/api/why").getString("severity"))
                    .isEqualTo("unknown");
        }
    }

    @Test
    void aGroupInTroubleIsFoundBehindManyOthers() throws Exception {
        try (var cluster = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .topic("orders", 1)
                .start()) {
            Admin admin = Clients.admin(cluster);
            for (var commit : IntStream.range(0, 700)
                    .mapToObj(each ->
                            admin.alterConsumerGroupOffsets("idle-" + each, Map.of(ORDERS, new OffsetAndMetadata(0))))
                    .toList()) {
                commit.all().get();
            }
            JsonObject well = Http.awaitJson(
                    cluster.broker(1),
                    "/api/why",
                    why -> why.getString("severity").equals("ok")
                            && why.getString("summary").contains("700"));
            assertThat(well.getString("summary")).contains("700 groups");
            assertThat(Http.json(cluster.broker(1), "/api/why?topic=orders").getString("summary"))
                    .contains("700 groups read it");

            admin.alterConsumerGroupOffsets("shipping", Map.of(ORDERS, new OffsetAndMetadata(99)))
                    .all()
                    .get();

            assertThat(Http.awaitJson(
                                    cluster.broker(1),
                                    "/api/why",
                                    why -> why.getString("severity").equals("warning"))
                            .encode())
                    .contains("shipping", "COMMIT_AHEAD");
        }
    }
}
