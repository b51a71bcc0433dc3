package io.highwater.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ControlPlanes;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class HandOverIT {
    private static final Uuid LOST = new Uuid(0, 2);

    /** Only a race makes all replicas hand over, so the test says it to the controller in the broker's name. */
    @Test
    void theControllerElectsAWholeLogAfterAllReplicasHaveHandedOver() throws Exception {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(1).start()) {
            cluster.createTopic("orders", List.of(List.of(1)), Map.of());
            Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 10, Map.of());
            ControlPlane plane = ControlPlanes.of(cluster.broker(1));
            Supplier<PartitionView> view =
                    () -> Objects.requireNonNull(plane.image().partition("orders", 0));

            plane.assignReplicaToDirectory(view.get().topicId(), 0, LOST)
                    .toCompletableFuture()
                    .get();

            await().atMost(Duration.ofMinutes(1)).until(view::get, now -> now.leader() == 1 && now.leaderEpoch() >= 2);
            assertThat(Clients.readValues(cluster.bootstrapServers(), "orders")).hasSize(10);
        }
    }
}
