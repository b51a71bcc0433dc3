package io.highwater.scheduling;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats an attempt, with pauses, until it succeeds or the time is over. There is always one attempt, and the last
 * pause is cut short, so that the last attempt begins at the limit. Any thread.
 *
 * @param limitMs from the start of the first attempt
 */
public record Retry(Clock clock, Backoff backoff, long limitMs) {
    /** It may throw to end the loop. */
    @FunctionalInterface
    public interface Attempt<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    /** An attempt that fails by an exception. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws IOException;
    }

    /** With pauses that do not grow. */
    public static Retry every(long pauseMs, long limitMs, Clock clock) {
        return new Retry(clock, Backoff.fixed(pauseMs), limitMs);
    }

    /** Returns the first result that is final, or else the last one. */
    public <T, E extends Exception> T until(Attempt<T, E> attempt, Predicate<T> isFinal)
            throws E, InterruptedException {
        Pauses pauses = begin();
        while (true) {
            T result = attempt.run();
            if (isFinal.test(result) || !pauses.pause()) {
                return result;
            }
        }
    }

    /** Whether the condition has held within the limit. */
    public <E extends Exception> boolean until(Attempt<Boolean, E> condition) throws E, InterruptedException {
        return until(condition, holds -> holds);
    }

    /** Returns the first result, or throws the last failure. An interrupt ends the retries, and stays set. */
    public <T> T call(Call<T> attempt, Predicate<IOException> mayPass) throws IOException {
        Pauses pauses = begin();
        while (true) {
            try {
                return attempt.run();
            } catch (IOException failure) {
                try {
                    if (mayPass.test(failure) && pauses.pause()) {
                        continue;
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                throw failure;
            }
        }
    }

    /**
     * As {@link #until(Attempt, Predicate)}, without blocking. An attempt that fails ends the loop.
     *
     * @param timer runs each attempt but the first
     */
    public <T> CompletableFuture<T> untilAsync(
            Scheduler timer, Supplier<CompletionStage<T>> attempt, Predicate<T> isFinal) {
        // All attempts complete the same future: a chain of futures would grow with each.
        CompletableFuture<T> last = new CompletableFuture<>();
        Pauses pauses = begin();
        new Runnable() {
            @Override
            public void run() {
                var _ = CompletableFuture.completedFuture(attempt)
                        .thenCompose(Supplier::get)
                        .thenAccept(result -> {
                            if (isFinal.test(result) || pauses.isOver()) {
                                last.complete(result);
                            } else {
                                timer.after(pauses.nextMs(), this);
                            }
                        })
                        .exceptionally(failure -> {
                            last.completeExceptionally(failure);
                            return null;
                        });
            }
        }.run();
        return last;
    }

    /** Starts the limit, for a loop that does more between its attempts. */
    public Pauses begin() {
        return new Pauses(this);
    }

    /** The pauses of one loop. One thread at a time. */
    public static final class Pauses {
        private final Retry retry;
        private final long startMs;
        private int count;

        private Pauses(Retry retry) {
            this.retry = retry;
            startMs = retry.clock.monotonicMs();
        }

        /** The time until the limit; 0 after it. */
        public long leftMs() {
            return Math.max(0, retry.limitMs - (retry.clock.monotonicMs() - startMs));
        }

        public boolean isOver() {
            return leftMs() == 0;
        }

        /** Waits for the next attempt. Returns false at once if the time is over. */
        public boolean pause() throws InterruptedException {
            if (isOver()) {
                return false;
            }
            retry.clock.sleep(nextMs());
            return true;
        }

        private long nextMs() {
            return Math.min(retry.backoff.pauseMs(count++), leftMs());
        }
    }
}
