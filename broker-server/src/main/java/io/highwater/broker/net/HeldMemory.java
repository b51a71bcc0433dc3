package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits memory that connections hold for as long as their clients like: unread responses, or large logins. Above the
 * limit, the client that has most of it loses the connection that has held some for longest. The last connection stays.
 * Any thread.
 */
final class HeldMemory {

    private final long limitBytes;
    /** In the order in which they began to hold memory. */
    private final Map<Runnable, Held> held = new LinkedHashMap<>();

    private long bytes;

    private record Held(Client.Owner owner, long sizeBytes) {}

    HeldMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * A connection holds more. {@link #release} or {@link #remove} must be called later.
     *
     * @param close closes the connection and identifies it here; called at most once, on any thread
     */
    void add(Client.Owner owner, Runnable close, long sizeBytes) {
        List<Runnable> closing = new ArrayList<>();
        synchronized (this) {
            bytes += sizeBytes;
            held.merge(close, new Held(owner, sizeBytes), (old, more) -> new Held(owner, old.sizeBytes + sizeBytes));
            while (bytes > limitBytes && held.size() > 1) {
                Runnable first = firstOfLargestClient();
                remove(first);
                closing.add(first);
            }
        }
        closing.forEach(Runnable::run);
    }

    /** A connection holds less. */
    synchronized void release(Runnable close, long sizeBytes) {
        Held its = held.get(close);
        if (its == null || its.sizeBytes <= sizeBytes) {
            remove(close);
        } else {
            held.put(close, new Held(its.owner, its.sizeBytes - sizeBytes));
            bytes -= sizeBytes;
        }
    }

    /** A connection holds nothing any more. */
    synchronized void remove(Runnable close) {
        Held its = held.remove(close);
        if (its != null) {
            bytes -= its.sizeBytes;
        }
    }

    private Runnable firstOfLargestClient() {
        Map<Client.Owner, Long> byOwner = new HashMap<>();
        held.values().forEach(each -> byOwner.merge(each.owner, each.sizeBytes, Long::sum));
        long most = Collections.max(byOwner.values());
        return held.entrySet().stream()
                .filter(each -> byOwner.getOrDefault(each.getValue().owner, 0L) == most)
                .findFirst()
                .orElseThrow()
                .getKey();
    }
}
