package io.highwater.testkit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/** Moves leaders and coordinators as an operator would: by a reassignment, and an election of the preferred leader. */
final class LeaderMoves {
    private final HighwaterTestCluster cluster;
    private final Admin admin;

    LeaderMoves(HighwaterTestCluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** The partition whose leader coordinates the group. Returns when that leader has loaded its groups. */
    TopicPartition partitionOf(String group) {
        OwnClients.await(admin.listConsumerGroupOffsets(group).all(), "find the coordinator of the group " + group);
        String topic = Topic.GROUP_METADATA_TOPIC_NAME;
        return new TopicPartition(topic, Utils.abs(group.hashCode()) % cluster.partitionCount(topic));
    }

    /** Another broker that serves, if possible one with a replica in sync. */
    TestBroker nextLeader(TopicPartition partition) {
        PartitionState state = cluster.state(partition.topic(), partition.partition());
        return cluster.brokers().stream()
                .filter(broker -> broker.id() != state.leader() && serves(broker))
                .min(Comparator.comparing(broker -> !state.inSyncReplicas().contains(broker.id())))
                .orElseThrow(() -> new IllegalStateException("no other broker runs that could lead " + partition));
    }

    /** Returns when the broker leads. */
    void move(TopicPartition partition, TestBroker to) {
        if (!serves(to)) {
            throw new IllegalStateException(
                    "broker " + to.id() + " cannot lead " + partition + ": it is stopped, paused or fenced");
        }
        PartitionState state = cluster.state(partition.topic(), partition.partition());
        if (state.leader() < 0) {
            throw new IllegalStateException(partition + " has no leader that could hand over");
        }
        List<Integer> replicas = new ArrayList<>(state.assignedReplicas());
        replicas.remove(Integer.valueOf(replicas.contains(to.id()) ? to.id() : state.leader()));
        replicas.add(0, to.id());
        place(partition, replicas);
    }

    /** Returns when these brokers have the replicas, and the first one leads. */
    void place(TopicPartition partition, List<Integer> replicas) {
        TestBroker to = cluster.broker(replicas.get(0));
        String what = "move the leader of " + partition + " to broker " + to.id();
        OwnClients.await(
                admin.alterPartitionReassignments(
                                Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                        .all(),
                what);
        await(
                partition,
                PartitionCondition.of(
                        "replicas " + replicas + " with the first in sync",
                        now -> now.assignedReplicas().equals(replicas)
                                && now.inSyncReplicas().contains(to.id())));
        OwnClients.awaitUnless(
                admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all(),
                what,
                ElectionNotNeededException.class);
        await(partition, PartitionCondition.leader(to.id()));
    }

    private void await(TopicPartition partition, PartitionCondition condition) {
        cluster.await(partition.topic(), partition.partition(), condition);
    }

    private boolean serves(TestBroker broker) {
        return broker.isRunning() && !broker.isPaused() && !cluster.isFenced(broker.id());
    }
}
