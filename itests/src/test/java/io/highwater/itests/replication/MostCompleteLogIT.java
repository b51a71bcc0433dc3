package io.highwater.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All replicas lose power, and some of them the end of their logs. */
@Tag("long")
class MostCompleteLogIT {
    private static final Map<String, String> SMALL_BATCHES = Map.of("batch.size", "100");

    @Test
    void theOnlyWholeLogLeadsWhereverItIs() throws IOException {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.election.max.wait.ms", "600000")
                .config("broker.session.timeout.ms", "4000")
                .start()) {
            for (int whole = 1; whole <= 3; whole++) {
                cluster.createTopic("on" + whole, List.of(List.of(1, 2, 3)), Map.of());
                Clients.writeNumbered(cluster.bootstrapServers(), "on" + whole, 0, 20, SMALL_BATCHES);
            }
            cluster.brokers().forEach(TestBroker::kill);
            for (TestBroker broker : cluster.brokers()) {
                for (int whole = 1; whole <= 3; whole++) {
                    if (whole != broker.id()) {
                        loseTail(broker.directory(), "on" + whole);
                    }
                }
            }

            cluster.startAll();

            for (int whole = 1; whole <= 3; whole++) {
                cluster.await("on" + whole, 0, PartitionCondition.fullyReplicated());
                assertThat(Clients.readValues(cluster.bootstrapServers(), "on" + whole))
                        .hasSize(20);
            }
        }
    }

    @Test
    void aWholeLogThatComesTooLateKeepsItsRecordsAside() throws IOException {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("highwater.election.max.wait.ms", "200")
                .start()) {
            cluster.createTopic("orders", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "1"));
            Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 20, SMALL_BATCHES);
            cluster.await("orders", 0, PartitionCondition.fullyReplicated());
            cluster.broker(2).stop();
            cluster.await("orders", 0, PartitionCondition.inSyncReplicas(1));
            cluster.broker(1).kill();
            loseTail(cluster.broker(1).directory(), "orders");
            cluster.broker(1).start();
            cluster.await("orders", 0, PartitionCondition.leader(1));

            cluster.broker(2).start();

            long end = cluster.await("orders", 0, PartitionCondition.fullyReplicated())
                    .highWatermark();
            assertThat(cluster.broker(2).directory().resolve(AsideFiles.DIRECTORY_NAME))
                    .isDirectoryRecursivelyContaining(file -> file.endsWith("%020d.log".formatted(end)));
        }
    }

    private static void loseTail(Path logDirectory, String topic) throws IOException {
        try (FileChannel file = FileChannel.open(
                logDirectory.resolve(topic + "-0/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }
    }
}
