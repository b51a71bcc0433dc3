package io.highwater.broker.observe.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that HTTP connections hold: their requests, and their answers until these are read. A connection
 * begins in a smaller pool, and moves to the main one when a request has shown its rights. So a client without
 * rights takes no room from others. In a full pool, connections that have stalled or hold more are closed to make room;
 * if that would not be enough, the new bytes are refused. Any thread.
 */
final class HttpMemory {
    /** So much is never refused or taken away: an ordinary request and a short answer. */
    static final int FREE_BYTES = 8 << 10;

    /** A connection that has given nothing back for so long has stalled. */
    static final long STALLED_MS = 1_000;

    /** Room for the longest question, also on the smallest heap. */
    private static final long LEAST_BYTES = 2L * QuestionReader.MOST_BYTES;

    private static final int MAIN_PART_OF_HEAP = 8;
    private static final int UNCHECKED_PART_OF_HEAP = 16;

    private final Pool unchecked;
    private final Pool main;
    private final LongSupplier monotonicMs;

    private static final class Pool {
        final long mostBytes;
        final String limit;
        final Set<Holding> holdings = new HashSet<>();
        long bytes;

        Pool(long mostBytes, String use) {
            this.mostBytes = mostBytes;
            this.limit = "this node has " + (mostBytes >> 10) + " KiB for " + use;
        }
    }

    HttpMemory(long uncheckedBytes, long mainBytes, LongSupplier monotonicMs) {
        this.unchecked = new Pool(uncheckedBytes, "HTTP requests whose rights are not known yet");
        this.main = new Pool(mainBytes, "HTTP requests and unread answers");
        this.monotonicMs = monotonicMs;
    }

    static HttpMemory ofHeap(long heapBytes, LongSupplier monotonicMs) {
        return new HttpMemory(
                heapBytes / UNCHECKED_PART_OF_HEAP, Math.max(LEAST_BYTES, heapBytes / MAIN_PART_OF_HEAP), monotonicMs);
    }

    /** @param evict closes the connection for the reason that it gets; called without a lock */
    synchronized Holding open(Consumer<String> evict) {
        Holding holding = new Holding(evict);
        unchecked.holdings.add(holding);
        return holding;
    }

    /** What all connections hold. */
    synchronized long usedBytes() {
        return unchecked.bytes + main.bytes;
    }

    /** What one connection holds. Guarded by the memory. */
    final class Holding {
        private final Consumer<String> evict;
        private volatile Pool pool = unchecked;
        private long bytes;
        private long progressMs;

        private Holding(Consumer<String> evict) {
            this.evict = evict;
        }

        /** False if there is no room, or the connection is closed. */
        boolean take(long more) {
            List<Holding> evicted;
            synchronized (HttpMemory.this) {
                long nowMs = monotonicMs.getAsLong();
                evicted = pool.holdings.contains(this) ? toEvictFor(more, nowMs) : null;
                if (evicted == null) {
                    return false;
                }
                evicted.forEach(Holding::close);
                progressMs = bytes <= FREE_BYTES ? nowMs : progressMs;
                add(more);
            }
            evicted.forEach(other -> other.evict.accept(other.limit() + ", and another connection needs room"));
            return true;
        }

        void give(long fewer) {
            synchronized (HttpMemory.this) {
                if (pool.holdings.contains(this)) {
                    progressMs = monotonicMs.getAsLong();
                    add(-fewer);
                }
            }
        }

        /** Moves to the main pool. False if that has no room for what it holds; then it must be closed. */
        boolean admit() {
            long held;
            synchronized (HttpMemory.this) {
                if (!unchecked.holdings.contains(this)) {
                    return true;
                }
                held = bytes;
                close();
                pool = main;
                main.holdings.add(this);
            }
            return take(held);
        }

        /** Gives everything back, for good. */
        void close() {
            synchronized (HttpMemory.this) {
                add(-bytes);
                pool.holdings.remove(this);
            }
        }

        long mostBytes() {
            return pool.mostBytes;
        }

        /** The limit of its pool, in words. */
        String limit() {
            return pool.limit;
        }

        private void add(long more) {
            bytes += more;
            pool.bytes += more;
        }

        /** Null if no room can be made. */
        private @Nullable List<Holding> toEvictFor(long more, long nowMs) {
            long wanted = bytes + more;
            long missing = pool.bytes + more - pool.mostBytes;
            if (wanted <= FREE_BYTES || missing <= 0) {
                return List.of();
            }
            List<Holding> candidates = pool.holdings.stream()
                    .filter(other -> !other.equals(this) && other.bytes > FREE_BYTES)
                    .filter(other -> other.hasStalled(nowMs) || other.bytes > wanted)
                    .sorted(Comparator.comparing((Holding other) -> other.hasStalled(nowMs))
                            .thenComparingLong(other -> other.bytes)
                            .reversed())
                    .toList();
            List<Holding> chosen = new ArrayList<>();
            for (Holding other : candidates) {
                chosen.add(other);
                missing -= other.bytes;
                if (missing <= 0) {
                    return chosen;
                }
            }
            return null;
        }

        private boolean hasStalled(long nowMs) {
            return nowMs - progressMs >= STALLED_MS;
        }
    }
}
