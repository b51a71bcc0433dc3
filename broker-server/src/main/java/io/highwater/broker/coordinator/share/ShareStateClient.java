package io.highwater.broker.coordinator.share;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.share.ShareCoordination;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.ShareStates;
import io.highwater.coordination.share.StateRequest;
import io.highwater.coordination.share.StateResponses;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Deadlines;
import io.highwater.scheduling.Retry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Finds the share coordinator of a partition, here or elsewhere, and asks again while it moves or loads. Any thread. */
public final class ShareStateClient implements ShareStates {
    /** Well below the 30 s after which clients give up. */
    private static final long MAX_RETRY_MS = 10_000;

    private static final Set<Errors> PASSING = Set.of(
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.NOT_COORDINATOR,
            Errors.REQUEST_TIMED_OUT,
            Errors.NETWORK_EXCEPTION,
            Errors.UNKNOWN_TOPIC_OR_PARTITION);

    /** For a leader or coordinator that may be moving. */
    static final Backoff BACKOFF = new Backoff(10, 500);

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final ShareCoordination local;
    private final RemoteStates remote;
    private final Runnable createStateTopic;
    private final Deadlines deadlines;
    private final Retry retry;

    /** @param createStateTopic does not wait */
    public ShareStateClient(
            int nodeId,
            Supplier<ClusterImage> image,
            ShareCoordination local,
            GroupConnections connections,
            Runnable createStateTopic,
            Deadlines deadlines,
            Clock clock) {
        this.nodeId = nodeId;
        this.image = image;
        this.local = local;
        this.remote = new RemoteStates(connections, clock);
        this.createStateTopic = createStateTopic;
        this.deadlines = deadlines;
        this.retry = new Retry(clock, BACKOFF, MAX_RETRY_MS);
    }

    @Override
    public CompletableFuture<ShareState> ask(StateRequest request, ShareState partition) {
        return retry.untilAsync(deadlines, () -> askOnce(request, partition), state -> !isPassing(state));
    }

    /** The coordinator may learn of a topic later than this broker. */
    private boolean isPassing(ShareState answer) {
        SharePartitionId id = answer.id();
        return PASSING.contains(answer.error().error())
                && (!answer.error().is(Errors.UNKNOWN_TOPIC_OR_PARTITION)
                        || image.get().partition(id.topicId(), id.partition()) != null);
    }

    private CompletableFuture<ShareState> askOnce(StateRequest request, ShareState partition) {
        SharePartitionId id = partition.id();
        TopicView topic = image.get().topic(local.stateTopic().name());
        if (topic == null) {
            // Any client can cause a read, for a group that does not exist.
            if (request != StateRequest.READ) {
                createStateTopic.run();
            }
            return unavailable(id, "The topic " + local.stateTopic().name() + " does not exist yet.");
        }
        int index =
                StateTopic.partitionFor(id.coordinatorKey(), topic.partitions().size());
        PartitionView state = topic.partition(index);
        if (state == null || state.leader() < 0) {
            return unavailable(id, topic.name() + "-" + index + " has no leader.");
        }
        CompletableFuture<ShareState> answer = state.leader() == nodeId
                ? local.answer(request.encode(id.group(), List.of(partition)))
                        .thenApply(response -> new StateResponses(id.group(), response).of(id))
                : remote.ask(state.leader(), request, partition);
        return answer.exceptionallyCompose(failure -> unavailable(
                id,
                "The share coordinator on broker " + state.leader() + " has not answered: "
                        + ErrorAnswers.unwrap(failure)));
    }

    private static CompletableFuture<ShareState> unavailable(SharePartitionId id, String cause) {
        return CompletableFuture.completedFuture(
                ShareState.of(id, new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, cause)));
    }
}
