package io.highwater.broker.boot;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Holds the requests that list or create topics until a {@link Preparation} has made its own. Any thread. */
final class TopicGate implements RequestInterceptor {
    /** Then the connection is closed, and its client asks again. */
    private static final long MAX_HOLD_MS = 10_000;

    /** None of them has records, so later requests of their connection may pass them. */
    private static final Set<ApiKeys> HELD = EnumSet.of(
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.STREAMS_GROUP_HEARTBEAT);

    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();
    private final Clock clock;

    TopicGate(Clock clock) {
        this.clock = clock;
    }

    void open() {
        opened.complete(true);
    }

    @Override
    public Future<@Nullable ApiMessage> intercept(
            ApiRequest request, Executor loop, Supplier<Future<@Nullable ApiMessage>> onward) {
        if (opened.isDone() || !HELD.contains(request.api())) {
            return onward.get();
        }
        Promise<Void> turn = Promise.promise();
        var unused = clock.completeOnTimeout(opened.copy(), false, MAX_HOLD_MS).thenRunAsync(turn::complete, loop);
        return turn.future()
                .compose(nothing -> opened.isDone()
                        ? onward.get()
                        : Future.failedFuture(new UnanswerableException(
                                Errors.BROKER_NOT_AVAILABLE, "this broker has not created its topics yet")));
    }
}
