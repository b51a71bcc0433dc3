package io.highwater.broker.net;

import io.highwater.broker.api.Client.Owner;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the requests that still wait although their connection has closed, such as a join or a write that cannot be taken
 * back. Each keeps that connection in the heap, and small ones are in no other account. Any thread.
 */
final class AbandonedRequests {
    /** A sixteenth of the heap, with 8 KiB for a request and its connection. */
    private static final int HEAP_BYTES_PER_REQUEST = 128 << 10;

    private final long maxPerClient;
    private final Map<Owner, Integer> byOwner = new ConcurrentHashMap<>();

    AbandonedRequests(long maxPerClient) {
        this.maxPerClient = maxPerClient;
    }

    static AbandonedRequests ofHeap() {
        return new AbandonedRequests(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_REQUEST);
    }

    void add(Owner owner) {
        byOwner.merge(owner, 1, Integer::sum);
    }

    void remove(Owner owner) {
        byOwner.computeIfPresent(owner, (same, count) -> count == 1 ? null : count - 1);
    }

    /** Whether the next request of this client is refused. Hot. */
    boolean areTooMany(Owner owner) {
        return byOwner.getOrDefault(owner, 0) >= maxPerClient;
    }

    /** Why it is refused. */
    String limit() {
        return maxPerClient + " requests of this user and address still wait, although their connections have closed";
    }
}
