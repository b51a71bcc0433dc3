package io.highwater.broker.backup.store;

import java.io.IOException;

/**
 * How a call to the store outlasts transient failures.
 *
 * @param waitMs how long it is tried again, from its first failure on
 */
public record StoreRetries(long waitMs, Listener listener) {
    /** Of {@code --wait}. */
    public static final int DEFAULT_WAIT_SECONDS = 60;

    static final StoreRetries NONE = new StoreRetries(0, reason -> {});

    /** Called before each new attempt, by the thread that waits for the call. */
    @FunctionalInterface
    public interface Listener {
        /** May end the call by an exception. */
        void onRetry(String reason) throws IOException;
    }
}
