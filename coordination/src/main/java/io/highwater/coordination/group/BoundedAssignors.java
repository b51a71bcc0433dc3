package io.highwater.coordination.group;

import io.highwater.coordination.runtime.StateRoom;
import io.highwater.scheduling.Clock;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignmentState;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;

/**
 * Admits an assignment before it is computed. Only here is its size certain: it also grows without any change in a
 * request, when topics grow or appear, or a group gets standby replicas. The heartbeat that would compute it gets the
 * refusal. Called on the coordinator's threads.
 */
final class BoundedAssignors {
    /** By then the records of an assignment are written, and so counted. No assignor learns of that. */
    private static final Executor AFTER_THE_WRITE = Clock.SYSTEM.delayed(1_000);

    private final StateRoom room;

    BoundedAssignors(StateRoom room) {
        this.room = room;
    }

    ConsumerGroupPartitionAssignor bound(ConsumerGroupPartitionAssignor assignor) {
        return new ConsumerGroupPartitionAssignor() {
            @Override
            public String name() {
                return assignor.name();
            }

            @Override
            public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
                return admitted(
                        GroupWeights.PARTITION_BYTES * unassignedPartitions(group, topics),
                        () -> assignor.assign(group, topics));
            }
        };
    }

    TaskAssignor bound(TaskAssignor assignor) {
        return new TaskAssignor() {
            @Override
            public String name() {
                return assignor.name();
            }

            @Override
            public org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment assign(
                    org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec group,
                    TopologyDescriber topology) {
                // A task has at most one copy on each member, but the assignor tries all that are asked for.
                long tasks = tasks(topology, group.configs().numStandbyReplicas());
                String excess = TopologyLimits.excessOfTasks(tasks);
                if (excess != null) {
                    throw new StreamsInvalidTopologyException(excess);
                }
                long added = tasks(
                        topology,
                        Math.min(
                                group.configs().numStandbyReplicas(),
                                group.memberIds().size() - 1));
                for (String member : group.memberIds()) {
                    MemberAssignmentState has = group.memberAssignmentState(member);
                    added -= count(has.activeTasks()) + count(has.standbyTasks());
                }
                return admitted(GroupWeights.TASK_BYTES * added, () -> assignor.assign(group, topology));
            }
        };
    }

    private <T> T admitted(long bytes, Supplier<T> assignment) {
        if (bytes <= 0) {
            return assignment.get();
        }
        StateRoom.Reservation reservation = room.reserve(bytes, StateRoom.Need.UPKEEP);
        try {
            return assignment.get();
        } finally {
            AFTER_THE_WRITE.execute(reservation::release);
        }
    }

    private static long unassignedPartitions(GroupSpec group, SubscribedTopicDescriber topics) {
        Set<Uuid> subscribed = new HashSet<>();
        long assigned = 0;
        for (String member : group.memberIds()) {
            if (subscribed.isEmpty() || group.subscriptionType() != SubscriptionType.HOMOGENEOUS) {
                subscribed.addAll(group.memberSubscription(member).subscribedTopicIds());
            }
            assigned += count(group.memberAssignment(member).partitions());
        }
        return subscribed.stream()
                        .mapToLong(topic -> Math.max(0, topics.numPartitions(topic)))
                        .sum()
                - assigned;
    }

    private static long tasks(TopologyDescriber topology, int standbyReplicas) {
        return topology.subtopologies().stream()
                .mapToLong(
                        id -> topology.maxNumInputPartitions(id) * (topology.isStateful(id) ? 1L + standbyReplicas : 1))
                .sum();
    }

    private static long count(Map<?, Set<Integer>> partitions) {
        return partitions.values().stream().mapToLong(Collection::size).sum();
    }
}
