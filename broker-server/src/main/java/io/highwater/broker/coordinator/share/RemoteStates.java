package io.highwater.broker.coordinator.share;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import io.highwater.coordination.share.StateResponses;
import io.highwater.scheduling.Clock;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends requests to the share coordinators of other brokers. For each broker, group and API one request is in flight;
 * the partitions that come meanwhile go together in the next. Any thread.
 */
final class RemoteStates {
    static final int MAX_PARTITIONS_PER_REQUEST = 500;

    /** Longer than a coordinator waits for its replicas by default. After it, another broker may coordinate. */
    private static final long MAX_WAIT_MS = 6_000;

    private final GroupConnections connections;
    private final Clock clock;

    /** A queue exists while one of its requests is in flight. Guarded by this. */
    private final Map<Target, Queue<Waiting>> queues = new HashMap<>();

    private record Target(int brokerId, String group, StateRequest request) {}

    private record Waiting(ShareState partition, CompletableFuture<ShareState> answer) {}

    RemoteStates(GroupConnections connections, Clock clock) {
        this.clock = clock;
        this.connections = connections;
    }

    /** Fails if there is no response in time. */
    CompletableFuture<ShareState> ask(int brokerId, StateRequest request, ShareState partition) {
        Target target = new Target(brokerId, partition.id().group(), request);
        Waiting waiting = new Waiting(partition, new CompletableFuture<>());
        if (isFirst(target, waiting)) {
            send(target, List.of(waiting));
        }
        return clock.orTimeout(waiting.answer(), MAX_WAIT_MS);
    }

    private synchronized boolean isFirst(Target target, Waiting waiting) {
        Queue<Waiting> queue = queues.putIfAbsent(target, new ArrayDeque<>());
        if (queue != null) {
            queue.add(waiting);
        }
        return queue == null;
    }

    private void send(Target target, List<Waiting> batch) {
        ApiMessage request = target.request()
                .encode(target.group(), batch.stream().map(Waiting::partition).toList());
        var unused = connections
                .send(target.group(), target.brokerId(), PeerRequest.of(request, ApiMessage.class))
                .thenApply(response -> new StateResponses(target.group(), response))
                .whenComplete((responses, failure) -> {
                    for (Waiting each : batch) {
                        if (failure == null) {
                            each.answer().complete(responses.of(each.partition().id()));
                        } else {
                            each.answer().completeExceptionally(failure);
                        }
                    }
                    List<Waiting> next = takeNext(target);
                    if (!next.isEmpty()) {
                        send(target, next);
                    }
                });
    }

    /** A response has one entry for each partition, so a second request for one has to wait. */
    private synchronized List<Waiting> takeNext(Target target) {
        Queue<Waiting> queue = Objects.requireNonNull(queues.get(target));
        Map<SharePartitionId, Waiting> batch = new LinkedHashMap<>();
        while (batch.size() < MAX_PARTITIONS_PER_REQUEST && !queue.isEmpty()) {
            Waiting next = queue.element();
            if (!next.answer().isDone() && batch.putIfAbsent(next.partition().id(), next) != null) {
                break;
            }
            queue.remove();
        }
        if (batch.isEmpty()) {
            queues.remove(target);
        }
        return List.copyOf(batch.values());
    }
}
