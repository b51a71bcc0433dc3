package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.wire.frame.LeasedRecords;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A request that waits before its handler. Any thread may decide once what happens to it. */
final class WaitingRequest {
    private final ApiRequest request;
    private final OptionalInt sourceBroker;
    private final Set<String> topics;
    private final Executor loop;
    private final Supplier<Future<@Nullable ApiMessage>> handler;
    private final Promise<@Nullable ApiMessage> answer = Promise.promise();
    private final AtomicBoolean decided = new AtomicBoolean();
    private Runnable onDecided = () -> {};

    /** @param loop on which the handler must be called */
    WaitingRequest(
            ApiRequest request,
            OptionalInt sourceBroker,
            Set<String> topics,
            Executor loop,
            Supplier<Future<@Nullable ApiMessage>> handler) {
        this.request = request;
        this.sourceBroker = sourceBroker;
        this.topics = topics;
        this.loop = loop;
        this.handler = handler;
    }

    ApiMessage body() {
        return request.body();
    }

    ApiKeys api() {
        return request.api();
    }

    String clientId() {
        return request.clientId();
    }

    /** The broker that has sent it; empty for a client. */
    OptionalInt sourceBroker() {
        return sourceBroker;
    }

    /** Names of its topics; empty if they are unknown. */
    Set<String> topics() {
        return topics;
    }

    Future<@Nullable ApiMessage> answer() {
        return answer.future();
    }

    /** Sets what to run on the event loop when the next request of the connection may be handled. */
    void onDecided(Runnable next) {
        onDecided = next;
    }

    boolean isDecided() {
        return decided.get();
    }

    /** Passes it to its handler. */
    void pass() {
        pass(UnaryOperator.identity());
    }

    /** Passes it to its handler, and sends what {@code change} makes of the handler's response. */
    void pass(UnaryOperator<Future<@Nullable ApiMessage>> change) {
        decide(() -> change.apply(handler.get()).onComplete(answer));
    }

    /** Passes it to its handler, and closes its connection instead of sending the response. */
    void loseResponse() {
        pass(handled -> handled.transform(result -> {
            LeasedRecords.releaseAll(result.result());
            return Future.failedFuture(lostConnection());
        }));
    }

    /** Answers it with an error. */
    void fail(InjectedError error) {
        decide(() -> error.answer(request, handler).onComplete(answer));
    }

    /** Closes its connection. */
    void disconnect() {
        decide(() -> answer.fail(lostConnection()));
    }

    private static UnanswerableException lostConnection() {
        return new UnanswerableException(Errors.NETWORK_EXCEPTION, "a fault of the test");
    }

    /** Drops it, because its broker has ended. On any thread, not on its event loop. */
    void drop() {
        if (decided.compareAndSet(false, true)) {
            answer.fail(new IOException("the broker ends"));
        }
    }

    private void decide(Runnable what) {
        if (!decided.compareAndSet(false, true)) {
            return;
        }
        try {
            loop.execute(() -> {
                try {
                    what.run();
                } catch (RuntimeException e) {
                    answer.tryFail(e);
                } finally {
                    onDecided.run();
                }
            });
        } catch (RejectedExecutionException e) {
            answer.tryFail(e); // its broker has ended
        }
    }

    @Override
    public String toString() {
        return request.api().name
                + (sourceBroker.isPresent()
                        ? " from broker " + sourceBroker.getAsInt()
                        : " from \"" + clientId() + "\"")
                + (topics.isEmpty() ? "" : " on " + String.join(", ", topics));
    }
}
