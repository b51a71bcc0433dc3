package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.replication.FollowerView;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes replicas for {@link LocalFormatV1}: numbers with a space after each. A replica begins with its position in the
 * request and an error code, a list with its length, and a missing part is -1.
 */
final class ReplicaWriterV1 {
    private final StringBuilder text = new StringBuilder();

    private ReplicaWriterV1() {}

    static String write(List<ReplicaAnswer> replicas) {
        ReplicaWriterV1 writer = new ReplicaWriterV1();
        for (int position = 0; position < replicas.size(); position++) {
            writer.numbers(position);
            writer.replica(replicas.get(position));
        }
        return writer.text.toString();
    }

    private void replica(ReplicaAnswer replica) {
        ReplicaState state = replica.state();
        if (state == null) {
            numbers(Errors.valueOf(replica.error()).code());
            return;
        }
        numbers(Errors.NONE.code(), state.leads() ? 1 : 0, state.leader(), state.leaderEpoch());
        numbers(state.logStartOffset(), state.highWatermark(), state.lastStableOffset(), state.logEndOffset());
        LeaderState leader = state.asLeader();
        if (leader == null) {
            numbers(-1);
        } else {
            leader(leader);
        }
    }

    private void leader(LeaderState leader) {
        numbers(leader.followers().size());
        for (FollowerView each : leader.followers()) {
            numbers(each.replicaId(), each.logStartOffset(), each.logEndOffset(), each.lagMs(), each.silentMs());
        }
        numbers(leader.partitionEpoch(), leader.minInSyncReplicas());
        ids(leader.inSyncReplicas());
        LeaderState.PendingIsr pending = leader.pending();
        numbers(pending == null ? -1 : 1);
        if (pending != null) {
            ids(pending.inSyncReplicas());
            numbers(pending.ageMs());
        }
        numbers(leader.waiting().size());
        for (LeaderState.WaitingWrite write : leader.waiting()) {
            numbers(write.baseOffset(), write.requiredOffset(), write.ageMs());
            ids(write.waitsFor());
        }
    }

    private void ids(List<Integer> ids) {
        numbers(ids.size());
        ids.forEach(this::numbers);
    }

    private void numbers(long... numbers) {
        for (long number : numbers) {
            text.append(number).append(' ');
        }
    }
}
