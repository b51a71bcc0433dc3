package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LeaderMovesTest {
    @Test
    @HighwaterCluster(brokers = 3, config = "offsets.topic.num.partitions=3")
    void leadersAndCoordinatorsGoToEachBroker(HighwaterTestCluster cluster) throws Exception {
        Admin admin = TestClients.admin(cluster);
        for (int replicas = 1; replicas <= 3; replicas++) {
            String topic = "copies-" + replicas;
            cluster.createTopic(topic, 1, replicas);
            TestClients.write(cluster, topic, "a");
            for (int to = 1; to <= 3; to++) {
                cluster.moveLeader(topic, 0, to);

                assertThat(cluster.state(topic, 0).leader()).isEqualTo(to);
                assertThat(cluster.state(topic, 0).assignedReplicas()).hasSize(replicas);
            }
            assertThat(cluster.moveLeader(topic, 0).id()).isNotEqualTo(3);
            assertThat(cluster.records(topic)).extracting(TestRecord::value).containsExactly("a");
        }

        admin.alterConsumerGroupOffsets("shop", Map.of(new TopicPartition("copies-1", 0), new OffsetAndMetadata(1)))
                .all()
                .get();
        TestBroker before = cluster.coordinatorOf("shop");
        TestBroker after = cluster.moveCoordinator("shop");

        assertThat(after).isNotSameAs(before).isSameAs(cluster.coordinatorOf("shop"));
        var shop = admin.describeConsumerGroups(List.of("shop")).all().get().get("shop");
        assertThat(Objects.requireNonNull(shop).coordinator().id()).isEqualTo(after.id());

        cluster.broker(3).kill();

        assertThatThrownBy(() -> cluster.moveLeader("copies-3", 0, 3))
                .hasMessageContaining("stopped, paused or fenced");
        assertThatThrownBy(() -> cluster.moveLeader("copies-3", 7)).hasMessageContaining("no running broker knows");
    }

    @Test
    @HighwaterCluster(topics = "orders")
    void oneBrokerHasNowhereToMoveTo(HighwaterTestCluster cluster) {
        assertThatThrownBy(() -> cluster.moveLeader("orders", 0)).hasMessageContaining("no other broker runs");
        assertThatThrownBy(() -> cluster.moveCoordinator("shop")).hasMessageContaining("no other broker runs");
    }

    @Test
    @HighwaterCluster(brokers = 2, topics = "orders")
    void withoutAQuorumChangesAreRefusedWithTheReason(HighwaterTestCluster cluster) {
        cluster.broker(2).kill();

        List<ThrowingCallable> changes = List.of(
                cluster::reset,
                cluster::balance,
                cluster::addBroker,
                () -> cluster.drain(2),
                () -> cluster.createTopic("more", 1),
                () -> cluster.produce("more", Path.of("unread")),
                () -> cluster.moveLeader("orders", 0, 1),
                () -> cluster.moveCoordinator("shop"),
                () -> cluster.await("orders", 0, PartitionCondition.inSyncReplicas(1), Duration.ZERO));
        for (ThrowingCallable change : changes) {
            assertThatThrownBy(change).hasMessageContaining("needs three brokers to go on without one");
        }
        cluster.broker(1).kill();
        assertThatThrownBy(() -> cluster.broker(1).start(Duration.ofMillis(200)))
                .hasMessageContaining("did not serve within 200 ms");
    }
}
