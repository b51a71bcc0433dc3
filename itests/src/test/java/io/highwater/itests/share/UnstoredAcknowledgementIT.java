package io.highwater.itests.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class UnstoredAcknowledgementIT {
    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {
                "share.coordinator.state.topic.replication.factor=1",
                "share.coordinator.state.topic.min.isr=1",
                "share.coordinator.state.topic.num.partitions=1"
            })
    void aConsumerGetsAnErrorBeforeItsTimeoutIfTheStateHasNoBroker(HighwaterTestCluster cluster) throws Exception {
        String servers = cluster.bootstrapServers();
        cluster.createTopic("jobs", 1, 3);
        ShareGroups.configure(Clients.admin(cluster), "workers", Map.of("share.auto.offset.reset", "earliest"));
        Clients.writeNumbered(servers, "jobs", 0, 1, Map.of());
        try (KafkaShareConsumer<String, String> consumer = ShareGroups.consumer(servers, "workers", "jobs", Map.of())) {
            ShareGroups.consume(consumer, 1, record -> AcknowledgeType.ACCEPT);
            TestBroker state = cluster.leaderOf("__share_group_state", 0);
            int other = state.id() % 3 + 1;
            cluster.moveLeader("jobs", 0, other);
            cluster.moveCoordinator("workers", other);
            Clients.writeNumbered(servers, "jobs", 1, 2, Map.of());
            ConsumerRecords<String, String> records = await().pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(100)), found -> !found.isEmpty());
            state.kill();

            records.forEach(consumer::acknowledge);
            var results = consumer.commitSync(Duration.ofSeconds(50));

            assertThat(results.values())
                    .singleElement()
                    .satisfies(error -> assertThat(error).get().isInstanceOf(UnknownServerException.class));
        }
    }
}
