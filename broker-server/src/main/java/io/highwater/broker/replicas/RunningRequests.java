package io.highwater.broker.replicas;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the requests that began between two {@link MovePauses}, until they are answered. Any thread. Hot. */
public final class RunningRequests {
    private final long number;

    /** One more while requests may join. */
    private final AtomicInteger count = new AtomicInteger(1);

    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    RunningRequests(long number) {
        this.number = number;
    }

    /** How many pauses have begun before these requests. */
    long number() {
        return number;
    }

    void enter() {
        count.incrementAndGet();
    }

    /** One of the requests is answered. */
    public void leave() {
        if (count.decrementAndGet() == 0) {
            answered.complete(null);
        }
    }

    /** New requests join others from now on. Completes when all of these are answered. */
    CompletableFuture<Void> close() {
        leave();
        return answered;
    }
}
