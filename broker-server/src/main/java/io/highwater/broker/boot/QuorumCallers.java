package io.highwater.broker.boot;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestInterceptor;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Gets the requests to a controller that has no metadata log yet, and notices those that only a quorum that exists can
 * cause. Its leader calls each voter that does not fetch, and its candidates ask for votes.
 */
final class QuorumCallers implements RequestInterceptor {
    /** With default timeouts a leader calls every second, and a candidate every one or two. */
    private static final long LISTEN_MS = 3_000;

    private final CompletableFuture<Optional<String>> caller = new CompletableFuture<>();
    private final CompletableFuture<Long> firstResponseAtNanos = new CompletableFuture<>();
    private final Clock clock;

    QuorumCallers(Clock clock) {
        this.clock = clock;
    }

    @Override
    public Future<@Nullable ApiMessage> intercept(
            ApiRequest request, Executor loop, Supplier<Future<@Nullable ApiMessage>> onward) {
        if (request.api() == ApiKeys.API_VERSIONS) {
            return onward.get().onComplete(done -> firstResponseAtNanos.complete(clock.nanos()));
        }
        if (request.api() == ApiKeys.BEGIN_QUORUM_EPOCH
                || request.api() == ApiKeys.VOTE
                || hasMetadata(request.body())) {
            caller.complete(Optional.of(request.client().address().getHostString()));
        }
        return Promise.<@Nullable ApiMessage>promise().future(); // the connection is closed soon
    }

    /**
     * The address of the first such caller. Blocks. The time counts anew from the first response, because a node that
     * has just started on a busy machine may need longer for it than its caller waits.
     */
    Optional<String> await() {
        long startNanos = clock.nanos();
        return listenFrom(startNanos).or(() -> listenFrom(firstResponseAtNanos.getNow(startNanos)));
    }

    private Optional<String> listenFrom(long startNanos) {
        return clock.completeOnTimeout(caller.copy(), Optional.empty(), LISTEN_MS - clock.msSince(startNanos))
                .join();
    }

    /** Nodes that wait for a new quorum fetch too, but from offset 0. */
    private static boolean hasMetadata(ApiMessage request) {
        return request instanceof FetchRequestData fetch
                && fetch.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(log -> log.fetchOffset() > 0);
    }
}
