package io.highwater.broker.coordinator.share;

import io.highwater.broker.time.Clock;
import io.highwater.broker.time.Deadlines;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a request to a leader or coordinator that may be moving, with growing pauses.
 *
 * @param maxMs no attempt begins later than this after the first
 */
record Retries(Deadlines deadlines, Clock clock, long maxMs) {
    private static final long FIRST_PAUSE_MS = 10;
    private static final long MAX_PAUSE_MS = 500;

    /** Completes with the first result that need not be repeated, or the last one. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> attempt, Predicate<T> isRepeated) {
        return run(attempt, isRepeated, clock.monotonicMs() + maxMs, FIRST_PAUSE_MS);
    }

    private <T> CompletableFuture<T> run(
            Supplier<CompletableFuture<T>> attempt, Predicate<T> isRepeated, long endMs, long pauseMs) {
        return attempt.get().thenCompose(result -> {
            if (!isRepeated.test(result) || clock.monotonicMs() + pauseMs >= endMs) {
                return CompletableFuture.completedFuture(result);
            }
            long nextPauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
            return pause(pauseMs).thenCompose(over -> run(attempt, isRepeated, endMs, nextPauseMs));
        });
    }

    private CompletableFuture<Void> pause(long pauseMs) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        deadlines.set(new Alarm(() -> over.complete(null)), pauseMs);
        return over;
    }
}
