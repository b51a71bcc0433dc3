package io.highwater.broker.net;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connections that wait for memory, in the order of their arrival. No method looks at all of them, because each release
 * of memory comes here. Not thread-safe.
 */
final class MemoryWaiters {
    private final Map<Object, Waiter> byConnection = new LinkedHashMap<>();

    /** No set is empty. */
    private final Map<Object, Set<Waiter>> byClient = new LinkedHashMap<>();

    record Waiter(Object connection, Object client, int sizeBytes, Runnable wakeUp) {}

    /** A connection waits at most once. */
    void add(Waiter waiter) {
        remove(waiter.connection);
        byConnection.put(waiter.connection, waiter);
        byClient.computeIfAbsent(waiter.client, same -> new LinkedHashSet<>()).add(waiter);
    }

    /** Does nothing if it does not wait. The other connections of its client go behind those of other clients. */
    void remove(Object connection) {
        Waiter waiter = byConnection.remove(connection);
        if (waiter != null) {
            Set<Waiter> ofClient = Objects.requireNonNull(byClient.remove(waiter.client));
            ofClient.remove(waiter);
            if (!ofClient.isEmpty()) {
                byClient.put(waiter.client, ofClient);
            }
        }
    }

    @Nullable
    Waiter first() {
        return byConnection.isEmpty() ? null : byConnection.values().iterator().next();
    }

    /** The first one of the next client that is not among these. */
    @Nullable
    Waiter firstExcept(Set<Object> clients) {
        for (Map.Entry<Object, Set<Waiter>> ofClient : byClient.entrySet()) {
            if (!clients.contains(ofClient.getKey())) {
                return ofClient.getValue().iterator().next();
            }
        }
        return null;
    }

    int size() {
        return byConnection.size();
    }
}
