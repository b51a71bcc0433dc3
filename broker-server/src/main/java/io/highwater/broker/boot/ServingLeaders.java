package io.highwater.broker.boot;

import io.highwater.broker.api.cluster.LeadersServing;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/** Asks the replicas whether they serve. Until a role changes, it remembers the topics in which all did. Any thread. */
final class ServingLeaders implements LeadersServing, RoleListener {
    private final int nodeId;
    private final Supplier<Partitions> partitions;

    /** Replaced instead of cleared, so that an answer from before a change is not kept after it. */
    private volatile Map<Uuid, TopicView> serving = new ConcurrentHashMap<>();

    ServingLeaders(int nodeId, Supplier<Partitions> partitions) {
        this.nodeId = nodeId;
        this.partitions = partitions;
    }

    @Override
    public boolean isServing(PartitionView partition) {
        return partitions.get().isServing(partition.topicId(), partition.index());
    }

    @Override
    public boolean hasFailed(PartitionView partition) {
        return partitions.get().hasFailed(partition.topicId(), partition.index());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a topic keeps its view until it changes
    public boolean areAllServing(TopicView topic) {
        Map<Uuid, TopicView> known = serving;
        if (known.get(topic.id()) == topic) {
            return true;
        }
        boolean leadsAny = false;
        for (PartitionView each : topic.partitions()) {
            if (each.leader() == nodeId && !isServing(each)) {
                return false;
            }
            leadsAny |= each.leader() == nodeId;
        }
        if (leadsAny) { // no role would change when another topic is deleted
            known.put(topic.id(), topic);
        }
        return true;
    }

    @Override
    public void onRoleChanged(Partition partition) {
        serving = new ConcurrentHashMap<>();
    }
}
