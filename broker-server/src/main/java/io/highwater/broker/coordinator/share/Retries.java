package io.highwater.broker.coordinator.share;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Deadlines;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;

/**
 * Repeats a request to a leader or coordinator that may be moving, with growing pauses.
 *
 * @param maxMs no attempt begins later than this after the first
 */
record Retries(Deadlines deadlines, Clock clock, long maxMs) {
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(10, 2, 500, 0);

    /** Completes with the first result that need not be repeated, or the last one. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> attempt, Predicate<T> isRepeated) {
        CompletableFuture<T> last = new CompletableFuture<>();
        run(attempt, isRepeated, clock.monotonicMs() + maxMs, 0, last);
        return last;
    }

    /** All attempts complete the same future: a chain of them would grow with each. */
    private <T> void run(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<T> isRepeated,
            long endMs,
            int failures,
            CompletableFuture<T> last) {
        var unused = CompletableFuture.completedFuture(attempt)
                .thenCompose(Supplier::get)
                .thenAccept(result -> {
                    long pauseMs = BACKOFF.backoff(failures);
                    if (isRepeated.test(result) && clock.monotonicMs() + pauseMs < endMs) {
                        deadlines.set(new Alarm(() -> run(attempt, isRepeated, endMs, failures + 1, last)), pauseMs);
                    } else {
                        last.complete(result);
                    }
                })
                .exceptionally(failure -> {
                    last.completeExceptionally(failure);
                    return null;
                });
    }
}
