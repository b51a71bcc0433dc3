package io.highwater.broker.inspection.journal;

import io.highwater.replication.FollowerView;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.InSyncReplicasProposal.Cause;
import io.highwater.replication.InSyncReplicasProposal.Member;
import io.highwater.replication.ReplicaSettings;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Messages about ISR changes, for the log and the live view. */
public final class IsrMessages {
    private IsrMessages() {}

    /**
     * For example: {@code Shrinking ISR from 1,2,3 to 1,2: follower 3 last fetched 512 ms ago at offset 5000, leader
     * end 5300, high watermark 5000, limit 30000 ms}.
     */
    public static String proposed(InSyncReplicasProposal proposal, ReplicaSettings settings) {
        boolean joins = proposal.cause() == Cause.CAUGHT_UP;
        Set<Integer> to = new TreeSet<>();
        for (Member member : proposal.members()) {
            to.add(member.replicaId());
        }
        Set<Integer> from = new TreeSet<>(to);
        if (joins) {
            proposal.replicas().forEach(from::remove);
        } else {
            from.addAll(proposal.replicas());
        }
        String who = proposal.evidence().stream().map(IsrMessages::follower).collect(Collectors.joining("; "));
        return (joins ? "Expanding" : "Shrinking") + " ISR from " + list(from) + " to " + list(to) + ": " + who
                + ", leader end " + proposal.logEndOffset() + ", high watermark " + proposal.highWatermark()
                + limit(proposal.cause(), settings);
    }

    /**
     * For example:
     * {@code ISR updated to 1,2 and partition epoch to 4; fewer than min.insync.replicas=3: acks=all is refused}.
     */
    public static String updated(int partitionEpoch, Collection<Integer> inSyncReplicas, ReplicaSettings settings) {
        String text = "ISR updated to " + list(inSyncReplicas) + " and partition epoch to " + partitionEpoch;
        return inSyncReplicas.size() < settings.minInSyncReplicas()
                ? text + "; fewer than min.insync.replicas=" + settings.minInSyncReplicas() + ": acks=all is refused"
                : text;
    }

    /** What was proposed and why the controller refused it. */
    public static String refused(InSyncReplicasProposal proposal, Errors error) {
        List<Integer> proposed =
                proposal.members().stream().map(Member::replicaId).toList();
        return "ISR " + list(proposed) + " of partition epoch " + proposal.partitionEpoch() + " was refused: " + error;
    }

    /** Replica ids in the format of Kafka: {@code 1,2,3}. */
    public static String list(Collection<Integer> replicas) {
        return replicas.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static String follower(FollowerView follower) {
        if (follower.silentMs() < 0) {
            return "follower " + follower.replicaId() + " has not fetched from this leader";
        }
        String caughtUp = follower.lagMs() > 0 ? ", last caught up " + follower.lagMs() + " ms ago" : "";
        return "follower " + follower.replicaId() + " last fetched " + follower.silentMs() + " ms ago at offset "
                + follower.logEndOffset() + caughtUp;
    }

    private static String limit(Cause cause, ReplicaSettings settings) {
        return switch (cause) {
            case LAGGING -> ", limit " + settings.maxLagMs() + " ms";
            case DISCONNECTED ->
                ", its connection closed or fell silent, grace " + settings.disconnectGraceMs() + " ms";
            case CAUGHT_UP -> "";
        };
    }
}
