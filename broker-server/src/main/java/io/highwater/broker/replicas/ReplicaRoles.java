package io.highwater.broker.replicas;

import io.highwater.broker.partition.Assignment;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.Leadership;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes replicas leaders and followers, as the metadata say. For the thread that applies images. */
final class ReplicaRoles {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRoles.class);

    private final AppliedImage image;
    private final PartitionMap map;
    private final PartitionServices services;
    private final Executor applier;
    private final Recoveries recoveries;

    /** @param applier the thread that applies images */
    ReplicaRoles(ReplicaServices shared, Executor applier) {
        this.image = shared.image();
        this.map = shared.map();
        this.services = shared.partitions();
        this.applier = applier;
        this.recoveries = shared.recoveries();
    }

    /**
     * Gives a replica its role. If its log is being truncated, this waits, and then uses the latest metadata.
     */
    void give(Partition partition, PartitionView view) {
        partition.assign(Assignment.of(view));
        if (recoveries.advance(view)) {
            return;
        }
        int leader = recoveries.holdsBack(view) ? PartitionView.NO_LEADER : view.leader();
        boolean given = leader == services.nodeId()
                ? partition.lead(new Leadership(
                        view.leaderEpoch(),
                        view.partitionEpoch(),
                        view.replicas(),
                        view.inSyncReplicas(),
                        view.addingReplicas(),
                        view.removingReplicas(),
                        view.assignedEligibleReplicas()))
                : partition.follow(leader, view.leaderEpoch(), view.partitionEpoch());
        if (!given) {
            partition.whenLogIsBack(() -> giveNewestLater(view.topicPartition()));
        }
    }

    /** Gives a replica its role in the latest metadata, if it should still be here. */
    void giveNewest(TopicPartition replica) {
        PartitionView view = image.wanted(replica);
        Partition partition = map.find(replica);
        if (view != null && partition != null && !partition.isGone()) {
            give(partition, view);
            services.roles().onRolesGiven();
        }
    }

    /** Any thread. */
    private void giveNewestLater(TopicPartition replica) {
        try {
            applier.execute(() -> giveNewest(replica));
        } catch (RejectedExecutionException e) {
            LOG.debug("[{}] gets no new role, because the broker stops", replica);
        }
    }
}
