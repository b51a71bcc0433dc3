package io.highwater.broker.cluster.balance.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * New replicas for one partition, or a new order of its replicas.
 *
 * @param to the preferred leader first
 */
public record Move(PartitionFacts partition, List<Integer> to) {
    /** The brokers that get a copy. */
    public List<Integer> adding() {
        return without(to, partition.replicas());
    }

    /** The brokers that delete theirs. */
    public List<Integer> removing() {
        return without(partition.replicas(), to);
    }

    /** Whether it changes the number of replicas. */
    public boolean changesFactor() {
        return to.size() != partition.replicas().size();
    }

    /** The partition just after the start. */
    PartitionFacts started() {
        return new PartitionFacts(
                partition.topic(),
                partition.index(),
                Stream.concat(to.stream(), removing().stream()).toList(),
                adding(),
                removing(),
                partition.inSync(),
                partition.leader(),
                partition.minInSyncSetting(),
                partition.leaderWaitsForCopies(),
                partition.bytes(),
                Map.of());
    }

    /** What it copies. */
    public long bytes() {
        return adding().size() * partition.bytes();
    }

    /** Why it cannot start now, as a clause; null if it can. */
    @Nullable
    String whyNotNow(Set<Integer> leaving) {
        if (!adding().isEmpty() && partition.pausesWritesToMove()) {
            return "min.insync.replicas is above the number of replicas, and the leader, broker " + partition.leader()
                    + ", is silent or older than Highwater 0.11, so it may refuse writes during the copy";
        }
        List<Integer> behind = without(without(partition.replicas(), partition.inSync()), leaving);
        boolean empties = !Collections.disjoint(removing(), leaving);
        return partition.hasLeader() && !empties && !behind.isEmpty()
                ? "the replica on broker " + behind.get(0) + " is out of sync"
                : partition.whyNoMove(to, adding());
    }

    /** Whether the partition has the replicas and the minimum that this move was planned for, and it can start now. */
    boolean suits(PartitionFacts now, Set<Integer> leaving) {
        return !now.isReassigning()
                && now.replicas().equals(partition.replicas())
                && now.minInSyncSetting() == partition.minInSyncSetting()
                && new Move(now, to).whyNotNow(leaving) == null;
    }

    static List<Integer> without(List<Integer> ids, Collection<Integer> removed) {
        List<Integer> rest = new ArrayList<>(ids);
        rest.removeAll(removed);
        return rest;
    }
}
