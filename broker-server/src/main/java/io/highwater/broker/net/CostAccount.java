package io.highwater.broker.net;

import io.highwater.broker.api.Client.Owner;
import io.highwater.wire.frame.LimitException;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap that the unanswered requests of all connections become together: their fields, the work on them and
 * their responses. A client gets at most as much as it leaves free, so there is always room for another one. Any thread.
 */
public final class CostAccount {
    /** A request of up to this cost is ordinary: a fetch of 2,000 partitions. */
    static final int ORDINARY_BYTES = 1 << 20;

    /** For ordinary requests, a client gets this many times what it leaves free, so its large ones leave room for them. */
    private static final int ORDINARY_FACTOR = 3;

    private static final int PART_OF_HEAP = 4;
    private static final long MIN_LIMIT_BYTES = 32L << 20;

    private final long limitBytes;
    private final Map<Owner, Long> byOwner = new HashMap<>();

    /** Written under the lock. */
    private volatile long usedBytes;

    CostAccount(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** An account of a quarter of the max heap. */
    public static CostAccount ofHeap() {
        return new CostAccount(Math.max(MIN_LIMIT_BYTES, Runtime.getRuntime().maxMemory() / PART_OF_HEAP));
    }

    /**
     * Adds to the cost of a request.
     *
     * @param requestBytes what the request costs then
     * @throws LimitException if its client would have too much
     */
    synchronized void take(Owner owner, long moreBytes, long requestBytes) {
        long ownerBytes = byOwner.getOrDefault(owner, 0L) + moreBytes;
        long freeBytes = limitBytes - usedBytes - moreBytes;
        if (ownerBytes > freeBytes * (requestBytes <= ORDINARY_BYTES ? ORDINARY_FACTOR : 1)) {
            throw new LimitException("the unanswered requests of this user and address would become over "
                    + (ownerBytes >> 10) + " KiB of heap, and leave others too little of the " + (limitBytes >> 20)
                    + " MiB for all requests, a quarter of the max heap");
        }
        byOwner.put(owner, ownerBytes);
        usedBytes += moreBytes;
    }

    synchronized void release(Owner owner, long bytes) {
        byOwner.computeIfPresent(owner, (same, held) -> held == bytes ? null : held - bytes);
        usedBytes -= bytes;
    }

    /** Whether clients that wait for a response should not send more requests meanwhile. */
    boolean isTight() {
        return usedBytes > limitBytes / 4;
    }

    /** The cost of all unanswered requests, without small ones. */
    public long usedBytes() {
        return usedBytes;
    }

    /** The limit for all clients together. */
    public long limitBytes() {
        return limitBytes;
    }
}
