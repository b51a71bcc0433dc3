package io.highwater.console.view;

import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares one expensive answer among all requests that come at the same time or shortly after. Any thread. */
public final class Shared<T> {
    /** So long after it has come, an answer is given to other requests. */
    private static final long FRESH_NANOS = 500_000_000;

    private final LongSupplier clockNanos;
    private @Nullable Asked last;

    /** Has no answer yet. */
    public Shared() {
        this(System::nanoTime);
    }

    Shared(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    private final class Asked {
        final CompletionStage<T> answer;
        private volatile boolean done;
        private volatile long doneAtNanos;

        Asked(CompletionStage<T> answer) {
            this.answer = answer.whenComplete((value, failure) -> {
                doneAtNanos = clockNanos.getAsLong();
                done = true;
            });
        }

        boolean isFresh() {
            return !done || clockNanos.getAsLong() - doneAtNanos < FRESH_NANOS;
        }
    }

    /** The answer that is under way or fresh, or else a new one. */
    public synchronized CompletionStage<T> get(Supplier<CompletionStage<T>> asking) {
        Asked known = last;
        if (known == null || !known.isFresh()) {
            known = new Asked(asking.get());
            last = known;
        }
        return known.answer;
    }
}
