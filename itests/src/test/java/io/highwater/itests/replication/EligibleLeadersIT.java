package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.hasLeader;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kafka's controller keeps the replicas that a reassignment has removed in its list of eligible leaders. */
@Tag("long")
class EligibleLeadersIT {
    private static final String TOPIC = "shrunk";

    /** The controller takes the number of replicas from partition 0, so the list of any other is never cleared. */
    static Stream<Arguments> shrunkPartitions() {
        return Stream.of(Arguments.of(0, List.of(4)), Arguments.of(1, List.of(4)), Arguments.of(1, List.of(5, 4)));
    }

    @ParameterizedTest
    @MethodSource("shrunkPartitions")
    void anElectionDoesNotWaitForRemovedReplicas(int index, List<Integer> left) throws Exception {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(3).start()) {
            cluster.addBroker();
            cluster.addBroker();
            List<Integer> all = List.of(4, 5, 1);
            cluster.createTopic(TOPIC, List.of(all, all), Map.of("min.insync.replicas", "3"));
            List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), TOPIC, 0, 40, Map.of());
            Clients.admin(cluster)
                    .alterPartitionReassignments(
                            Map.of(new TopicPartition(TOPIC, index), Optional.of(new NewPartitionReassignment(left))))
                    .all()
                    .get();
            cluster.await(
                    TOPIC,
                    index,
                    PartitionCondition.of(
                            "broker 1 is removed, and eligible",
                            state -> state.assignedReplicas().equals(left)
                                    && state.eligibleLeaderReplicas().contains(1)));

            left.forEach(id -> cluster.broker(id).kill());
            left.forEach(id -> cluster.awaitFenced(id, true));
            cluster.startAll();

            cluster.await(TOPIC, index, hasLeader().and(inSyncReplicas(left.toArray(Integer[]::new))));
            cluster.await(TOPIC, 1 - index, inSyncReplicas(1, 4, 5));
            assertThat(Clients.readValues(cluster.bootstrapServers(), TOPIC))
                    .containsExactlyInAnyOrderElementsOf(written);
        }
    }
}
