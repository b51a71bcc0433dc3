package io.highwater.broker.api;

import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Holds a response back only to save its client a retry, where Kafka answers at once. All such waits of a request end
 * {@link #MAX_MS} after its arrival, or after half of the timeout that it names.
 *
 * <p>There is one instance for each thing that requests wait for, such as one other broker. It is slow if it has
 * used up a wait, or needed over {@link #SLOW_MS} twice in a row; once is usual in a new process. Requests then wait
 * only {@link #WHILE_SLOW_MS} for it, until it is faster again. Any thread.
 */
public final class RetryWait {
    public static final long MAX_MS = 2_000;
    public static final long SLOW_MS = 1_000;

    /** Not 0, so that the first request after a recovery is served as usual. */
    public static final long WHILE_SLOW_MS = 250;

    /** A slow case counts for so long. */
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Backoff BACKOFF = new Backoff(1, 50);

    private final Clock clock;
    private volatile long slowUntilNanos;
    private volatile boolean wasLate;

    public RetryWait(Clock clock) {
        this.clock = clock;
        this.slowUntilNanos = clock.nanos();
    }

    /** Completes when the event has succeeded or failed, or when the request may wait no longer. Never fails. */
    public Future<Void> until(ApiRequest request, Future<?> event) {
        if (event.isComplete()) {
            return Future.succeededFuture();
        }
        long leftMs = Math.min(MAX_MS, timeoutMs(request.body()) / 2) - clock.msSince(request.arrivalNanos());
        long waitMs = clock.nanos() - slowUntilNanos < 0 ? Math.min(leftMs, WHILE_SLOW_MS) : leftMs;
        measure(event);
        long startNanos = clock.nanos();
        if (waitMs <= 0) {
            return Future.succeededFuture();
        }
        Promise<Void> done = Promise.promise();
        event.onComplete(ended -> done.tryComplete());
        clock.after(waitMs, () -> {
            if (!event.isComplete() && clock.msSince(startNanos) >= SLOW_MS) {
                onSlow();
            }
            done.tryComplete();
        });
        return done.future();
    }

    /** As {@link #until}, but never shortened: for a refusal that makes some clients fail. */
    public static Future<Void> inFull(Clock clock, ApiRequest request, Future<?> event) {
        return new RetryWait(clock).until(request, event);
    }

    /** As {@link #until}, for a condition that is checked again and again. */
    public Future<Void> untilTrue(ApiRequest request, BooleanSupplier condition) {
        return untilConfirmed(request, () -> Future.succeededFuture(condition.getAsBoolean()));
    }

    /** The same for a condition that takes time to check. A failed check ends the wait. */
    public Future<Void> untilConfirmed(ApiRequest request, Supplier<Future<Boolean>> condition) {
        var holds = new Retry(clock, BACKOFF, MAX_MS)
                .untilAsync(clock, () -> condition.get().toCompletionStage(), isTrue -> isTrue);
        return until(request, Future.fromCompletionStage(holds));
    }

    /** Goes on with a request after a wait, on a thread that may ask the authorizer. */
    public static <T extends @Nullable Object> Future<T> then(
            Future<?> wait, ApiRequest request, Supplier<Future<T>> next) {
        return Future.fromCompletionStage(
                        wait.toCompletionStage().thenApplyAsync(ended -> next.get(), request.authorizerThreads()))
                .compose(response -> response);
    }

    private void measure(Future<?> event) {
        AtomicBoolean isJudged = new AtomicBoolean();
        event.onComplete(ended -> {
            if (!isJudged.getAndSet(true) && ended.succeeded()) {
                wasLate = false;
                slowUntilNanos = clock.nanos();
            }
        });
        clock.after(SLOW_MS, () -> {
            if (!isJudged.getAndSet(true)) {
                if (wasLate) {
                    onSlow();
                }
                wasLate = true;
            }
        });
    }

    private void onSlow() {
        slowUntilNanos = clock.nanos() + REMEMBERED_NANOS;
    }

    private static int timeoutMs(ApiMessage body) {
        return switch (ApiKeys.forId(body.apiKey())) {
            case CREATE_TOPICS -> ((CreateTopicsRequestData) body).timeoutMs();
            case CREATE_PARTITIONS -> ((CreatePartitionsRequestData) body).timeoutMs();
            case DELETE_TOPICS -> ((DeleteTopicsRequestData) body).timeoutMs();
            case ELECT_LEADERS -> ((ElectLeadersRequestData) body).timeoutMs();
            case ALTER_PARTITION_REASSIGNMENTS -> ((AlterPartitionReassignmentsRequestData) body).timeoutMs();
            case UPDATE_FEATURES -> ((UpdateFeaturesRequestData) body).timeoutMs();

            default -> Integer.MAX_VALUE;
        };
    }
}
