package io.highwater.broker.net;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.quota.AddressRates;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.storage.segment.FileLoan;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Limits the number and the rate of connections, and keeps enough file descriptors for the logs. Shared by all
 * listeners. Any thread. New limits apply to new connections.
 */
public final class ConnectionLimits implements FileLoan.Lender {
    private final Map<Origin, Integer> openByOrigin = new ConcurrentHashMap<>();
    private final Map<AcceptQueue, Integer> waitingForLoop = new ConcurrentHashMap<>();
    private final AtomicInteger otherSockets = new AtomicInteger();
    private final int maxSockets;
    private final int capacity;
    private final RefusedClientLog evictions = new RefusedClientLog(Connection.LOG, "closed connection");
    private final RefusedClientLog refusals =
            new RefusedClientLog(LoggerFactory.getLogger(AcceptedConnection.class), "refused connection");
    private final ConnectionQueue queue;
    private final AddressRates addressRates = new AddressRates();
    private volatile Limits limits;
    private volatile @Nullable FileLoan loan;

    /** The controller of a node counts apart from its broker, as in Kafka: the broker itself is one of its clients. */
    record Origin(InetAddress address, boolean callsController) {}

    /**
     * The configured limits.
     *
     * @param max {@code max.connections}, of all listeners together
     * @param perSecond {@code max.connection.creation.rate}, of all listeners together
     * @param burstSeconds how many seconds of a rate can be used at once
     * @param listeners the limits by listener
     * @param maxPerAddress the maximum for an address without an override
     * @param overrides the maximum by address
     */
    public record Limits(
            int max,
            int perSecond,
            double burstSeconds,
            Map<String, OfListener> listeners,
            int maxPerAddress,
            Map<InetAddress, Integer> overrides) {
        /** Copies the maps. */
        public Limits {
            listeners = Map.copyOf(listeners);
            overrides = Map.copyOf(overrides);
        }

        OfListener of(String listener) {
            return listeners.getOrDefault(listener, OfListener.NONE);
        }

        /** Null for Kafka's default, which means any rate. */
        @Nullable
        RateBucket bucket(int rate, long nowNanos) {
            return rate == Integer.MAX_VALUE ? null : RateBucket.ofEvents(Math.max(1, rate), burstSeconds, nowNanos);
        }
    }

    /**
     * The limits of one listener.
     *
     * @param max {@code listener.name.NAME.max.connections}
     * @param perSecond {@code listener.name.NAME.max.connection.creation.rate}
     * @param ofBrokers whether only brokers and controllers use it: then the limits for all listeners do not hold
     * @param ofController whether it is the controller's: then its connections take no room from those of the broker
     */
    public record OfListener(int max, int perSecond, boolean ofBrokers, boolean ofController) {
        static final OfListener NONE = new OfListener(Integer.MAX_VALUE, Integer.MAX_VALUE, false);

        /** A listener of the broker. */
        public OfListener(int max, int perSecond, boolean ofBrokers) {
            this(max, perSecond, ofBrokers, false);
        }
    }

    /**
     * Starts with these limits, and the node's {@link ConnectionCapacity}.
     *
     * @param memory the pool for connections
     */
    public ConnectionLimits(Limits limits, int capacity, MemoryPool memory, Clock clock) {
        this.maxSockets = ConnectionCapacity.maxSockets(capacity, memory.maxBytes());
        this.capacity = capacity;
        this.queue = new ConnectionQueue(limits, memory, clock);
        this.limits = limits;
    }

    /** From now on, the loan learns of new sockets. */
    public void lend(FileLoan files) {
        loan = files;
    }

    @Override
    public int capacity() {
        return capacity;
    }

    @Override
    public int sockets() {
        return waitingForLoop.values().stream().reduce(open() + otherSockets.get(), Integer::sum);
    }

    @Override
    public void setPaused(FileLoan.Paused listeners) {
        queue.setPaused(listeners);
    }

    @Override
    public void keepWithin(int connections) {
        queue.keepWithin(Math.max(0, connections - otherSockets.get()));
    }

    /** A socket that no listener has accepted, such as one of HTTP, takes its file from the loan until it is closed. */
    public void onOtherSocket(Channel socket) {
        otherSockets.incrementAndGet();
        var unused = socket.closeFuture().addListener(closed -> otherSockets.decrementAndGet());
        onSockets(Objects.requireNonNullElse(socket.parent(), socket).eventLoop());
    }

    /** See {@link FileLoan#onSockets}. */
    void onSockets(ScheduledExecutorService loop) {
        FileLoan lending = loan;
        if (lending != null) {
            lending.onSockets(loop);
        }
    }

    /** Changes the limits. */
    public void update(Limits newLimits) {
        limits = newLimits;
        addressRates.burst(newLimits.burstSeconds);
        queue.update(newLimits);
    }

    /** Admits connections. */
    ConnectionQueue queue() {
        return queue;
    }

    /** Limits how fast one address opens connections. */
    public AddressRates addressRates() {
        return addressRates;
    }

    /** So many sockets of a listener wait for an event loop now. */
    void setWaiting(AcceptQueue listener, int sockets) {
        waitingForLoop.compute(listener, (same, before) -> sockets == 0 ? null : sockets);
    }

    /** Whether the node has no room for all sockets that wait, and no listener has more of them than so many. */
    boolean areTooManyWaiting(int ofListener) {
        int all = 0;
        int most = 0;
        for (int sockets : waitingForLoop.values()) {
            all += sockets;
            most = Math.max(most, sockets);
        }
        return all > maxSockets - open() && ofListener >= most;
    }

    /** What a connection counts for. */
    Origin origin(InetAddress address, String listener) {
        return new Origin(address, limits.of(listener).ofController());
    }

    /**
     * Counts a new connection. Returns null if it is accepted; then {@link #closed} must be called later. Otherwise
     * returns the reason for the refusal.
     */
    @Nullable
    String opened(Origin origin) {
        Limits now = limits;
        int maxHere = now.overrides.getOrDefault(origin.address, now.maxPerAddress);
        int here = openByOrigin.merge(origin, 1, Integer::sum);
        if (here > maxHere) {
            closed(origin);
            return "max.connections.per.ip=" + maxHere + " are open from this address";
        }
        queue.keepWithin(capacity);
        return null;
    }

    /** One for each listener whose new connections wait for {@code max.connections}. */
    public List<Condition> reached() {
        return queue.fullListeners().stream()
                .map(listener -> Condition.trouble(
                        Cause.CONNECTION_LIMIT,
                        "listener " + listener,
                        "it lets new connections to " + listener + " wait, because max.connections are open",
                        ""))
                .toList();
    }

    /** Logs connections that are closed for others. */
    RefusedClientLog evictions() {
        return evictions;
    }

    /** Logs new connections that are closed at once. */
    RefusedClientLog refusals() {
        return refusals;
    }

    /** A connection has closed. */
    void closed(Origin origin) {
        openByOrigin.computeIfPresent(origin, (same, count) -> count == 1 ? null : count - 1);
    }

    /** The number of open connections. */
    public int open() {
        return queue.open();
    }
}
