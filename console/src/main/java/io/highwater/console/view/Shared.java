package io.highwater.console.view;

import io.highwater.scheduling.Clock;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Shares one expensive answer among all requests that come at the same time or shortly after. Any thread. */
public final class Shared<T> {
    /** So long after it has come, an answer is given to other requests. */
    private static final long FRESH_NANOS = 500_000_000;

    /** A large answer is kept longer, so that it takes a bounded share of a core. */
    private static final long NANOS_PER_ENTRY = 250_000;

    private static final long MOST_FRESH_NANOS = 5_000_000_000L;

    private final LongSupplier clockNanos;
    private final ToIntFunction<T> entries;
    private @Nullable Asked last;

    /** Has no answer yet. */
    public Shared(Clock clock) {
        this(clock::nanos, answer -> 0);
    }

    /** @param entries how many topics, groups or offsets an answer has */
    Shared(LongSupplier clockNanos, ToIntFunction<T> entries) {
        this.clockNanos = clockNanos;
        this.entries = entries;
    }

    private final class Asked {
        final CompletionStage<T> answer;
        private volatile boolean done;
        private volatile long staleAtNanos;

        Asked(CompletionStage<T> answer) {
            this.answer = answer.whenComplete((value, failure) -> {
                long bySize = failure == null ? entries.applyAsInt(value) * NANOS_PER_ENTRY : 0;
                staleAtNanos = clockNanos.getAsLong() + Math.max(FRESH_NANOS, Math.min(bySize, MOST_FRESH_NANOS));
                done = true;
            });
        }

        boolean isFresh() {
            return !done || clockNanos.getAsLong() - staleAtNanos < 0;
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
