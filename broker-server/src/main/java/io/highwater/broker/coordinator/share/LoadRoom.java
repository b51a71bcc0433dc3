package io.highwater.broker.coordinator.share;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits how many share partitions wait for their state. The room of sessions does not, because a load goes on when its
 * session has ended, for seconds if the coordinator is away. A client gets at most as many as it leaves free. Any thread.
 */
public final class LoadRoom {
    /** A sixteenth of the heap, with 2 KiB for a share partition and its request. */
    private static final int HEAP_BYTES_PER_LOAD = 32 << 10;

    private final long max;
    private final Map<Object, Integer> byClient = new HashMap<>();
    private long used;

    public LoadRoom(long heapBytes) {
        this.max = heapBytes / HEAP_BYTES_PER_LOAD;
    }

    /** If true, {@link #release} must be called later. */
    synchronized boolean take(Object client) {
        if (byClient.getOrDefault(client, 0) >= max - used) {
            return false;
        }
        byClient.merge(client, 1, Integer::sum);
        used++;
        return true;
    }

    synchronized void release(Object client) {
        byClient.computeIfPresent(client, (same, loads) -> loads == 1 ? null : loads - 1);
        used--;
    }

    /** A sentence for clients. */
    String limit() {
        return "The broker loads at most " + max + " share partitions at once, and for one user and address at most as"
                + " many as it leaves free.";
    }
}
