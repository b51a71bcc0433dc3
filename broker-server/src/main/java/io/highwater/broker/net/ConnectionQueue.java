package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.net.ConnectionLimits.Limits;
import io.highwater.broker.net.ConnectionLimits.OfListener;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.storage.segment.FileLoan.Paused;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits new connections in their order. Those above {@code max.connections} or without memory wait until others have closed, and
 * those above {@code max.connection.creation.rate} until it is their turn. Meanwhile their listener accepts no more, so
 * that the operating system keeps them. A listener that only brokers use makes room for itself: the client that has
 * been idle for the longest time loses its connection. Any thread.
 *
 * <p>Netty accepts up to 16 connections at once, and continues by itself a second after an error. So connections can
 * arrive while a listener does not accept any.
 */
final class ConnectionQueue {
    /** Handshakes give memory back sooner. After so long a wait for memory, idle connections are closed. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(SocketSettings.STALL_MS);

    private final List<ListenerQueue> listeners = new ArrayList<>();
    private final MemoryPool memory;
    private final Clock clock;
    private Limits limits;
    private Rate rate;
    private Paused paused = Paused.NONE;
    /** Changed under the lock, and read without it before each read of a socket. */
    private final AtomicInteger open = new AtomicInteger();

    /** An accepted connection. The methods may be called by any thread. */
    interface QueuedConnection {
        /** It is about to be admitted, so it counts from now on, until it has closed. Called under the lock. */
        void takeMemory(MemoryPool.Holding holding);

        /** It can be used from now on. */
        void admit();

        /** When it was last used, {@link Clock#nanos()}. Need not be exact. */
        long lastUsedNanos();

        /** Whether its client waits for the node. Need not be exact. */
        boolean isWaiting();

        /** Where it comes from. */
        ConnectionCapacity.Source source();

        /** Closes it, because another one needs the room. */
        void evict(String reason);

        /** Runs something later. */
        ScheduledExecutorService loop();
    }

    /** The rate of one listener, or of all. Guarded by the queue. */
    private final class Rate {
        private final @Nullable RateBucket bucket;
        private long nextNanos = clock.nanos();

        Rate(int perSecond) {
            bucket = limits.bucket(perSecond, nextNanos);
        }

        void count(long nowNanos) {
            if (bucket != null) {
                nextNanos = nowNanos + bucket.take(1, nowNanos);
            }
        }

        long waitNanos(long nowNanos) {
            return bucket == null ? 0 : nextNanos - nowNanos;
        }
    }

    ConnectionQueue(Limits limits, MemoryPool memory, Clock clock) {
        this.memory = memory;
        this.clock = clock;
        this.limits = limits;
        this.rate = new Rate(limits.perSecond());
    }

    /** The connections of one listener: those that wait, and those that are admitted. Guarded by the queue. */
    final class ListenerQueue {
        private final String listener;
        private final Runnable onAccepting;
        private final ArrayDeque<QueuedConnection> waiting = new ArrayDeque<>();
        private final Set<QueuedConnection> admitted = new HashSet<>();
        private OfListener own;
        private Rate ownRate;
        private boolean isRetryScheduled;

        /** Since when the first one waits for memory; null if it does not. */
        private @Nullable Long shortSinceNanos;

        private volatile boolean accepting = true;

        private ListenerQueue(String listener, Runnable onAccepting) {
            this.listener = listener;
            this.onAccepting = onAccepting;
            this.own = limits.of(listener);
            this.ownRate = new Rate(own.perSecond());
        }

        /** Whether the listener should accept connections. */
        boolean accepting() {
            return accepting;
        }

        /** A connection was accepted. {@link #closed} must be called when it has closed. */
        void accepted(QueuedConnection connection) {
            synchronized (ConnectionQueue.this) {
                waiting.add(connection);
            }
            admitWaiting();
        }

        /** The connection has closed, or does not count any more. Later calls do nothing. */
        void closed(QueuedConnection connection) {
            synchronized (ConnectionQueue.this) {
                if (!remove(connection) && !waiting.remove(connection)) {
                    return;
                }
            }
            admitWaiting();
        }

        private boolean remove(QueuedConnection connection) {
            boolean wasAdmitted = admitted.remove(connection);
            open.addAndGet(wasAdmitted ? -1 : 0);
            return wasAdmitted;
        }

        private void admit(long nowNanos, List<Runnable> tasks) {
            QueuedConnection next;
            while ((next = waiting.peek()) != null && hasRoom()) {
                long waitNanos = Math.max(ownRate.waitNanos(nowNanos), own.ofBrokers() ? 0 : rate.waitNanos(nowNanos));
                if (waitNanos > 0) {
                    retryLater(waitNanos, next.loop(), tasks);
                    break;
                }
                if (!(own.ofBrokers() ? memory.hasRoomFor(MemoryPool.NODES) : memory.hasRoom())) {
                    awaitMemory(nowNanos, next.loop(), tasks);
                    break;
                }
                shortSinceNanos = null;
                waiting.remove();
                next.takeMemory(memory.open(own.ofBrokers() ? MemoryPool.NODES : this));
                admitted.add(next);
                open.incrementAndGet();
                ownRate.count(nowNanos);
                if (!own.ofBrokers()) {
                    rate.count(nowNanos);
                } else if (!own.ofController() && openAtBroker() > limits.max()) {
                    makeRoom(nowNanos, tasks);
                }
                tasks.add(next::admit);
            }
            boolean before = accepting;
            accepting = waiting.isEmpty() && (own.ofBrokers() ? paused != Paused.ALL : paused == Paused.NONE);
            // Repeated while the listener should not accept, because Netty accepts again after an error.
            if (!before || !accepting) {
                tasks.add(onAccepting);
            }
        }

