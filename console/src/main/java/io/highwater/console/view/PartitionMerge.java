package io.highwater.console.view;

import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.IsrChange;
import io.highwater.console.view.PartitionReport.PendingAlterPartition;
import io.highwater.console.view.PartitionReport.WaitingProduce;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FollowerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Merges what the metadata says of a partition and what the brokers that have a replica answer. Pure. */
final class PartitionMerge {
    private final PartitionView partition;
    private final int minInsyncReplicas;
    private final ClusterImage image;
    private final Map<Integer, ReplicaAnswer> answers;
    private final IntFunction<@Nullable IsrChange> isrChanges;

    private final @Nullable ReplicaState leader;
    private final @Nullable LeaderState asLeader;
    private final List<Integer> inSync;

    /**
     * @param minInsyncReplicas of the topic, in case the leader does not answer
     * @param answers of the brokers that have a replica; a broker that did not answer is missing
     * @param isrChanges what is known of a broker that was removed from the ISR
     */
    PartitionMerge(
            PartitionView partition,
            int minInsyncReplicas,
            ClusterImage image,
            Map<Integer, ReplicaAnswer> answers,
            IntFunction<@Nullable IsrChange> isrChanges) {
        this.partition = partition;
        this.minInsyncReplicas = minInsyncReplicas;
        this.image = image;
        this.answers = answers;
        this.isrChanges = isrChanges;
        this.leader = report(partition.leader());
        this.asLeader = leader == null ? null : leader.asLeader();
        this.inSync = inSync(partition, asLeader);
    }

    PartitionReport report() {
        LeaderState leads = asLeader;
        List<ReplicaStatus> replicas = new ArrayList<>();
        for (int broker : partition.replicas()) {
            replicas.add(replica(broker));
        }
        return new PartitionReport(
                partition.topic(),
                partition.index(),
                partition.leader(),
                partition.leaderEpoch(),
                leads == null
                        ? partition.partitionEpoch()
                        : Math.max(leads.partitionEpoch(), partition.partitionEpoch()),
                leads == null ? Math.min(minInsyncReplicas, partition.countedReplicas()) : leads.minInSyncReplicas(),
                inSync,
                sorted(partition.eligibleLeaderReplicas()),
                sorted(partition.lastKnownElr()),
                partition.replicas(),
                partition.addingReplicas(),
                leader == null ? -1 : leader.logStartOffset(),
                leader == null ? -1 : leader.highWatermark(),
                leader == null ? -1 : leader.lastStableOffset(),
                leader == null ? -1 : leader.logEndOffset(),
                replicas,
                leads == null ? null : leads.openTransaction(),
                leads == null ? null : pending(leads),
                leads == null ? List.of() : waiting(leads),
                error());
    }

    /** The newer of what the leader and the metadata of this broker say: either may be ahead. */
    private static List<Integer> inSync(PartitionView partition, @Nullable LeaderState leads) {
        return leads != null && leads.partitionEpoch() >= partition.partitionEpoch()
                ? leads.inSyncReplicas()
                : sorted(partition.inSyncReplicas());
    }

    private ReplicaStatus replica(int broker) {
        ReplicaState own = report(broker);
        FollowerView seen = follower(broker);
        boolean leads = broker == partition.leader();
        boolean isInSync = inSync.contains(broker);
        long logEnd = own != null ? own.logEndOffset() : seen == null ? -1 : seen.logEndOffset();
        long lagRecords = leads ? 0 : leader == null || logEnd < 0 ? -1 : Math.max(0, leader.logEndOffset() - logEnd);
        long lagMs = leads ? 0 : seen == null ? -1 : seen.lagMs();
        return new ReplicaStatus(
                broker,
                leads,
                own != null,
                own != null ? own.logStartOffset() : seen == null ? -1 : seen.logStartOffset(),
                own != null ? own.highWatermark() : -1,
                logEnd,
                isInSync,
                lagRecords,
                lagMs,
                leads ? 0 : seen == null ? -1 : seen.lagMs() == 0 ? seen.silentMs() : seen.lagMs(),
                leads || seen == null ? -1 : seen.silentMs(),
                isInSync ? null : reason(broker, own, seen, lagRecords),
                own == null ? List.of() : own.damaged(),
                own == null ? null : own.remote());
    }

