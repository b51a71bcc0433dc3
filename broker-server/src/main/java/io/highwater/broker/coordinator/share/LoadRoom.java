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

    /** So many characters of a group id need the heap of one more. */
    private static final int ID_CHARS_PER_LOAD = 1 << 10;

    private final long max;
    private final Map<Object, Integer> byClient = new HashMap<>();
    private long used;

    public LoadRoom(long heapBytes) {
        this.max = heapBytes / HEAP_BYTES_PER_LOAD;
    }

    /** If true, {@link #release} must be called later. */
    synchronized boolean take(Object client, String group) {
        if (byClient.getOrDefault(client, 0) >= max - used) {
            return false;
        }
        byClient.merge(client, loads(group), Integer::sum);
        used += loads(group);
        return true;
    }

    synchronized void release(Object client, String group) {
        byClient.computeIfPresent(client, (same, had) -> had == loads(group) ? null : had - loads(group));
        used -= loads(group);
    }

    private static int loads(String group) {
        return 1 + group.length() / ID_CHARS_PER_LOAD;
    }

    /** A sentence for clients. */
    String limit() {
        return "The broker loads at most " + max + " share partitions at once, and for one user and address at most as"
                + " many as it leaves free.";
    }
}
