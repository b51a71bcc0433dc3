package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker at its limit of state does not wait for the regular rounds of expiry, which never come here. */
@HighwaterCluster(
        brokers = 1,
        config = {
            "offsets.retention.check.interval.ms=86400000",
            "producer.id.expiration.check.interval.ms=86400000",
            "transaction.remove.expired.transaction.cleanup.interval.ms=86400000",
            "producer.id.expiration.ms=1",
            "transactional.id.expiration.ms=1"
        })
@Tag("long")
class ExpiredStateIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void whatHasExpiredIsRemovedAtTheLimit(HighwaterTestCluster cluster) throws Exception {
        Admin admin = Clients.admin(cluster);
        cluster.createTopic(ORDERS.topic(), 1);
        try (var transactional = Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "old"));
                var idempotent = Clients.producer(cluster.bootstrapServers(), Map.of("enable.idempotence", "true"))) {
            transactional.initTransactions();
            idempotent.send(new ProducerRecord<>(ORDERS.topic(), "a")).get();
        }
        admin.alterConsumerGroupOffsets("old", Map.of(ORDERS, new OffsetAndMetadata(0)))
                .all()
                .get();
        admin.deleteConsumerGroupOffsets("old", Set.of(ORDERS)).all().get();
        assertThat(counts(admin)).containsExactly(1, 1, 1);

        var full = new AlterConfigOp(new ConfigEntry("highwater.state.max.bytes", "1"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(full)))
                .all()
                .get();

        await().untilAsserted(() -> assertThat(counts(admin)).containsExactly(0, 0, 0));
    }

    private static List<Integer> counts(Admin admin) throws Exception {
        return List.of(
                admin.listTransactions().all().get().size(),
                admin.listGroups().all().get().size(),
                admin.describeProducers(List.of(ORDERS))
                        .partitionResult(ORDERS)
                        .get()
                        .activeProducers()
                        .size());
    }
}
