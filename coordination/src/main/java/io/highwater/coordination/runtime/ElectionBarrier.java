package io.highwater.coordination.runtime;

import io.highwater.scheduling.Clock;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Holds requests between an election and the start of loading. The partitions become ready one after the other, and a
 * client that has a response from one must not get NOT_COORDINATOR from the next. Held requests continue in their
 * order.
 *
 * <p>A request only queues work in the library, so it may run under this object's lock. Any thread; guarded by itself.
 * Hot: {@link #ask}.
 */
final class ElectionBarrier {
    /** Longer than a busy machine stands still now and then, and shorter than clients wait for a response. */
    private static final long LONGEST_HOLD_MS = 5_000;

    private final long longestHoldMs;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private volatile boolean holding;
    private int open;
    private int hold;

    ElectionBarrier() {
        this(LONGEST_HOLD_MS);
    }

    /** @param longestHoldMs the maximum time to hold requests */
    ElectionBarrier(long longestHoldMs) {
        this.longestHoldMs = longestHoldMs;
    }

    /** Adds a load to wait for. */
    synchronized void begin() {
        if (open++ == 0) {
            int thisHold = ++hold;
            holding = true;
            Clock.SYSTEM.delayed(longestHoldMs).execute(() -> giveUp(thisHold));
        }
    }

    /** One thing less. */
    synchronized void end() {
        if (open == 0) {
            throw new IllegalStateException("ended more often than begun");
        }
        if (--open == 0) {
            release();
        }
    }

    private synchronized void giveUp(int thisHold) {
        if (thisHold == hold) {
            release();
        }
    }

    private void release() {
        while (!held.isEmpty()) {
            held.remove().run();
        }
        holding = false;
    }

    /** Sends the request now, or as soon as all loads have started. */
    <T> CompletableFuture<T> ask(Supplier<CompletableFuture<T>> request) {
        if (!holding) {
            return request.get();
        }
        synchronized (this) {
            if (!holding) {
                return request.get();
            }
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletableFuture<T> answer = turn.thenCompose(now -> request.get());
            held.add(() -> turn.complete(null));
            return answer;
        }
    }
}
