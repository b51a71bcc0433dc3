package io.highwater.broker.net;

import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.controlplane.Hosts;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that was accepted. It is not read before the {@link ConnectionQueue} admits it, and closed if its
 * address has too many. Fields belong to its event loop.
 */
final class AcceptedConnection implements ConnectionQueue.QueuedConnection {
    /** The heap of a connection, measured as 4.6 KB. */
    static final int PLAIN_BYTES = 5 << 10;

    /** With the engine, and a record that has partly arrived. */
    static final int TLS_BYTES = 16 << 10;

    /** What a handshake can hold in addition, until it ends. */
    static final int HANDSHAKE_BYTES = 64 << 10;

    private final Channel channel;
    private final InetSocketAddress remote;
    private final String listener;
    private final NetworkContext network;
    private final ConnectionQueue.ListenerQueue queue;
    private final Supplier<Future<Connection>> install;
    private final boolean isEncrypted;
    private volatile long admittedNanos;
    private volatile MemoryPool.@Nullable Holding memory;
    private volatile @Nullable Connection connection;
    private boolean admitted;
    private boolean waited;
    private boolean isWithinRate;

    /** @param install called on the event loop when the connection can be used */
    AcceptedConnection(
            Channel channel,
            InetSocketAddress remote,
            String listener,
            NetworkContext network,
            ConnectionQueue.ListenerQueue queue,
            boolean isEncrypted,
            Supplier<Future<Connection>> install) {
        this.channel = channel;
        this.remote = remote;
        this.listener = listener;
        this.network = network;
        this.queue = queue;
        this.install = install;
        this.isEncrypted = isEncrypted;
    }

    /** On the event loop, before anything is read. */
    void enqueue() {
        queue.accepted(this);
        // Not before: if it has closed already, this runs at once.
        channel.closeFuture().addListener(closed -> leaveQueue());
        if (!admitted) {
            waited = true;
            channel.config().setAutoRead(false);
        }
    }

    /** The memory comes last, because until then the queue may still admit it. */
    private void leaveQueue() {
        queue.closed(this);
        MemoryPool.Holding held = memory;
        if (held != null) {
            held.releaseAll();
        }
    }

    @Override
    public void takeMemory(MemoryPool.Holding holding) {
        admittedNanos = network.clock().nanos();
        holding.add(isEncrypted ? TLS_BYTES + HANDSHAKE_BYTES : PLAIN_BYTES);
        memory = holding;
    }

    @Override
    public void admit() {
        if (channel.eventLoop().inEventLoop()) {
            start();
        } else {
            channel.eventLoop().execute(this::start);
        }
    }

    private void start() {
        admitted = true;
        if (!channel.isOpen()) {
            return;
        }
        InetAddress address = remote.getAddress();
        long delayNanos = isWithinRate ? 0 : countRate();
        if (delayNanos > 0) {
            leaveQueue();
            waited = true;
            channel.config().setAutoRead(false);
            var unused =
                    network.clock().schedule(channel.eventLoop(), this::endDelay, delayNanos, TimeUnit.NANOSECONDS);
            return;
        }
        ConnectionLimits.Origin origin = network.connections().origin(address, listener);
        String refusal = network.connections().opened(origin);
        if (refusal != null) {
            network.connections().refusals().add(address, this + " on " + listener, refusal);
            network.refusals().onClosed(RefusalCause.CONNECTION_LIMIT, address, listener, refusal);
            network.metrics().refused();
            ChannelFuture unused = channel.close();
            return;
        }
        network.connections()
                .onSockets(Objects.requireNonNullElse(channel.parent(), channel).eventLoop());
        network.metrics().opened(listener);
        channel.closeFuture().addListener(closed -> {
            network.connections().closed(origin);
            network.metrics().closed(listener);
        });
        Future<Connection> installed = install.get();
        if (!installed.isComplete()) {
            waited = true;
            channel.config().setAutoRead(false);
        }
        installed.onSuccess(this::onInstalled).onFailure(logged -> {
            ChannelFuture unused = channel.close();
        });
    }

    /** Returns for how long the quota of its address has no room for it. */
    private long countRate() {
        return network.connections()
                .addressRates()
                .connected(remote.getAddress(), network.clock().nanos());
    }

    /** It is served if no other connection of its address has taken the room meanwhile. */
    private void endDelay() {
        isWithinRate = channel.isOpen() && countRate() == 0;
        if (isWithinRate) {
            queue.accepted(this);
        } else {
            if (channel.isOpen()) {
                network.refusals()
                        .onClosed(
                                RefusalCause.CONNECTION_RATE,
                                remote.getAddress(),
                                listener,
                                "its address is above its connection_creation_rate");
            }
            network.metrics().refused();
            ChannelFuture unused = channel.close();
        }
    }

    private void onInstalled(Connection installed) {
        connection = installed;
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        MemoryPool.Holding held = memory;
        if (tls != null && held != null) {
            tls.handshakeFuture().addListener(ended -> held.release(HANDSHAKE_BYTES));
        }
        if (waited) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public long lastUsedNanos() {
        Connection installed = connection;
        return installed == null ? admittedNanos : installed.timeouts.lastActivityNanos();
    }

    @Override
    public boolean isWaiting() {
        Connection installed = connection;
        return installed != null && !installed.mayBeIdle();
    }

    @Override
    public ConnectionCapacity.Source source() {
        Connection installed = connection;
        return new ConnectionCapacity.Source(remote.getAddress(), installed != null && installed.timeouts.hadRequest());
    }

    @Override
    public void evict(String reason) {
        network.connections().evictions().add(remote.getAddress(), this + " on " + listener, reason);
        network.refusals().onClosed(RefusalCause.CONNECTION_EVICTED, remote.getAddress(), listener, reason);
        network.metrics().evicted();
        Connection installed = connection;
        ChannelFuture unused = installed == null ? channel.close() : installed.closeSocket();
    }

    @Override
    public ScheduledExecutorService loop() {
        return channel.eventLoop();
    }

    /** The address of the client. */
    @Override
    public String toString() {
        return Hosts.withPort(remote.getAddress().getHostAddress(), remote.getPort());
    }
}
