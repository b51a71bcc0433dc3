package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the memory of responses that clients do not read. Above the limit, the client that has most of it loses the
 * connection that stopped reading first. The last connection stays. Records of fetches do not count, because they are in
 * files. Any thread.
 */
final class UnreadResponses {

    private final long limitBytes;
    /** In the order in which they stopped reading. */
    private final Map<Runnable, Unread> unread = new LinkedHashMap<>();

    private long bytes;

    private record Unread(Client.Owner owner, long sizeBytes) {}

    UnreadResponses(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * The socket has not taken responses at once. {@link #onSent} or {@link #remove} must be called later.
     *
     * @param close closes the connection and identifies it here; called at most once, on any thread
     */
    void add(Client.Owner owner, Runnable close, long sizeBytes) {
        List<Runnable> slowest = new ArrayList<>();
        synchronized (this) {
            bytes += sizeBytes;
            unread.merge(
                    close, new Unread(owner, sizeBytes), (old, more) -> new Unread(owner, old.sizeBytes + sizeBytes));
            while (bytes > limitBytes && unread.size() > 1) {
                Runnable first = firstOfLargestClient();
                remove(first);
                slowest.add(first);
            }
        }
        slowest.forEach(Runnable::run);
    }

    /** The socket has taken responses that were added. */
    synchronized void onSent(Runnable close, long sizeBytes) {
        Unread its = unread.get(close);
        if (its == null || its.sizeBytes <= sizeBytes) {
            remove(close);
        } else {
            unread.put(close, new Unread(its.owner, its.sizeBytes - sizeBytes));
            bytes -= sizeBytes;
        }
    }

    /** The client has disconnected. */
    synchronized void remove(Runnable close) {
        Unread its = unread.remove(close);
        if (its != null) {
            bytes -= its.sizeBytes;
        }
    }

    private Runnable firstOfLargestClient() {
        Map<Client.Owner, Long> byOwner = new HashMap<>();
        unread.values().forEach(each -> byOwner.merge(each.owner, each.sizeBytes, Long::sum));
        long most = Collections.max(byOwner.values());
        return unread.entrySet().stream()
                .filter(each -> byOwner.getOrDefault(each.getValue().owner, 0L) == most)
                .findFirst()
                .orElseThrow()
                .getKey();
    }
}
