package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A transaction ends while one of its partitions has no leader. Kafka 4.4.0 takes that partition for deleted and skips
 * its marker (KAFKA-20734), so this fails with {@code -Dhighwater.tested=KAFKA}.
 */
@Tag("long")
class LeaderlessPartitionIT {
    private static final String TOPIC = "orders";

    @Test
    void aCommitReachesThePartitionWhenItsLeaderIsBack(@TempDir Path directory) throws Exception {
        try (MixedCluster cluster = new MixedCluster(
                        directory,
                        List.of(Program.TESTED, Program.TESTED),
                        "min.insync.replicas=1",
                        "transaction.state.log.replication.factor=2",
                        "transaction.state.log.min.isr=1");
                KafkaProducer<String, String> producer = Clients.producer(
                        cluster.servers(), Map.of("transactional.id", "shop", "transaction.timeout.ms", "900000"))) {
            cluster.createTopic(TOPIC, List.of(2));
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "paid")).get();
            cluster.node(2).stop();
            await().until(() -> cluster.leader(TOPIC) < 0);

            producer.commitTransaction();
            cluster.node(2).start();

            cluster.awaitBrokers(cluster.admin());
            await().untilAsserted(() -> assertThat(Clients.readCommittedValues(cluster.servers(), TOPIC))
                    .containsExactly("paid"));
        }
    }
}
