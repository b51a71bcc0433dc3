package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.replicas.MovePauses;
import io.highwater.broker.replicas.RunningRequests;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's request back while a leader that it names changes its log directory, see {@link MovePauses}. The
 * connection hands over no other request meanwhile, so batches keep their order. Hot.
 */
final class AwaitingMoves<Q extends ApiMessage> implements ApiHandler<Q> {
    /** Then the request goes on, and the partition refuses it. Well below the 30 s after which clients give up. */
    private static final long MAX_WAIT_MS = 20_000;

    private final MovePauses pauses;
    private final Executor workers;
    private final Function<Q, Stream<TopicIdPartition>> named;
    private final ApiHandler<Q> handler;

    /**
     * Goes on with {@code handler}.
     *
     * @param workers call the handler after a wait
     * @param named the partitions of a request; a topic that is given by its name has the id zero
     */
    AwaitingMoves(
            MovePauses pauses, Executor workers, Function<Q, Stream<TopicIdPartition>> named, ApiHandler<Q> handler) {
        this.pauses = pauses;
        this.workers = workers;
        this.named = named;
        this.handler = handler;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, Q body) {
        if (request.isBetweenNodes()) {
            return handler.handle(request, body); // a wait would hold up the replication of other partitions
        }
        RunningRequests running = pauses.enter();
        Future<@Nullable ApiMessage> answer = null;
        try {
            List<CompletableFuture<Void>> awaited = pauses.isEmpty() ? List.of() : awaited(body, running);
            answer = awaited.isEmpty() ? handler.handle(request, body) : handleAfter(awaited, request, body);
            return answer;
        } finally {
            if (answer == null || answer.isComplete()) {
                running.leave();
            } else {
                answer.onComplete(answered -> running.leave());
            }
        }
    }

    private List<CompletableFuture<Void>> awaited(Q body, RunningRequests running) {
        return named.apply(body)
                .map(partition -> pauses.of(partition.topic(), partition.topicId(), partition.partition()))
                .filter(Objects::nonNull)
                .filter(pause -> pause.holds(running))
                .map(MovePauses.Pause::ended)
                .distinct()
                .toList();
    }

    private Future<@Nullable ApiMessage> handleAfter(
            List<CompletableFuture<Void>> awaited, ApiRequest request, Q body) {
        Executor thread = request.authorizer().mayWait() ? request.authorizerThreads() : workers;
        CompletableFuture<Future<@Nullable ApiMessage>> handled = CompletableFuture.allOf(
                        awaited.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, MAX_WAIT_MS, TimeUnit.MILLISECONDS)
                .thenApplyAsync(ended -> handler.handle(request, body), thread);
        return Future.fromCompletionStage(handled).compose(answer -> answer);
    }
}
