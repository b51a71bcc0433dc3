package io.highwater.broker.limits.memory;

import io.highwater.broker.limits.queue.FairQueue;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for one {@link Pool}. One client may have all of it. When it is short, clients take turns, and each gets all
 * that it asks for or nothing. Two reserves come on top: one for other nodes, and one of which each client may have a
 * quarter, so that a large user does not stop the modest ones. Any thread; nothing is called back under its lock.
 */
public final class MemoryPool {
    /** In place of a client: other brokers and controllers. */
    public static final Object NODES = new Object();

    /** Each reserve has this part of the pool's size. */
    static final int RESERVE_PART = 8;

    static final int CLIENTS_IN_RESERVE = 4;

    /** This part of its size stays, however full the other pools are. */
    static final int GUARANTEED_PART = 4;

    /** One who is refused and does not stand in line asks again within this time. */
    private static final long ASKS_AGAIN_MS = 1_000;

    private final Pool pool;
    private final LongSupplier freeInParent;
    private final Clock clock;
    private final Executor nextTick;
    private final FairQueue<Holding> line = new FairQueue<>();
    private final Reserve ofClients = new Reserve(CLIENTS_IN_RESERVE);
    private final Reserve ofNodes = new Reserve(1);

    /** Those that can end early, the oldest first. */
    private final Map<Holding, Runnable> yielding = new LinkedHashMap<>();

    // Written under the lock.
    private volatile long maxBytes;
    private volatile long guaranteedBytes;
    private volatile long commonBytes;
    private volatile long usedBytes;

    private long wantedBytes;
    private long shortages;
    private @Nullable Long shortAtMs;
    private boolean isTickDue;

    MemoryPool(Pool pool, long maxBytes, LongSupplier freeInParent, Clock clock, Executor nextTick) {
        this.pool = pool;
        this.freeInParent = freeInParent;
        this.clock = clock;
        this.nextTick = nextTick;
        setSize(maxBytes, pool.use == Pool.Use.LASTING ? maxBytes : maxBytes / GUARANTEED_PART);
    }

    /** A setting gives it this size, whatever the other pools hold. */
    public void setMaxBytes(long bytes) {
        setSize(bytes, bytes);
    }

    private synchronized void setSize(long bytes, long guaranteed) {
        maxBytes = bytes;
        guaranteedBytes = guaranteed;
        ofClients.setMaxBytes(bytes / RESERVE_PART);
        ofNodes.setMaxBytes(bytes / RESERVE_PART);
    }

    /** Its size while the other pools leave room, without the reserves. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Its size now. */
    public long limitBytes() {
        return Math.max(guaranteedBytes, Math.min(maxBytes, commonBytes + freeInParent.getAsLong()));
    }

    /** With what is used of the reserves. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Whether only the reserves are left. Hot; takes no lock. */
    public boolean isFull() {
        return commonBytes >= guaranteedBytes && commonBytes >= limitBytes();
    }

    /** Whether work may begin that will {@link Holding#add} an unknown amount. If not, ask again within a second. */
    public boolean hasRoom() {
        if (isFull()) {
            onRefusal();
            return false;
        }
        return true;
    }

    /** The same, but also true if the client has nothing of its reserve yet; for {@link #NODES}, if some of it is left. */
    public boolean hasRoomFor(Object client) {
        if (!isFull()) {
            return true;
        }
        synchronized (this) {
            Reserve reserve = reserveOf(client);
            return (reserve.freeBytes() > 0 && (NODES.equals(client) || reserve.usedBytes(client) == 0)) || hasRoom();
        }
    }

    /** Whether somebody waits for memory. Then a connection that holds some and makes no progress should be closed. */
    public synchronized boolean isShort() {
        return line.size() > 0 || wasShortWithin(ASKS_AGAIN_MS);
    }

    /** A clause for logs and errors. */
    public String whyFull() {
        return "the memory pool " + pool.label() + " is full: it has " + (limitBytes() >> 20) + " MiB for "
                + pool.contents();
    }

    synchronized boolean wasShortWithin(long ms) {
        return shortAtMs != null && clock.monotonicMs() - shortAtMs < ms;
    }

    synchronized int waiting() {
        return line.size();
    }

    synchronized long shortages() {
        return shortages;
    }

    /**
     * An empty holding.
     *
     * @param client a key; holdings with equal ones stand in one line, and share one part of the reserve
     */
    public Holding open(Object client) {
        return new Holding(client);
    }

    /** What one request or connection has of the pool. Guarded by the pool. */
    public final class Holding {
        private final Object client;
        private final Reserve reserve;
        private long inCommon;
        private long inReserve;

        /** What it waits for, while {@link #onGranted} is not null. */
        private long wanted;

        private @Nullable Runnable onGranted;

        private Holding(Object client) {
            this.client = client;
            this.reserve = reserveOf(client);
        }

        /** What it has. */
        public long bytes() {
            synchronized (MemoryPool.this) {
                return inCommon + inReserve;
            }
        }

        /** How much it may {@link #add} now, for one who can do with less. If nothing, ask again within a second. */
        public long roomBytes() {
            synchronized (MemoryPool.this) {
                long bytes = Math.max(0, Math.max(limitBytes() - commonBytes, roomInReserve()));
                if (bytes == 0) {
                    onRefusal();
                }
                return bytes;
            }
        }

        /** Takes more if there is room now, without passing anybody who waits for that room. */
        public boolean tryTake(long bytes) {
            synchronized (MemoryPool.this) {
                if (takeNow(bytes)) {
                    return true;
                }
                onRefusal();
                return false;
            }
        }

