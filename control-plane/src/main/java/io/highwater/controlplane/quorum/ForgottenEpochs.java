package io.highwater.controlplane.quorum;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * If {@code quorum-state} was deleted or the disk emptied, responses may name this node as the leader of an epoch in which
 * it does not know that it led. The library would fail on them. Any thread.
 */
final class ForgottenEpochs {
    private static final Logger LOG = LoggerFactory.getLogger(ForgottenEpochs.class);
    private static final int NO_LEADER = -1;

    private final int nodeId;
    private final Supplier<LeaderAndEpoch> known;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** @param known by this node's quorum state */
    ForgottenEpochs(int nodeId, Supplier<LeaderAndEpoch> known) {
        this.nodeId = nodeId;
        this.known = known;
    }

    /**
     * Whether the library may see this response. A vote loses the name of the leader and still counts, because this node
     * may have the longest log, so that nobody else can be elected.
     */
    boolean makeUsable(ApiMessage response) {
        if (response instanceof VoteResponseData votes) {
            votes.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(vote -> isForgotten(vote.leaderId(), vote.leaderEpoch()))
                    .forEach(vote -> vote.setLeaderId(NO_LEADER));
        }
        return !(response instanceof FetchResponseData fetched)
                || fetched.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(FetchResponseData.PartitionData::currentLeader)
                        .noneMatch(leader -> isForgotten(leader.leaderId(), leader.leaderEpoch()));
    }

    private boolean isForgotten(int leaderId, int leaderEpoch) {
        boolean isForgotten = leaderId == nodeId && isNewTo(known.get(), leaderId, leaderEpoch);
        if (isForgotten && !hasWarned.getAndSet(true)) {
            LOG.warn("another controller names this node as the leader of an epoch that is not in its quorum state, as"
                    + " if that file had been deleted or the metadata directory emptied; waiting for an election");
        }
        return isForgotten;
    }

    /**
     * Whether this leader is not in a quorum state. The epoch itself may be, because requests of other controllers
     * contain it without its leader.
     */
    static boolean isNewTo(LeaderAndEpoch known, int leaderId, int leaderEpoch) {
        return leaderEpoch > known.epoch() || (leaderEpoch == known.epoch() && !known.isLeader(leaderId));
    }
}
