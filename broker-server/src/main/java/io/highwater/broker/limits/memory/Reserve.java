package io.highwater.broker.limits.memory;

import io.highwater.broker.limits.queue.FairQueue;
import java.util.HashMap;
import java.util.Map;

/** One reserve of a {@link MemoryPool}: who has how much of it, and who waits for it. Guarded by the pool. */
final class Reserve {
    final FairQueue<MemoryPool.Holding> line = new FairQueue<>();

    private final Map<Object, Long> byClient = new HashMap<>();
    private final int partsForClients;
    private long maxBytes;
    private long usedBytes;

    /** @param partsForClients one client may have one of so many parts */
    Reserve(int partsForClients) {
        this.partsForClients = partsForClients;
    }

    void setMaxBytes(long bytes) {
        maxBytes = bytes;
    }

    long maxBytesOfOne() {
        return maxBytes / partsForClients;
    }

    long usedBytes(Object client) {
        return byClient.getOrDefault(client, 0L);
    }

    long freeBytes() {
        return maxBytes - usedBytes;
    }

    /** What a client may still have, if the others leave it. */
    long allowedBytes(Object client) {
        return maxBytesOfOne() - usedBytes(client);
    }

    /** @param bytes negative to give them back */
    void add(Object client, long bytes) {
        if (bytes != 0) {
            byClient.merge(client, bytes, (had, more) -> had + more == 0 ? null : had + more);
            usedBytes += bytes;
        }
    }
}