        /**
         * Takes more, now or in its turn. More than the pool has is granted when nobody else has any of it. So that two
         * cannot wait for each other, a holding that has memory may wait only for a limited time.
         *
         * @param granted runs once, on any thread, if this has returned false; not if {@link #releaseAll} comes first
         */
        public boolean takeOrWait(long bytes, Runnable granted) {
            synchronized (MemoryPool.this) {
                if (takeNow(bytes)) {
                    return true;
                }
                shortages++;
                wanted = bytes;
                wantedBytes += bytes;
                onGranted = granted;
                line.add(client, this);
                if (bytes <= reserve.maxBytesOfOne()) {
                    reserve.line.add(client, this);
                }
            }
            tickLater();
            return false;
        }

        /** Counts memory that is in use already, whether or not there is room. */
        public void add(long bytes) {
            synchronized (MemoryPool.this) {
                long beyond = commonBytes + bytes - limitBytes();
                long ofReserve = Math.max(0, Math.min(Math.min(bytes, beyond), roomInReserve()));
                change(bytes - ofReserve, ofReserve);
            }
        }

        /** Adds or releases, so that it has this much. */
        public void resize(long bytes) {
            long moreBytes = bytes - bytes();
            if (moreBytes > 0) {
                add(moreBytes);
            } else {
                release(-moreBytes);
            }
        }

        /** Gives back so much, or all that it has. */
        public void release(long bytes) {
            List<Runnable> granted;
            synchronized (MemoryPool.this) {
                long ofReserve = Math.min(bytes, inReserve);
                change(-Math.min(bytes - ofReserve, inCommon), -ofReserve);
                granted = grantWaiting();
            }
            granted.forEach(Runnable::run);
        }

        /** Gives everything back, and no longer waits. It can be used again. */
        public void releaseAll() {
            synchronized (MemoryPool.this) {
                if (onGranted != null) {
                    leaveLines();
                }
                yielding.remove(this);
            }
            release(Long.MAX_VALUE);
        }

        /** If others wait, {@code endEarly} may be run, at most once and on any thread. Then it should soon be released. */
        public void yieldBy(Runnable endEarly) {
            synchronized (MemoryPool.this) {
                yielding.put(this, endEarly);
            }
        }

        private boolean takeNow(long bytes) {
            if (line.size() == 0 && fitsInCommon(bytes)) {
                change(bytes, 0);
            } else if (reserve.line.size(client) == 0 && bytes <= roomInReserve() && nextIn(reserve) == null) {
                change(0, bytes);
            } else {
                return false;
            }
            return true;
        }

        private boolean fitsInCommon(long bytes) {
            long wouldBe = commonBytes + bytes;
            return wouldBe <= guaranteedBytes || wouldBe <= limitBytes() || commonBytes == inCommon;
        }

        private long roomInReserve() {
            return Math.min(reserve.freeBytes(), reserve.allowedBytes(client));
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // called under the lock
        private void change(long common, long ofReserve) {
            inCommon += common;
            inReserve += ofReserve;
            reserve.add(client, ofReserve);
            commonBytes += common;
            usedBytes += common + ofReserve;
        }

        /** Returns what it has waited to run. */
        private Runnable leaveLines() {
            line.remove(this);
            reserve.line.remove(this);
            wantedBytes -= wanted;
            Runnable granted = Objects.requireNonNull(onGranted);
            onGranted = null;
            return granted;
        }
    }

    private Reserve reserveOf(Object client) {
        return NODES.equals(client) ? ofNodes : ofClients;
    }

    private static @Nullable Holding nextIn(Reserve reserve) {
        return reserve.line.peek(holding -> holding.wanted <= reserve.allowedBytes(holding.client));
    }

    private List<Runnable> grantWaiting() {
        if (line.size() == 0) {
            return List.of();
        }
        List<Runnable> granted = new ArrayList<>();
        Holding next;
        while ((next = line.peek()) != null && next.fitsInCommon(next.wanted)) {
            line.serve(next);
            next.change(next.wanted, 0);
            granted.add(next.leaveLines());
        }
        for (Reserve reserve : List.of(ofNodes, ofClients)) {
            while ((next = nextIn(reserve)) != null && next.wanted <= reserve.freeBytes()) {
                reserve.line.serve(next);
                next.change(0, next.wanted);
                granted.add(next.leaveLines());
            }
        }
        return granted;
    }

    private synchronized void onRefusal() {
        shortages++;
        shortAtMs = clock.monotonicMs();
    }

    private void tickLater() {
        synchronized (this) {
            if (isTickDue || line.size() == 0) {
                return;
            }
            isTickDue = true;
        }
        nextTick.execute(this::onTick);
    }

    /** Other pools may have made room meanwhile. If that is not enough, the oldest that can end early do so. */
    private void onTick() {
        List<Runnable> tasks = new ArrayList<>();
        synchronized (this) {
            isTickDue = false;
            tasks.addAll(grantWaiting());
            if (line.size() > 0) {
                shortAtMs = clock.monotonicMs();
                long missingBytes = commonBytes + wantedBytes - limitBytes();
                Iterator<Map.Entry<Holding, Runnable>> oldest =
                        yielding.entrySet().iterator();
                while (missingBytes > 0 && oldest.hasNext()) {
                    Map.Entry<Holding, Runnable> next = oldest.next();
                    missingBytes -= next.getKey().inCommon;
                    tasks.add(next.getValue());
                    oldest.remove();
                }
            }
        }
        tickLater();
        tasks.forEach(Runnable::run);
    }
}