        private void awaitMemory(long nowNanos, ScheduledExecutorService loop, List<Runnable> tasks) {
            if (shortSinceNanos == null) {
                shortSinceNanos = nowNanos;
            }
            if (!isRetryScheduled && nowNanos - shortSinceNanos >= PATIENCE_NANOS) {
                String reason = "it is idle, and " + memory.whyFull();
                takeIdle(MIN_IDLE_NANOS).forEach(idle -> tasks.add(() -> idle.evict(reason)));
            }
            retryLater(TimeUnit.MILLISECONDS.toNanos(MemoryBudget.TICK_MS), loop, tasks);
        }

        private boolean hasRoom() {
            return admitted.size() < own.max() && (own.ofBrokers() || openAtBroker() < limits.max());
        }

        private void retryLater(long waitNanos, ScheduledExecutorService loop, List<Runnable> tasks) {
            if (!isRetryScheduled) {
                isRetryScheduled = true;
                tasks.add(() -> {
                    var unused = loop.schedule(this::retry, waitNanos, TimeUnit.NANOSECONDS);
                });
            }
        }

        private void retry() {
            synchronized (ConnectionQueue.this) {
                isRetryScheduled = false;
            }
            admitWaiting();
        }
    }

    /**
     * Adds a listener.
     *
     * @param onAccepting called when {@link ListenerQueue#accepting()} may have changed
     */
    synchronized ListenerQueue add(String listener, Runnable onAccepting) {
        ListenerQueue queue = new ListenerQueue(listener, onAccepting);
        listeners.add(queue);
        return queue;
    }

    /** The listeners whose new connections wait for room. */
    synchronized List<String> fullListeners() {
        return listeners.stream()
                .filter(queue -> !queue.waiting.isEmpty() && !queue.hasRoom())
                .map(queue -> queue.listener)
                .toList();
    }

    /** Removes a listener that closes. Its connections count until they have closed. */
    synchronized void remove(ListenerQueue queue) {
        listeners.remove(queue);
    }

    /** Changes the limits. Open connections stay. */
    void update(Limits newLimits) {
        synchronized (this) {
            limits = newLimits;
            rate = new Rate(limits.perSecond());
            for (ListenerQueue queue : listeners) {
                queue.own = limits.of(queue.listener);
                queue.ownRate = new Rate(queue.own.perSecond());
            }
        }
        admitWaiting();
    }

    /** The sockets that these listeners have accepted are still admitted. */
    void setPaused(Paused which) {
        synchronized (this) {
            paused = which;
        }
        admitWaiting();
    }

    private void admitWaiting() {
        List<Runnable> tasks = new ArrayList<>(1);
        synchronized (this) {
            long nowNanos = clock.nanos();
            listeners.forEach(queue -> queue.admit(nowNanos, tasks));
        }
        tasks.forEach(Runnable::run);
    }

    /** Those that {@code max.connections} counts. */
    private int openAtBroker() {
        int count = open();
        for (ListenerQueue queue : listeners) {
            count -= queue.own.ofController() ? queue.admitted.size() : 0;
        }
        return count;
    }

    private void makeRoom(long nowNanos, List<Runnable> tasks) {
        listeners.stream()
                .filter(queue -> !queue.own.ofBrokers())
                .flatMap(queue -> queue.admitted.stream())
                .max(Comparator.comparingLong(connection -> nowNanos - connection.lastUsedNanos()))
                .ifPresent(idle -> {
                    listeners.forEach(queue -> queue.remove(idle));
                    tasks.add(() -> idle.evict("max.connections are open, and a broker needs one"));
                });
    }

    /** Closes some connections if there are more than the node's {@link ConnectionCapacity}. */
    void keepWithin(int capacity) {
        List<QueuedConnection> closing;
        synchronized (this) {
            if (open() <= capacity) {
                return;
            }
            closing = takeIdle(0);
        }
        closing.forEach(idle -> idle.evict("the node has files for " + capacity + " connections; raise ulimit -n"));
        admitWaiting();
    }

    /** Chooses connections to close, which no longer count as open. */
    private List<QueuedConnection> takeIdle(long minIdleNanos) {
        List<QueuedConnection> closing = ConnectionCapacity.toClose(evictable(), clock.nanos(), minIdleNanos);
        listeners.forEach(queue -> closing.forEach(queue::remove));
        return closing;
    }

    /** Listeners of brokers are spared, and that of the controller even more, unless most connections are theirs. */
    private List<QueuedConnection> evictable() {
        List<QueuedConnection> clients = admitted(queue -> !queue.own.ofBrokers());
        if (clients.size() > open() / 2) {
            return clients;
        }
        List<QueuedConnection> atBroker = admitted(queue -> !queue.own.ofController());
        return atBroker.size() > open() / 2 ? atBroker : admitted(queue -> true);
    }

    private List<QueuedConnection> admitted(Predicate<ListenerQueue> by) {
        return listeners.stream()
                .filter(by)
                .flatMap(queue -> queue.admitted.stream())
                .toList();
    }

    /** The number of admitted connections. */
    int open() {
        return open.get();
    }
}
