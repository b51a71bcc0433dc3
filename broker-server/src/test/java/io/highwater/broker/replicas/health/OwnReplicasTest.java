package io.highwater.broker.replicas.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.replication.LeaderAnswer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnReplicasTest {
    @Test
    void aFullReplicaThatIsInSyncAgainIsHandedOverAtTheNextWrite(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            Uuid id = node.create("orders", 1).id();
            node.change(TestNode.view("orders", id, 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));
            Partition partition =
                    Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
            node.fail(partition, new IOException("No space left on device"));
            FakeControlPlane controller = new FakeControlPlane(node.image());
            OwnReplicas replicas = new OwnReplicas(TestNode.ID, node.partitions, controller, Runnable::run);
            Runnable tick = () -> replicas.giveUp(Set.of("orders-0"), false, 0);
            tick.run();
            tick.run();
            assertThat(controller.held).hasSize(1);

            FollowerSide follower = partition.followerSide();
            follower.onAnswer(
                            Objects.requireNonNull(follower.next()),
                            new LeaderAnswer(null, 0, 0, null),
                            MemoryRecords.withRecords(0, Compression.NONE, 1, new SimpleRecord(new byte[1])))
                    .await();
            tick.run();
            tick.run();

            assertThat(controller.held).hasSize(2);
        }
    }
}
