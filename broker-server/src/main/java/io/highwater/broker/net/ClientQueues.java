package io.highwater.broker.net;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A queue in which clients take turns, so that one with many items does not delay the others. Not thread-safe. */
final class ClientQueues<T> {
    /** In the order of their turns. No line is empty. */
    private final Map<Object, Line<T>> byClient = new LinkedHashMap<>();

    /** The same lines. Each is taken out while it changes. */
    private final TreeSet<Line<T>> byLength = new TreeSet<>(
            Comparator.<Line<T>>comparingInt(line -> line.items.size()).thenComparingLong(line -> line.number));

    private long linesMade;
    private int size;

    private record Line<T>(Object client, long number, ArrayDeque<T> items) {}

    void add(Object client, T item) {
        Line<T> line = byClient.computeIfAbsent(client, same -> new Line<>(client, linesMade++, new ArrayDeque<>(1)));
        byLength.remove(line);
        line.items.add(item);
        byLength.add(line);
        size++;
    }

    /** Removes the oldest item of the client whose turn it is. Null if there is none. */
    @Nullable
    T poll() {
        if (size == 0) {
            return null;
        }
        Line<T> line = byClient.values().iterator().next();
        T oldest = removeOldest(line);
        if (byClient.remove(line.client) != null) {
            byClient.put(line.client, line);
        }
        return oldest;
    }

    /** Removes the oldest item of the client that has most. There must be one. */
    T removeFromLongest() {
        return removeOldest(byLength.last());
    }

    private T removeOldest(Line<T> line) {
        byLength.remove(line);
        T oldest = line.items.remove();
        if (line.items.isEmpty()) {
            byClient.remove(line.client);
        } else {
            byLength.add(line);
        }
        size--;
        return oldest;
    }

    int size() {
        return size;
    }
}
