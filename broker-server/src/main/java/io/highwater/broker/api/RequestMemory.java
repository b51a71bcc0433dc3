package io.highwater.broker.api;

import io.highwater.broker.limits.memory.MemoryPool.Holding;
import org.jspecify.annotations.Nullable;

/** What a handler can tell and learn about the memory of its request. Any thread. */
public interface RequestMemory {
    /** For a request that has not come over a connection. */
    RequestMemory NONE = new RequestMemory() {
        @Override
        public void waits(int partitions, Runnable answerEarly) {}

        @Override
        public void whenReleased(Runnable action) {
            action.run();
        }
    };

    /**
     * A fetch begins to wait for records.
     *
     * @param partitions all that it watches, also those that only its session names
     * @param answerEarly idempotent; runs on any thread if other requests need the memory
     */
    void waits(int partitions, Runnable answerEarly);

    /** An empty holding for batches that are rewritten, which the handler must release. Null if nothing is counted. */
    default @Nullable Holding forRewrites() {
        return null;
    }

    /** Takes one idempotent action, and runs it on any thread once the response is written or dropped. */
    void whenReleased(Runnable action);
}
