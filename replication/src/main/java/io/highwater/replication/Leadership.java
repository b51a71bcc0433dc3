package io.highwater.replication;

import io.highwater.replication.InSyncReplicasProposal.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A partition's metadata, for the replica that is its leader.
 *
 * @param leaderEpoch epoch of this leader
 * @param partitionEpoch version of the agreed in-sync replicas
 * @param assignedReplicas all replicas of the partition, including this one
 * @param inSyncReplicas the in-sync replicas, including this one
 * @param addingReplicas those of the assigned replicas that a reassignment adds
 * @param removingReplicas those of the assigned replicas that it removes at its end
 * @param eligibleLeaderReplicas outside the ISR, but the controller may elect them
 */
public record Leadership(
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> assignedReplicas,
        List<Integer> inSyncReplicas,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        List<Integer> eligibleLeaderReplicas) {
    /** Copies the lists. */
    public Leadership {
        assignedReplicas = List.copyOf(assignedReplicas);
        inSyncReplicas = List.copyOf(inSyncReplicas);
        addingReplicas = List.copyOf(addingReplicas);
        removingReplicas = List.copyOf(removingReplicas);
        eligibleLeaderReplicas = List.copyOf(eligibleLeaderReplicas);
    }

    /** Without eligible leader replicas. */
    public Leadership(
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> assignedReplicas,
            List<Integer> inSyncReplicas,
            List<Integer> addingReplicas,
            List<Integer> removingReplicas) {
        this(
                leaderEpoch,
                partitionEpoch,
                assignedReplicas,
                inSyncReplicas,
                addingReplicas,
                removingReplicas,
                List.of());
    }

    /**
     * Whether the controller may elect a process of a replica cleanly. One that has left the ISR since these metadata
     * may be eligible.
     *
     * @param agreed the ISR, which may be newer than these metadata
     */
    boolean mayElect(Member process, Set<Integer> agreed, @Nullable InSyncReplicasProposal pending) {
        int replicaId = process.replicaId();
        return agreed.contains(replicaId)
                || (pending != null && pending.members().contains(process))
                || inSyncReplicas.contains(replicaId)
                || eligibleLeaderReplicas.contains(replicaId);
    }

    /**
     * The in-sync replicas that are left if the reassignment ends with the given ones, though others may be missing.
     * Empty if it does not end like this: if more replicas are removed than added, the controller waits for all others.
     */
    Set<Integer> inSyncAtEndOfReassignment(Set<Integer> inSync) {
        Set<Integer> staying = new HashSet<>(inSync);
        removingReplicas.forEach(staying::remove);
        return !addingReplicas.isEmpty()
                        && addingReplicas.size() >= removingReplicas.size()
                        && staying.containsAll(addingReplicas)
                ? staying
                : Set.of();
    }
}
