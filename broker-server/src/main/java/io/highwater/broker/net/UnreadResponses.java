package io.highwater.broker.net;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of responses that clients do not read. Above the limit, the connections that stopped reading first
 * are closed, except the last one. Records of fetches do not count, because they are in files. Any thread.
 */
final class UnreadResponses {
    private final long limitBytes;

    /** In the order in which they stopped reading. */
    private final Map<Runnable, Long> unread = new LinkedHashMap<>();

    private long bytes;

    UnreadResponses(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * A client reads its responses too slowly. {@link #remove} must be called later.
     *
     * @param close closes the connection and identifies it here; called at most once, on any thread
     */
    void add(Runnable close, long sizeBytes) {
        List<Runnable> slowest = new ArrayList<>();
        synchronized (this) {
            bytes += sizeBytes;
            unread.merge(close, sizeBytes, Long::sum);
            while (bytes > limitBytes && unread.size() > 1) {
                Runnable first = unread.keySet().iterator().next();
                forget(first);
                slowest.add(first);
            }
        }
        slowest.forEach(Runnable::run);
    }

    /** The client has read almost everything, or has disconnected. */
    synchronized void remove(Runnable close) {
        forget(close);
    }

    private void forget(Runnable close) {
        Long sizeBytes = unread.remove(close);
        if (sizeBytes != null) {
            bytes -= sizeBytes;
        }
    }
}
