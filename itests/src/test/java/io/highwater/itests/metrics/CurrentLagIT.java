package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@HighwaterCluster(
        brokers = 2,
        config = {
            "highwater.http.port=0",
            "offsets.topic.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1"
        })
class CurrentLagIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void aSilentShareCoordinatorDoesNotFreezeTheLagOfOtherGroups(HighwaterTestCluster cluster) throws Exception {
        Admin admin = Clients.admin(cluster);
        cluster.createTopic("orders", 1, 2);
        Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 10, Map.of());
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(4)))
                .all()
                .get();
        admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 9L)).all().get();
        TestBroker coordinator =
                cluster.broker(3 - cluster.leaderOf("__share_group_state", 0).id());
        cluster.moveCoordinator("billing", coordinator.id());
        cluster.moveLeader("orders", 0, coordinator.id());
        awaitLag(coordinator, 6 + 1);

        cluster.requests("READ_SHARE_GROUP_STATE_SUMMARY").hold();
        Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 10, Map.of());

        assertThat(Scrape.of(coordinator).sum("kafka_consumergroup_lag"))
                .as("the first scrape")
                .isNotEqualTo(6 + 1);
        awaitLag(coordinator, 16);
        assertThat(Scrape.of(coordinator).text()).doesNotContain("lag_records{consumergroup=\"workers\"");
    }

    @Test
    @HighwaterCluster(brokers = 2, config = "highwater.http.port=0")
    void theAgeInTheMiddleOfABatchOfAnotherLeaderIsThatOfTheRecord(HighwaterTestCluster cluster) throws Exception {
        TestBroker coordinator = cluster.coordinatorOf("backfill");
        cluster.createTopic("history", List.of(List.of(3 - coordinator.id())), Map.of());
        long nowMs = System.currentTimeMillis();
        try (var producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("linger.ms", "60000", "compression.type", "lz4"))) {
            for (int hours = 3; hours > 0; hours--) {
                var unused =
                        producer.send(new ProducerRecord<>("history", 0, nowMs - hours * 3_600_000L, "key", "value"));
            }
        }
        Clients.admin(cluster)
                .alterConsumerGroupOffsets(
                        "backfill", Map.of(new TopicPartition("history", 0), new OffsetAndMetadata(1)))
                .all()
                .get();

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Scrape.of(coordinator).sum("highwater_consumergroup_lag_seconds"))
                        .isPositive());

        assertThat(Scrape.of(coordinator).sum("highwater_consumergroup_lag_seconds") / 3_600)
                .isBetween(2.0, 2.5);
    }

    private static void awaitLag(TestBroker coordinator, double records) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Scrape.of(coordinator).sum("kafka_consumergroup_lag"))
                        .isEqualTo(records));
    }
}
