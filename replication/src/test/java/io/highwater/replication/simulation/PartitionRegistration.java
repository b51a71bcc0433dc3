package io.highwater.replication.simulation;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The state of the partition in the metadata.
 *
 * @param leader -1 if there is none
 * @param leaderEpoch grows with every change of the leader
 * @param partitionEpoch grows with every change
 * @param replicas all replicas, the preferred leader first
 * @param inSync the agreed in-sync replicas; may be empty
 * @param eligible eligible leader replicas, which left the in-sync replicas while nothing could be committed (KIP-966)
 * @param lastLeader the last leader, if there is none now; -1 otherwise
 * @param unclean whether the leader was elected although it may lack committed records
 */
public record PartitionRegistration(
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> inSync,
        List<Integer> eligible,
        int lastLeader,
        boolean unclean) {

    /**
     * The state after a change of the in-sync replicas and an election, if one is needed. Equal to this one if nothing
     * changes.
     *
     * @param wanted the in-sync replicas from now on
     * @param crashed replicas that have started after an unclean shutdown, which are no longer eligible
     * @param alive whether a broker may lead
     * @param preferFirst whether to elect the first replica if possible; otherwise the current leader stays if possible
     */
    public PartitionRegistration changed(
            List<Integer> wanted,
            Set<Integer> crashed,
            IntPredicate alive,
            int minInSync,
            boolean uncleanAllowed,
            boolean preferFirst) {
        List<Integer> newInSync = List.copyOf(wanted);
        Set<Integer> newEligible = new TreeSet<>();
        if (newInSync.size() < minInSync) {
            newEligible.addAll(eligible);
            newEligible.addAll(inSync); // even those that are removed from the partition
            newEligible.removeAll(newInSync);
            newEligible.removeAll(crashed);
        }
        IntPredicate valid =
                id -> alive.test(id) && (newInSync.isEmpty() ? newEligible.contains(id) : newInSync.contains(id));
        int elected = preferFirst && valid.test(replicas.get(0)) ? replicas.get(0) : clean(valid);
        if (elected != -1 && (elected == leader || !newEligible.contains(elected))) {
            return next(elected, newInSync, newEligible, elected == leader && unclean);
        }
        if (elected != -1) {
            newEligible.remove(elected);
            return next(elected, List.of(elected), newEligible, false);
        }
        // Kafka would also wait for eligible replicas that were removed. The control plane does not.
        if (newInSync.isEmpty()
                && Collections.disjoint(newEligible, replicas)
                && lastLeader != -1
                && alive.test(lastLeader)) {
            return next(lastLeader, List.of(lastLeader), Set.of(), false);
        }
        for (int replica : replicas) {
            if (uncleanAllowed && alive.test(replica)) {
                return next(replica, List.of(replica), Set.of(), true);
            }
        }
        return next(-1, newInSync, newEligible, false);
    }

    /**
     * The state with other replicas; {@link #changed} then elects a leader among them. The new leader epoch excludes
     * the removed ones.
     */
    public PartitionRegistration movedTo(List<Integer> newReplicas) {
        return new PartitionRegistration(
                leader,
                newReplicas.containsAll(replicas) ? leaderEpoch : leaderEpoch + 1,
                partitionEpoch + 1,
                newReplicas,
                inSync,
                eligible,
                lastLeader,
                unclean);
    }

    private int clean(IntPredicate valid) {
        if (leader != -1 && valid.test(leader)) {
            return leader;
        }
        for (int replica : replicas) {
            if (valid.test(replica)) {
                return replica;
            }
        }
        return -1;
    }

    private PartitionRegistration next(
            int newLeader, List<Integer> newInSync, Set<Integer> eligibleNow, boolean newUnclean) {
        List<Integer> newEligible = List.copyOf(eligibleNow);
        boolean moved = newLeader != leader;
        int newLast = newLeader != -1 ? -1 : lastLeader != -1 ? lastLeader : leader;
        boolean same = !moved && newInSync.equals(inSync) && newEligible.equals(eligible) && newLast == lastLeader;
        return same
                ? this
                : new PartitionRegistration(
                        newLeader,
                        moved ? leaderEpoch + 1 : leaderEpoch,
                        partitionEpoch + 1,
                        replicas,
                        newInSync,
                        newEligible,
                        newLast,
                        newUnclean);
    }

    @Override
    public String toString() {
        return "leader " + (leader == -1 ? "none" : leader) + " in epoch " + leaderEpoch + ", in sync " + inSync
                + (eligible.isEmpty() ? "" : ", eligible " + eligible)
                + (lastLeader == -1 ? "" : ", last led by " + lastLeader)
                + (unclean ? ", unclean" : "");
    }
}