    /** Why it was removed from the ISR, and why it is still out. */
    private String reason(int broker, @Nullable ReplicaState own, @Nullable FollowerView seen, long lagRecords) {
        IsrChange change = isrChanges.apply(broker);
        String removal = change == null || change.outSinceWallMs() == null ? null : change.lastReason();
        String present = present(broker, own, seen, lagRecords);
        if (removal == null) {
            return present;
        }
        return removal.endsWith(present) ? removal : removal + "; now: " + present;
    }

    private String present(int broker, @Nullable ReplicaState own, @Nullable FollowerView seen, long lagRecords) {
        BrokerView registered = image.broker(broker);
        ReplicaAnswer answer = answers.get(broker);
        if (registered == null) {
            return "broker " + broker + " is not registered";
        }
        if (registered.fenced()) {
            return "the controller has fenced broker " + broker;
        }
        if (answer != null && own == null) {
            return "broker " + broker + " has no replica that works: " + answer.error();
        }
        if (partition.leader() == PartitionView.NO_LEADER) {
            return "there is no leader to catch up with";
        }
        if (registered.inControlledShutdown()) {
            return "broker " + broker + " is shutting down";
        }
        if (seen == null) {
            return "broker " + partition.leader() + ", which leads, does not say how far it is";
        }
        if (seen.silentMs() < 0) {
            return "it has not asked its leader for records yet";
        }
        if (seen.silentMs() >= Ages.SILENT_MS) {
            return "it has not asked its leader for records lately";
        }
        if (lagRecords > 0) {
            return "it lags by " + lagRecords + (lagRecords == 1 ? " record" : " records");
        }
        return answer == null ? "its broker does not answer" : "it has caught up and is to be taken in";
    }

    private @Nullable String error() {
        int id = partition.leader();
        if (id == PartitionView.NO_LEADER) {
            return "there is no leader"
                    + (partition.assignedEligibleReplicas().isEmpty()
                            ? ": none of the last in-sync replicas " + sorted(partition.inSyncReplicas()) + " is alive"
                            : "; eligible are " + sorted(partition.assignedEligibleReplicas()));
        }
        if (asLeader != null) {
            return null;
        }
        ReplicaAnswer answer = answers.get(id);
        if (answer == null) {
            return "the numbers of broker " + id + ", which leads, have not arrived";
        }
        return "broker " + id + " does not lead, or not yet" + (answer.error() == null ? "" : ": " + answer.error());
    }

    private static @Nullable PendingAlterPartition pending(LeaderState leads) {
        LeaderState.PendingIsr pending = leads.pending();
        return pending == null ? null : new PendingAlterPartition(pending.inSyncReplicas(), pending.ageMs());
    }

    private static List<WaitingProduce> waiting(LeaderState leads) {
        if (leads.waiting().isEmpty()) {
            return List.of();
        }
        return leads.waiting().stream()
                .map(write -> new WaitingProduce(
                        write.baseOffset(), write.requiredOffset(), write.ageMs(), write.waitsFor(), -1))
                .toList();
    }

    private @Nullable ReplicaState report(int broker) {
        ReplicaAnswer answer = answers.get(broker);
        return answer == null ? null : answer.state();
    }

    private @Nullable FollowerView follower(int broker) {
        if (asLeader == null) {
            return null;
        }
        for (FollowerView follower : asLeader.followers()) {
            if (follower.replicaId() == broker) {
                return follower;
            }
        }
        return null;
    }

    private static List<Integer> sorted(List<Integer> ids) {
        return ids.size() < 2 ? ids : ids.stream().sorted().toList();
    }
}
