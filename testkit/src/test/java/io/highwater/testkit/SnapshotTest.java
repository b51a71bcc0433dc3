package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("portable")
class SnapshotTest {
    private static final Map<String, String> SMALL_SEGMENTS = Map.of("segment.bytes", "1048576");
    private static final String LARGE = "x".repeat(600_000);

    @Test
    @HighwaterCluster(brokers = 3, config = "offsets.topic.num.partitions=3")
    void aSnapshotIsRestoredAgainAndAgain(HighwaterTestCluster cluster) {
        cluster.createTopic("orders", List.of(List.of(1, 2, 3)), SMALL_SEGMENTS);
        TestClients.write(cluster, "orders", "a", LARGE, LARGE, "b");
        ClusterSnapshot snapshot = cluster.snapshot();

        for (int i = 0; i < 2; i++) {
            cluster.createTopic("more", 1);
            TestClients.write(cluster, "orders", "c", LARGE, "d");
            cluster.restore(snapshot);

            assertThat(TestClients.read(cluster, "orders", 4)).startsWith("a").endsWith("b");
            assertThat(cluster.state("orders", 0).logEndOffset(1)).isEqualTo(4);
            assertThatThrownBy(() -> cluster.state("more", 0)).hasMessageContaining("no running broker knows");
        }
    }

    /** The restored cluster would give the id of a producer that it does not know to another one. */
    @Test
    @HighwaterCluster
    void producersThatAreOlderThanARestoreLoseNothing(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("orders", 1);
        ClusterSnapshot snapshot = cluster.snapshot();
        try (KafkaProducer<String, String> older = TestClients.producer(cluster, Map.of())) {
            older.send(new ProducerRecord<>("orders", "undone")).get();
            cluster.restore(snapshot);
            TestClients.write(cluster, "orders", "a", "b", "c");

            older.send(new ProducerRecord<>("orders", "d")).get();
        }

        assertThat(TestClients.read(cluster, "orders", 4)).containsExactly("a", "b", "c", "d");
    }

    @Test
    @HighwaterCluster
    void aSnapshotWhoseSegmentsHaveChangedIsRefusedAndTheBrokerRunsOn(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("orders", 1, 1, SMALL_SEGMENTS);
        TestClients.write(cluster, "orders", "a", LARGE, LARGE);
        ClusterSnapshot snapshot = cluster.snapshot();
        Path first = cluster.broker(1).directory().resolve("orders-0/00000000000000000000.log");
        Files.setLastModifiedTime(first, FileTime.fromMillis(1)); // as a truncation would

        assertThatThrownBy(() -> cluster.restore(snapshot)).hasMessageContaining("was truncated after the snapshot");

        assertThat(cluster.broker(1).isRunning()).isTrue();
    }

    @Test
    void aBrokerWithDataElsewhereHasNoSnapshotAndRunsOn(@TempDir Path elsewhere) {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("log.dirs", elsewhere.toString())
                .start()) {
            assertThatThrownBy(cluster::snapshot).hasMessageContaining("has data elsewhere");

            assertThat(cluster.broker(1).isRunning()).isTrue();
        }
    }
}
