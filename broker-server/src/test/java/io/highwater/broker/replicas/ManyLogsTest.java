package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.TopicView;
import io.highwater.storage.dir.OffsetCheckpoint;
import io.highwater.storage.log.LogSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is done for one log does not grow with the number of the others. */
class ManyLogsTest {
    @TempDir
    Path data;

    @Test
    void logsWithEqualSettingsShareThem() throws Exception {
        try (TestNode node = new TestNode(data)) {
            node.create("orders", 2);
            node.create("other", 1);

            List<LogSettings> settings = node.partitions.hosted().stream()
                    .map(partition -> partition.log().settings())
                    .toList();

            assertThat(settings).hasSize(3).allSatisfy(each -> assertThat(each).isSameAs(settings.get(0)));
        }
    }

    @Test
    void oneWriteOfTheCheckpointForgetsAllRemovedLogs() throws Exception {
        try (TestNode node = new TestNode(data)) {
            node.create("kept", 1);
            DataDirectory directory = node.directories().get(0);
            OffsetCheckpoint file = directory.files().highWatermarks();
            TopicPartition kept = new TopicPartition("kept", 0);
            TopicPartition removed = new TopicPartition("removed", 0);
            file.write(Map.of(kept, 1L, removed, 1L, new TopicPartition("removed", 1), 1L));
            var unused = directory.checkpoints().read();

            directory.forgetHighWatermark(removed);

            assertThat(file.read()).containsOnlyKeys(kept);
        }
    }

    @Test
    void aStartCountsItsLogsAndRecoveredSegments() throws Exception {
        TopicView orders;
        try (TestNode node = new TestNode(data)) {
            orders = node.create("orders", 3);
            node.partitions.abandon();
        }

        try (TestNode node = new TestNode(Map.of("orders", orders), data)) {
            assertThat(node.partitions.loadProgress()).isEqualTo("3 of 3 logs loaded, 3 segments recovered");
        }
    }

    @Test
    void theRecoveryOfOneLongLogShowsProgress() {
        LoadProgress progress = new LoadProgress();
        progress.onFound(1);

        progress.onSegment(new TopicPartition("orders", 0), 1, 9);
        progress.onSegment(new TopicPartition("orders", 0), 2, 9);

        assertThat(progress.describe()).isEqualTo("0 of 1 logs loaded, 2 segments recovered, at least 7 to go");
    }
}
