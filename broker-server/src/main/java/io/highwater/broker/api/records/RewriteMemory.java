package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.storage.validation.RewriteRoom;
import org.jspecify.annotations.Nullable;

/** The heap for the one batch of a request that is rewritten. It waits only while it has none. One thread at a time. */
final class RewriteMemory implements RewriteRoom {
    private final ApiRequest request;
    private @Nullable Holding holding;
    private int missingBytes;

    RewriteMemory(ApiRequest request) {
        this.request = request;
    }

    @Override
    public long maxBytes() {
        return HeapBound.REWRITTEN_BATCH.bytes();
    }

    @Override
    public boolean tryTake(int bytes) {
        holding = holding == null ? request.memory().forRewrites() : holding;
        boolean hasRoom = holding == null || bytes <= holding.bytes() || holding.tryTake(bytes - holding.bytes());
        missingBytes = hasRoom ? 0 : bytes;
        return hasRoom;
    }

    /** Runs the task on any thread, as soon as the last batch that was postponed has room. */
    void whenReady(Runnable task) {
        release();
        if (holding == null || missingBytes == 0 || holding.takeOrWait(missingBytes, task)) {
            task.run();
        }
    }

    void release() {
        if (holding != null) {
            holding.releaseAll();
        }
    }
}
