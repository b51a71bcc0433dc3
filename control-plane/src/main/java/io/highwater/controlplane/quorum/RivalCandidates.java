package io.highwater.controlplane.quorum;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Keeps two voters from splitting the vote. When the active controller freezes, their timeouts end together. Each would
 * grant the other's pre-vote, both would vote for themselves, and the next try would come one or two election timeouts
 * later. So the one with the lower id sends its grant late, when it has probably won. A late message is always safe.
 */
final class RivalCandidates {
    private final int nodeId;
    private final IntPredicate awaitsPreVoteOf;
    private final Executor later;

    /**
     * @param awaitsPreVoteOf whether this node asks for pre-votes, and that voter has not refused
     * @param later runs a task after the time that an election needs
     */
    RivalCandidates(int nodeId, IntPredicate awaitsPreVoteOf, Executor later) {
        this.nodeId = nodeId;
        this.awaitsPreVoteOf = awaitsPreVoteOf;
        this.later = later;
    }

    /** Completes with the response when it may be sent. Any thread. */
    CompletionStage<ApiMessage> whenDue(VoteRequestData request, ApiMessage response) {
        return isGranted(response) && isOfRival(request)
                ? CompletableFuture.supplyAsync(() -> response, later)
                : CompletableFuture.completedFuture(response);
    }

    private boolean isOfRival(VoteRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(
                        vote -> vote.preVote() && vote.replicaId() > nodeId && awaitsPreVoteOf.test(vote.replicaId()));
    }

    private static boolean isGranted(ApiMessage response) {
        return response instanceof VoteResponseData vote
                && vote.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(VoteResponseData.PartitionData::voteGranted);
    }
}
