package io.highwater.console.why;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.observe.status.NodeFactSource;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FollowerView;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether clients can use a partition. A leader reports only a limited number of partitions, and may not answer
 * at all, so the metadata stand in where its word is missing. Pure.
 */
final class PartitionAccess {
    private final Evidence evidence;
    private final Evidence.Nodes nodes;
    private final boolean hasController;
    private final Set<Integer> down;

    PartitionAccess(Evidence evidence) {
        this.evidence = evidence;
        this.nodes = evidence.nodes();
        this.hasController = nodes.hasController();
        this.down = nodes.down();
    }

    boolean stopsReads(PartitionView partition) {
        return partition.leader() == PartitionView.NO_LEADER
                || evidence.lost().containsKey(Evidence.name(partition))
                || (!hasController && down.contains(partition.leader()));
    }

    /** Whatever their {@code acks}. */
    boolean stopsWrites(PartitionView partition) {
        return stopsReads(partition) || evidence.full().containsKey(Evidence.name(partition));
    }

    /** A write that is only slow does not count. */
    boolean stopsAcksAll(PartitionView partition) {
        return stopsWrites(partition)
                || isUnderMinIsr(partition)
                || late(partition).stream().anyMatch(id -> hasStoppedFetching(id, partition))
                || (!hasHeardOf(partition) && inSync(partition).stream().anyMatch(id -> cannotFetch(id, partition)));
    }

    /** Whether writes may be stopped, although nothing shows it. */
    boolean isUnknown(PartitionView partition) {
        return !stopsAcksAll(partition)
                && (!hasHeardOf(partition) || hasLeaderThat(BrokerCondition.DISK_HANGS, partition));
    }

    /** With a controller, a leader that is still registered has only a problem with HTTP, or is replaced in seconds. */
    boolean isStranded(PartitionView partition) {
        return !hasController && nodes.silent().contains(partition.leader());
    }

    boolean isUnderMinIsr(PartitionView partition) {
        ReplicaState state = state(partition);
        if (state != null) {
            return state.isUnderMinIsr();
        }
        int inSync = partition.inSyncReplicas().size();
        return inSync < partition.countedReplicas()
                && !stopsReads(partition)
                && inSync < evidence.settings().minInsyncReplicas(evidence.image(), partition.topic());
    }

    boolean isDamaged(PartitionView partition) {
        ReplicaState state = state(partition);
        return state != null && !state.damaged().isEmpty();
    }

    /**
     * The followers in the ISR that do not get on. One without new records may be in a long fetch, so its silence alone
     * proves nothing. One that is down stays in the ISR until there is a controller.
     */
    List<Integer> late(PartitionView partition) {
        ReplicaState state = state(partition);
        Stream<Integer> reported = state == null
                ? Stream.of()
                : state.followers().stream()
                        .filter(follower -> NodeFactSource.isLate(follower)
                                && (state.lag(follower) > 0 || nodes.silent().contains(follower.replicaId())))
                        .map(FollowerView::replicaId);
        Stream<Integer> stuck = hasController || stopsReads(partition) ? Stream.of() : down.stream();
        return Stream.concat(reported, stuck)
                .filter(inSync(partition)::contains)
                .toList();
    }

    private boolean hasStoppedFetching(int id, PartitionView partition) {
        ReplicaState state = state(partition);
        return down.contains(id)
                || cannotFetch(id, partition)
                || (state != null
                        && state.followers().stream()
                                .anyMatch(each -> each.replicaId() == id
                                        && each.silentMs() >= NodeFactSource.SILENT_FOLLOWER_MS
                                        && state.lag(each) > 0));
    }

    /** The followers for which a write has waited for long. */
    Stream<Integer> slow(PartitionView partition) {
        ReplicaState state = state(partition);
        LeaderState leader = state == null ? null : state.asLeader();
        return Stream.ofNullable(leader)
                .flatMap(each -> each.waiting().stream())
                .filter(write -> write.ageMs() >= NodeFactSource.SLOW_WRITE_MS)
                .flatMap(write -> write.waitsFor().stream());
    }

    boolean cannotFetch(int follower, PartitionView partition) {
        NodeFacts facts = nodes.facts().get(follower);
        return facts != null && facts.health().cannotFetchFrom().contains(partition.leader());
    }

    /** Whether the leader has reported the partition, or would have if it were in trouble. */
    boolean hasHeardOf(PartitionView partition) {
        NodeFacts leader = nodes.facts().get(partition.leader());
        return state(partition) != null || (leader != null && !leader.more());
    }

    boolean hasLeaderThat(BrokerCondition condition, PartitionView partition) {
        NodeFacts leader = nodes.facts().get(partition.leader());
        return leader != null && leader.health().has(condition);
    }

    List<Integer> inSync(PartitionView partition) {
        ReplicaState state = state(partition);
        return state == null ? partition.inSyncReplicas() : state.inSyncReplicas();
    }

    private @Nullable ReplicaState state(PartitionView partition) {
        return evidence.leaders().get(Evidence.name(partition));
    }
}
