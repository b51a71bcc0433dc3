package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.replicas.MovePauses;
import io.highwater.broker.replicas.ParkedRequests;
import io.highwater.broker.replicas.RunningRequests;
import io.vertx.core.Future;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Parks a client's request while a leader that it names changes its log directory, see {@link MovePauses}. The
 * connection hands over no other request meanwhile, so batches keep their order. Hot.
 *
 * @param workers call the handler after a wait
 */
record AwaitingMoves(MovePauses pauses, ParkedRequests parked, Executor workers) {
    /** Then the request goes on, and the partition refuses it. Well below the 30 s after which clients give up. */
    private static final long MAX_WAIT_MS = 20_000;

    /** @param named the partitions of a request; a topic that is given by its name has the id zero */
    <Q extends ApiMessage> ApiHandler<Q> before(Function<Q, Stream<TopicIdPartition>> named, ApiHandler<Q> handler) {
        return (request, body) -> {
            if (request.isBetweenNodes()) {
                return handler.handle(request, body); // a wait would hold up the replication of other partitions
            }
            RunningRequests running = pauses.enter();
            Future<@Nullable ApiMessage> answer = null;
            try {
                answer = pauses.isEmpty() || !isHeld(named.apply(body), running)
                        ? handler.handle(request, body)
                        : handleAfter(() -> isHeld(named.apply(body), running), handler, request, body);
                return answer;
            } finally {
                if (answer == null || answer.isComplete()) {
                    running.leave();
                } else {
                    answer.onComplete(answered -> running.leave());
                }
            }
        };
    }

    private boolean isHeld(Stream<TopicIdPartition> named, RunningRequests running) {
        return named.map(partition -> pauses.of(partition.topic(), partition.topicId(), partition.partition()))
                .anyMatch(pause -> pause != null && pause.holds(running));
    }

    private <Q extends ApiMessage> Future<@Nullable ApiMessage> handleAfter(
            BooleanSupplier isHeld, ApiHandler<Q> handler, ApiRequest request, Q body) {
        Executor thread = request.authorizer().mayWait() ? request.authorizerThreads() : workers;
        return Future.fromCompletionStage(parked.park(isHeld, MAX_WAIT_MS, workers, request::whenGivenUp)
                        .toCompletionStage()
                        .thenApplyAsync(ended -> handler.handle(request, body), thread))
                .compose(answer -> answer);
    }
}
