package io.highwater.broker.limits.queue;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which clients take turns, each with its oldest item, so that one with many items does not delay the others.
 * An item is in it at most once. Not thread-safe.
 */
public final class FairQueue<T> {
    /** In the order of their turns. No line is empty. */
    private final Map<Object, Line<T>> byClient = new LinkedHashMap<>();

    /** The same lines. Each is taken out while it changes. */
    private final TreeSet<Line<T>> byLength = new TreeSet<>(
            Comparator.<Line<T>>comparingInt(line -> line.items.size()).thenComparingLong(line -> line.number));

    private final Map<T, Line<T>> byItem = new HashMap<>();
    private long linesMade;

    private record Line<T>(Object client, long number, Set<T> items) {
        T oldest() {
            return items.iterator().next();
        }
    }

    /** Adds an item behind the others of its client. */
    public void add(Object client, T item) {
        Line<T> line =
                byClient.computeIfAbsent(client, same -> new Line<>(client, linesMade++, new LinkedHashSet<>(2)));
        byLength.remove(line);
        line.items.add(item);
        byLength.add(line);
        byItem.put(item, line);
    }

    /** The oldest item of the client whose turn it is; null if there is none. */
    public @Nullable T peek() {
        return peek(any -> true);
    }

    /** The same among the clients whose oldest item is ready. The others keep their places. */
    public @Nullable T peek(Predicate<T> isReady) {
        for (Line<T> line : byClient.values()) {
            if (isReady.test(line.oldest())) {
                return line.oldest();
            }
        }
        return null;
    }

    /** Serves and returns what {@link #peek()} returns. */
    public @Nullable T poll() {
        T next = peek();
        if (next != null) {
            serve(next);
        }
        return next;
    }

    /** Removes an item that has had its turn, so that its client goes behind the others. */
    public void serve(T item) {
        Line<T> line = byItem.get(item);
        if (line != null && remove(item) && byClient.remove(line.client) != null) {
            byClient.put(line.client, line);
        }
    }

    /** Removes an item without a change of the turns. False if it is not here. */
    public boolean remove(T item) {
        Line<T> line = byItem.remove(item);
        if (line == null) {
            return false;
        }
        byLength.remove(line);
        line.items.remove(item);
        if (line.items.isEmpty()) {
            byClient.remove(line.client);
        } else {
            byLength.add(line);
        }
        return true;
    }

    /** Removes the oldest item of the client that has most. There must be one. */
    public T removeFromLongest() {
        T oldest = byLength.last().oldest();
        remove(oldest);
        return oldest;
    }

    /** The items of all clients. */
    public int size() {
        return byItem.size();
    }

    /** The items of one client. */
    public int size(Object client) {
        Line<T> line = byClient.get(client);
        return line == null ? 0 : line.items.size();
    }
}
