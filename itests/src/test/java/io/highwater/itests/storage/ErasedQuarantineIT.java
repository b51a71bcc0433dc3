package io.highwater.itests.storage;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.BrokerTime;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower that returns under a new leader epoch keeps the records below the leader's log start aside. */
@Tag("long")
@HighwaterCluster(brokers = 3, config = "auto.leader.rebalance.enable=false")
class ErasedQuarantineIT {
    @Test
    void whatDeleteRecordsHasDeletedLeavesTheQuarantineOfABrokerThatWasDown(HighwaterTestCluster cluster)
            throws Exception {
        TestBroker away = cluster.broker(3);
        BrokerTime time = BrokerTime.of(away);
        cluster.createTopic("secrets", List.of(List.of(1, 2, 3)), Map.of());
        Clients.writeNumbered(cluster.bootstrapServers(), "secrets", 0, 10, Map.of());
        away.stop();
        cluster.moveLeader("secrets", 0, 2);
        Clients.writeNumbered(cluster.bootstrapServers(), "secrets", 10, 20, Map.of());
        Clients.admin(cluster)
                .deleteRecords(Map.of(new TopicPartition("secrets", 0), RecordsToDelete.beforeOffset(15)))
                .all()
                .get();

        away.start();
        cluster.await("secrets", 0, fullyReplicated());
        assertThat(quarantined(away)).isNotEmpty();
        time.skip(60_000);

        await().ignoreException(UncheckedIOException.class)
                .until(() -> quarantined(away).isEmpty());
    }

    private static List<Path> quarantined(TestBroker broker) throws IOException {
        try (Stream<Path> files = Files.walk(broker.directory().resolve("highwater-aside-0.kept-stray"))) {
            return files.filter(file -> file.toString().endsWith(".log")).toList();
        }
    }
}
