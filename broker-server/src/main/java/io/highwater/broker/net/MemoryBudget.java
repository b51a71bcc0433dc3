package io.highwater.broker.net;

import io.highwater.broker.net.MemoryWaiters.Waiter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for the requests of all connections together ({@code queued.max.request.bytes}). Any thread.
 *
 * <p>Each {@link Use} has its own limit, so that one use leaves room for the others: large requests cannot block normal
 * ones, and clients cannot block replication. For each use, one connection of a client at a time may exceed the limit.
 * Otherwise a request larger than the limit could never be read, and many incomplete requests would wait for each other forever.
 */
public final class MemoryBudget {
    /** A connection can always have this much, so that heartbeats never wait. */
    static final int ALWAYS_BYTES = 4 << 10;

    /** The maximum memory of a connection with {@link Use#SMALL}. */
    static final int SMALL_BYTES = 64 << 10;

    /**
     * The maximum memory of a connection with {@link Use#ORDINARY}: the default {@code max.request.size} of clients.
     */
    static final int ORDINARY_BYTES = 1 << 20;

    private static final long LEAST_DEFAULT_BYTES = 16L << 20;

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final HeldMemory unreadResponses;
    private final HeldMemory logins;
    private final ClientBudgets clients;
    private final Map<Use, Share> shares = new EnumMap<>(Use.class);

    /** Written under the lock. */
    private volatile int waiting;

    /** The number of connections that exceed a limit. Written under the lock. */
    private volatile int exemptions;

    /** The use of memory, with its limit as a factor of the configured limit. */
    enum Use {
        /** A connection with more than {@link #ORDINARY_BYTES}. */
        LARGE(0.5, 1),
        /** Any other connection. */
        ORDINARY(1, 8),
        /** A connection with at most {@link #SMALL_BYTES}. */
        SMALL(1.25, 8),
        /** Fetches, and requests among brokers and controllers, on the listeners that these use. */
        REPLICATION(1.5, 4);

        private final double partOfLimit;

        /** How many clients may exceed it at once. Several, so that the slow uploads of one stop no other. */
        private final int maxExempt;

        Use(double partOfLimit, int maxExempt) {
            this.partOfLimit = partOfLimit;
            this.maxExempt = maxExempt;
        }
    }

    /** Guarded by the budget. */
    private static final class Share {
        final long maxBytes;
        final MemoryWaiters waiters = new MemoryWaiters();

        /** The connection that may exceed the limit, by its client. */
        final Map<Object, Object> exempt = new HashMap<>();

        final int maxExempt;

        Share(long maxBytes, int maxExempt) {
            this.maxBytes = maxBytes;
            this.maxExempt = maxExempt;
        }
    }

    /** @param limitBytes above 0 */
    public MemoryBudget(long limitBytes) {
        if (limitBytes <= 0) {
            throw new IllegalArgumentException("a memory budget of " + limitBytes + " bytes");
        }
        this.limitBytes = limitBytes;
        this.unreadResponses = new HeldMemory(limitBytes);
        this.logins = new HeldMemory(limitBytes / 2);
        this.clients = new ClientBudgets(limitBytes);
        for (Use use : Use.values()) {
            shares.put(use, new Share((long) (use.partOfLimit * limitBytes), use.maxExempt));
        }
    }

    /** The default limit: a quarter of the maximum heap size, which is also the limit of direct memory. */
    public static long defaultLimitBytes() {
        return Math.max(LEAST_DEFAULT_BYTES, Runtime.getRuntime().maxMemory() / 4);
    }

    /** The use of a connection that will have so many bytes, if it is not replication. */
    static Use use(long heldBytes) {
        return heldBytes <= SMALL_BYTES ? Use.SMALL : heldBytes <= ORDINARY_BYTES ? Use.ORDINARY : Use.LARGE;
    }

    /**
     * Reserves memory, if there is room or the connection may exceed the limit.
     *
     * @param connection the connection; compared by identity
     * @param client whom it belongs to
     * @param heldBytes the memory that it already has
     * @return whether it was reserved. Then {@link #release} must be called later, and {@link #endExemption} when the
     *     connection has no memory left
     */
    boolean tryReserve(Object connection, Object client, Use use, long heldBytes, int sizeBytes) {
        return reserveIfRoom(use, heldBytes, sizeBytes) || exempt(connection, client, share(use), sizeBytes);
    }

    /** Like {@link #tryReserve}, without an exemption. */
    boolean reserveIfRoom(Use use, long heldBytes, int sizeBytes) {
        long maxBytes = heldBytes + sizeBytes <= ALWAYS_BYTES ? Long.MAX_VALUE : share(use).maxBytes;
        long used = usedBytes.get();
        while (used + sizeBytes <= maxBytes) {
            if (usedBytes.compareAndSet(used, used + sizeBytes)) {
                return true;
            }
            used = usedBytes.get();
        }
        return false;
    }

