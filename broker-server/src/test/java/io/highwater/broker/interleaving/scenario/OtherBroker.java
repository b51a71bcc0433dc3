package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.judge.Truth;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Isolation;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import java.util.function.LongFunction;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Broker 2: the node's follower, and after an election its leader. */
final class OtherBroker {
    private final SweptNode node;
    private final Truth truth;
    private boolean isCutOff;

    OtherBroker(SweptNode node, Truth truth) {
        this.node = node;
        this.truth = truth;
    }

    /** Says that it has all records, which commits them. */
    void catchUp() {
        int epoch = node.leaderEpoch();
        long end = node.partition().logEndOffset();
        if (!truth.isDeposed && epoch == node.leaderEpoch()) {
            truth.replicatedEnd = Math.max(truth.replicatedEnd, end);
            var follower = new FetchSpec.Follower(SweptNode.OTHER, SweptNode.BROKER_EPOCH, 0, false);
            node.partition()
                    .fetch(new FetchSpec(end, 1, true, epoch, -1, Isolation.LOG_END, true, follower))
                    .slice()
                    .release();
            Tasks.finish();
        }
    }

    void takeOver() {
        truth.isDeposed = true;
        truth.mayRefuse = true;
        node.elect(SweptNode.OTHER, node.leaderEpoch() + 1);
    }

    /** Makes the node truncate what it alone has; {@code epoch} is that of the last common record. */
    void diverge(int epoch) {
        long end = truth.sharedEnd();
        answer(asked -> new LeaderAnswer(null, end, 0, new EpochEnd(epoch, end)), offset -> MemoryRecords.EMPTY);
    }

    /** Sends one committed record, once the node has truncated. */
    void send(int epoch, SimpleRecord record) {
        answer(
                offset -> new LeaderAnswer(null, offset + 1, 0, null),
                offset -> MemoryRecords.withRecords(offset, Compression.NONE, epoch, record));
    }

    /** Its log starts beyond the end of the node's, which therefore begins anew. */
    void startAt(long offset) {
        FollowerSide side = node.partition().followerSide();
        FetchPosition asked = side.next();
        if (asked != null) {
            truth.deletedBelow = offset;
            Tasks.await(side.onLeaderBounds(asked, offset, offset + 1));
        }
    }

    /** An answer that is not used ends the exchange, because the next ones build on it. */
    private void answer(LongFunction<LeaderAnswer> answer, LongFunction<MemoryRecords> records) {
        FollowerSide side = node.partition().followerSide();
        FetchPosition asked = isCutOff ? null : side.next();
        isCutOff = asked == null
                || Tasks.await(side.onAnswer(
                                asked, answer.apply(asked.fetchOffset()), records.apply(asked.fetchOffset())))
                        != FetcherAction.GO_ON;
        Tasks.finish();
    }
}
