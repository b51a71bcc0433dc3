package io.highwater.broker.partition;

import io.highwater.controlplane.PartitionView;
import java.util.List;

/**
 * The assignment of a partition's replicas, for those that take no lock.
 *
 * @param replicas how many there are
 * @param counted see {@link PartitionView#countedReplicas}
 * @param inSync the ISR in the metadata
 * @param adding those of its replicas that a reassignment adds
 * @param reassigning whether there is a reassignment
 * @param preferredLeader the first of the assignment, -1 before the first image
 */
public record Assignment(
        int replicas,
        int counted,
        List<Integer> inSync,
        List<Integer> adding,
        boolean reassigning,
        int preferredLeader) {
    static final Assignment NONE = new Assignment(0, 0, List.of(), List.of(), false, -1);

    /** Whether a reassignment adds the replica of that broker. */
    public boolean isAdding(int replicaId) {
        return adding.contains(replicaId);
    }

    /** What an image says. */
    public static Assignment of(PartitionView view) {
        return new Assignment(
                view.replicas().size(),
                view.countedReplicas(),
                view.inSyncReplicas(),
                view.addingReplicas(),
                !view.addingReplicas().isEmpty() || !view.removingReplicas().isEmpty(),
                view.replicas().isEmpty() ? -1 : view.replicas().get(0));
    }
}