    private synchronized boolean exempt(Object connection, Object client, Share share, int sizeBytes) {
        Object holder = share.exempt.get(client);
        if (holder == null ? share.exempt.size() == share.maxExempt : holder != connection) {
            return false;
        }
        if (holder == null) {
            share.exempt.put(client, connection);
            exemptions++;
        }
        usedBytes.addAndGet(sizeBytes);
        return true;
    }

    /** Whether a connection may exceed a limit now. */
    boolean isExempt(Object connection) {
        if (exemptions == 0) {
            return false;
        }
        synchronized (this) {
            return shares.values().stream().anyMatch(share -> share.exempt.containsValue(connection));
        }
    }

    /** Reserves memory whether or not there is room. */
    void reserve(int sizeBytes) {
        usedBytes.addAndGet(sizeBytes);
    }

    /** Whether there is so much room that a frame can get its memory before its bytes arrive. */
    boolean hasPlentyOfRoomFor(int sizeBytes) {
        return usedBytes.get() + sizeBytes <= limitBytes / 2;
    }

    /** Releases memory. */
    void release(long sizeBytes) {
        long used = usedBytes.addAndGet(-sizeBytes);
        if (used < 0) {
            throw new IllegalStateException("released " + -used + " bytes more than were reserved");
        }
        wakeWaiting();
    }

    /** The connection has no memory left, so another one may exceed the limit. */
    void endExemption(Object connection) {
        if (exemptions == 0) {
            return;
        }
        synchronized (this) {
            for (Share share : shares.values()) {
                if (share.exempt.values().removeIf(holder -> holder == connection)) {
                    exemptions--;
                }
            }
        }
        wakeWaiting();
    }

    /** The connection no longer waits. */
    void forget(Object connection) {
        synchronized (this) {
            shares.values().forEach(share -> share.waiters.remove(connection));
            countWaiting();
        }
        wakeWaiting();
    }

    /**
     * Call this after a refusal. Runs {@code wakeUp} once, on any thread, when there may be room; immediately if there
     * already is.
     */
    void onRoom(Object connection, Object client, Use use, int sizeBytes, Runnable wakeUp) {
        synchronized (this) {
            share(use).waiters.add(new Waiter(connection, client, sizeBytes, wakeUp));
            countWaiting();
        }
        // Memory may have been released before the waiter was added.
        wakeWaiting();
    }

    /** Whether a connection waits for memory. */
    boolean isShort() {
        return waiting > 0;
    }

    /**
     * Wakes the connections for which there is room, in the order of their arrival. Also called by a connection that
     * was woken but needs no memory now.
     */
    void wakeWaiting() {
        if (waiting == 0) {
            return;
        }
        List<Runnable> woken = new ArrayList<>();
        synchronized (this) {
            long expectedBytes = usedBytes.get();
            for (Share share : shares.values()) {
                expectedBytes = takeWaiters(share, expectedBytes, woken);
            }
            countWaiting();
        }
        woken.forEach(Runnable::run);
    }

    /** Those that fit, in their order; behind the first that does not, only those that get an exemption. Returns the bytes in use then. */
    private static long takeWaiters(Share share, long usedNowBytes, List<Runnable> woken) {
        long expectedBytes = usedNowBytes;
        Set<Object> exempt = new HashSet<>(share.exempt.keySet());
        Waiter next;
        while ((next = share.waiters.first()) != null) {
            if (expectedBytes + next.sizeBytes() > share.maxBytes) {
                if (exempt.contains(next.client())) {
                    next = share.waiters.firstExcept(exempt);
                }
                if (next == null || exempt.size() == share.maxExempt) {
                    break;
                }
                exempt.add(next.client());
            }
            expectedBytes += next.sizeBytes();
            woken.add(next.wakeUp());
            share.waiters.remove(next.connection());
        }
        return expectedBytes;
    }

    private void countWaiting() {
        int count = 0;
        for (Share share : shares.values()) {
            count += share.waiters.size();
        }
        waiting = count;
    }

    private Share share(Use use) {
        return Objects.requireNonNull(shares.get(use));
    }

    /** Whether the last reads of the waiting connections, which are not reserved, may be as large as the limit. */
    boolean hasTooManyWaiting() {
        return (long) waiting * SMALL_BYTES > limitBytes;
    }

    /** The parts of single clients. */
    ClientBudgets clients() {
        return clients;
    }

    /** The limit for unread responses, which have the same size. */
    HeldMemory unreadResponses() {
        return unreadResponses;
    }

    /** The limit for what large logins leave on the heap, which has half the size. */
    HeldMemory logins() {
        return logins;
    }

    /** The bytes in use. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /** The limit. */
    public long limitBytes() {
        return limitBytes;
    }
}
