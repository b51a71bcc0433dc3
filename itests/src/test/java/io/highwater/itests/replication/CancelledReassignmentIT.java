package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.testkit.BrokerTime;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A reassignment is cancelled while too few replicas are in sync. Kafka's controller then lists a new replica, which
 * deletes its log now, as an eligible leader. If the replica returned at once, it could lead with an empty log.
 */
@Tag("long")
class CancelledReassignmentIT {
    private static final String TOPIC = "moves";

    @Test
    void aReplicaThatWasDeletedDoesNotReturnAsEligibleLeader() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(4)
                .config("auto.leader.rebalance.enable", "false")
                .config("log.segment.delete.delay.ms", "100")
                .config("replica.lag.time.max.ms", "120000")
                .start()) {
            BrokerTime leader = BrokerTime.of(cluster.broker(1));
            cluster.createTopic(TOPIC, List.of(List.of(1, 3)), Map.of("min.insync.replicas", "2"));
            List<String> written =
                    new ArrayList<>(Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 0, 10, Map.of()));
            try (HeldRequests from3 = hold(cluster, 3);
                    HeldRequests from4 = hold(cluster, 4)) {
                from3.await(1);
                written.addAll(Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 10, 11, Map.of("acks", "1")));
                leader.skip(180_000);
                cluster.await(TOPIC, 0, inSyncReplicas(1));
                alter(cluster, 1, 2, 4);
                from4.await(1);
                cluster.await(TOPIC, 0, inSyncReplicas(1, 2));
                alter(cluster);
                cluster.await(
                        TOPIC,
                        0,
                        PartitionCondition.of(
                                "replicas 1 and 3",
                                state -> state.assignedReplicas().equals(List.of(1, 3))));

                assertThatThrownBy(() -> alter(cluster, 1, 2))
                        .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                        .hasMessageContaining("Broker 2 has deleted its replica");
            }
            cluster.await(TOPIC, 0, inSyncReplicas(1, 3));
            // The leader knows of that before the controller's own metadata do.
            MixedCluster.eventually()
                    .untilAsserted(() -> assertThat(Clients.described(Clients.admin(cluster), TOPIC)
                                    .get(0)
                                    .isr())
                            .hasSize(2));
            cluster.awaitSameMetadata();
            alter(cluster, 1, 2);
            cluster.await(TOPIC, 0, inSyncReplicas(1, 2));
            cluster.broker(1).stop();
            assertThat(Clients.readValues(cluster.bootstrapServers(), TOPIC)).isEqualTo(written);
        }
    }

    @Test
    void aPartitionWithOneReplicaCanGrowAfterACancelledAttempt() throws Exception {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(3).start()) {
            cluster.createTopic(TOPIC, List.of(List.of(1)), Map.of("min.insync.replicas", "2"));
            List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 0, 10, Map.of());
            cluster.broker(3).stop();
            alter(cluster, 1, 2, 3);
            cluster.await(TOPIC, 0, inSyncReplicas(1, 2));
            alter(cluster);
            cluster.await(TOPIC, 0, assignedAndEligible(List.of(1), List.of(2)));

            try (HeldRequests from2 = hold(cluster, 2)) {
                alter(cluster, 1, 2);
                from2.await(1);
                cluster.await(TOPIC, 0, assignedAndEligible(List.of(1, 2), List.of()));
            }

            cluster.await(TOPIC, 0, inSyncReplicas(1, 2));
            assertThat(Clients.readValues(cluster.bootstrapServers(), TOPIC)).isEqualTo(written);
        }
    }

    private static PartitionCondition assignedAndEligible(List<Integer> replicas, List<Integer> eligibleLeaders) {
        return PartitionCondition.of(
                "replicas " + replicas + " and eligible leaders " + eligibleLeaders,
                state -> state.assignedReplicas().equals(replicas)
                        && state.eligibleLeaderReplicas().equals(eligibleLeaders));
    }

    private static HeldRequests hold(HighwaterTestCluster cluster, int follower) {
        return cluster.broker(1)
                .requests("FETCH")
                .fromBroker(follower)
                .onTopic(TOPIC)
                .hold();
    }

    /** Moves the partition to these brokers; cancels the move if there are none. */
    private static void alter(HighwaterTestCluster cluster, Integer... replicas) throws Exception {
        Optional<NewPartitionReassignment> target =
                replicas.length == 0 ? Optional.empty() : Optional.of(new NewPartitionReassignment(List.of(replicas)));
        Clients.admin(cluster)
                .alterPartitionReassignments(Map.of(new TopicPartition(TOPIC, 0), target))
                .all()
                .get();
    }
}
