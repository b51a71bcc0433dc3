package io.highwater.tiering.read;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What was read from the store, and what is being read. The least recently used goes first: a cache that favours the
 * frequently used would drop what was read ahead. A value is freed when it has gone and no {@link Lease} has it. Any thread.
 */
final class RemoteCache {
    /** A failed read is not repeated sooner. */
    static final long RETRY_MS = 1_000;

    /** What nobody has asked for in this time is dropped. */
    static final long IDLE_MS = 60_000;

    /** A read that takes longer gets no more waiters: they would pile up for as long as the store hangs. */
    static final long LATE_MS = 30_000;

    /** A read that takes longer is made again, in case only this call hangs. */
    static final long LOST_MS = 120_000;

    /** Counted for each entry, besides its value. */
    private static final int ENTRY_BYTES = 256;

    private final long maxBytes;
    private final Executor readers;
    private final LongSupplier monotonicMs;
    private final Map<Object, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;

    /** Of the entries that were read ahead, and have not been asked for. */
    private long aheadBytes;

    /** Something that the cache can hold. */
    interface Value {
        long sizeBytes();

        /** Called once, when it is used no more. */
        default void free() {}
    }

    /** Reads a value from the store. */
    interface Loader<V extends Value> {
        V load() throws IOException;
    }

    /** Keeps a value from being freed. */
    static final class Lease<V extends Value> {
        private final Entry entry;
        private final Class<V> type;
        private final AtomicBoolean released = new AtomicBoolean();

        private Lease(Entry entry, Class<V> type) {
            this.entry = entry;
            this.type = type;
        }

        CompletableFuture<V> value() {
            return entry.value.thenApply(type::cast);
        }

        /** May be called more than once. */
        void release() {
            if (!released.getAndSet(true)) {
                entry.leave();
            }
        }
    }

    private static final class Entry {
        final CompletableFuture<Value> value = new CompletableFuture<>();
        long sizeBytes = ENTRY_BYTES;
        long aheadBytes;
        long addedMs;
        long usedMs;
        long loadedMs;

        /** The cache, while it has the entry, and the leases. */
        final AtomicInteger users = new AtomicInteger(1);

        void leave() {
            if (users.decrementAndGet() == 0) {
                var unused = value.thenAccept(Value::free);
            }
        }
    }

    /** @param readers refuses work when its queue is full */
    RemoteCache(long maxBytes, Executor readers, LongSupplier monotonicMs) {
        this.maxBytes = maxBytes;
        this.readers = readers;
        this.monotonicMs = monotonicMs;
    }

    /** Never waits. Fails with {@link RejectedExecutionException} if too many reads are waiting, or this one is late. */
    synchronized <V extends Value> Lease<V> lease(Object key, Class<V> type, Loader<V> loader) {
        Entry entry = usable(key);
        entry = entry == null ? load(key, loader) : entry;
        aheadBytes -= entry.aheadBytes;
        entry.aheadBytes = 0;
        if (isLoadingFor(entry, LATE_MS)) {
            entry = new Entry();
            entry.value.completeExceptionally(
                    new RejectedExecutionException("the read has taken " + LATE_MS / 1000 + " s"));
        }
        entry.users.incrementAndGet();
        return new Lease<>(entry, type);
    }

    /** As {@link #lease}, for a value that has nothing to free. */
    <V extends Value> CompletableFuture<V> get(Object key, Class<V> type, Loader<V> loader) {
        Lease<V> lease = lease(key, type, loader);
        lease.release();
        return lease.value();
    }

    /** For a reader's own thread, which must not wait for the queue: loads the value itself unless it is there. */
    <V extends Value> V getNow(Object key, Class<V> type, Loader<V> loader) throws IOException {
        synchronized (this) {
            Entry entry = usable(key);
            if (entry != null && entry.value.isDone() && !entry.value.isCompletedExceptionally()) {
                return type.cast(entry.value.join());
            }
        }
        V value = loader.load();
        synchronized (this) {
            if (!entries.containsKey(key)) {
                Entry entry = add(key);
                entry.value.complete(value);
                onLoaded(key, entry, value.sizeBytes());
            }
        }
        return value;
    }

    /** Loads a value that a reader will want soon; false if half of the cache has such values already. */
    synchronized boolean readAhead(Object key, long expectedBytes, Loader<?> loader) {
        if (entries.containsKey(key)) {
            return true;
        }
        if (aheadBytes + expectedBytes > maxBytes / 2) {
            return false;
        }
        Entry entry = load(key, loader);
        if (entries.containsKey(key)) {
            entry.aheadBytes = expectedBytes;
            aheadBytes += expectedBytes;
        }
        return true;
    }

    synchronized void dropIdle() {
        long nowMs = monotonicMs.getAsLong();
        dropWhile(entry -> nowMs - entry.usedMs >= IDLE_MS);
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }

    private @Nullable Entry usable(Object key) {
        long nowMs = monotonicMs.getAsLong();
        Entry entry = entries.get(key);
        if (entry != null && entry.value.isCompletedExceptionally() && nowMs - entry.loadedMs >= RETRY_MS) {
            remove(key);
            return null;
        }
        if (entry != null && isLoadingFor(entry, LOST_MS)) {
            remove(key);
            return null;
        }
        if (entry != null) {
            entry.usedMs = nowMs;
        }
        return entry;
    }

    private boolean isLoadingFor(Entry entry, long ms) {
        return !entry.value.isDone() && monotonicMs.getAsLong() - entry.addedMs >= ms;
    }

    private Entry add(Object key) {
        Entry entry = new Entry();
        entry.addedMs = monotonicMs.getAsLong();
        entry.usedMs = entry.addedMs;
        entries.put(key, entry);
        sizeBytes += entry.sizeBytes;
        return entry;
    }

    private Entry load(Object key, Loader<?> loader) {
        Entry entry = add(key);
        try {
            readers.execute(() -> {
                try {
                    Value value = loader.load();
                    onLoaded(key, entry, value.sizeBytes());
                    entry.value.complete(value);
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    onLoaded(key, entry, 0);
                    entry.value.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            remove(key);
            entry.value.completeExceptionally(e);
        }
        return entry;
    }

    private synchronized void onLoaded(Object key, Entry entry, long valueBytes) {
        entry.loadedMs = monotonicMs.getAsLong();
        if (entries.get(key) == entry) {
            entry.sizeBytes += valueBytes;
            sizeBytes += valueBytes;
            dropWhile(oldest -> sizeBytes > maxBytes && oldest != entry);
        }
    }

    private void dropWhile(Predicate<Entry> mustGo) {
        while (!entries.isEmpty()) {
            Map.Entry<Object, Entry> oldest = entries.entrySet().iterator().next();
            if (!mustGo.test(oldest.getValue())) {
                return;
            }
            remove(oldest.getKey());
        }
    }

    private void remove(Object key) {
        Entry entry = Objects.requireNonNull(entries.remove(key));
        sizeBytes -= entry.sizeBytes;
        aheadBytes -= entry.aheadBytes;
        entry.leave();
    }
}
