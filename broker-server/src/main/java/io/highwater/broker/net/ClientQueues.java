package io.highwater.broker.net;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A queue in which clients take turns, so that one with many items does not delay the others. Not thread-safe. */
final class ClientQueues<T> {
    /** In the order of their turns. No queue is empty. */
    private final Map<Object, ArrayDeque<T>> byClient = new LinkedHashMap<>();

    private int size;

    void add(Object client, T item) {
        byClient.computeIfAbsent(client, same -> new ArrayDeque<>(1)).add(item);
        size++;
    }

    /** Removes the oldest item of the client whose turn it is. Null if there is none. */
    @Nullable
    T poll() {
        if (size == 0) {
            return null;
        }
        Object client = byClient.keySet().iterator().next();
        ArrayDeque<T> items = byClient.remove(client);
        T oldest = items.remove();
        if (!items.isEmpty()) {
            byClient.put(client, items);
        }
        size--;
        return oldest;
    }

    /** Removes the oldest item of the client that has most. There must be one. */
    T removeFromLongest() {
        Map.Entry<Object, ArrayDeque<T>> longest = byClient.entrySet().stream()
                .max(Comparator.comparingInt(entry -> entry.getValue().size()))
                .orElseThrow();
        T oldest = longest.getValue().remove();
        if (longest.getValue().isEmpty()) {
            byClient.remove(longest.getKey());
        }
        size--;
        return oldest;
    }

    int size() {
        return size;
    }
}
