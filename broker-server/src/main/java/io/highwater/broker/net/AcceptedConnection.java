package io.highwater.broker.net;

import io.highwater.controlplane.Hosts;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that was accepted. It is not read before the {@link ConnectionQueue} admits it, and closed if its
 * address has too many. Fields belong to its event loop.
 */
final class AcceptedConnection implements ConnectionQueue.QueuedConnection {
    private final Channel channel;
    private final InetSocketAddress remote;
    private final String listener;
    private final NetworkContext network;
    private final ConnectionQueue.ListenerQueue queue;
    private final Supplier<Future<Connection>> install;
    private final long arrivalNanos;
    private volatile @Nullable Connection connection;
    private boolean admitted;
    private boolean waited;

    /** @param install called on the event loop when the connection can be used */
    AcceptedConnection(
            Channel channel,
            InetSocketAddress remote,
            String listener,
            NetworkContext network,
            ConnectionQueue.ListenerQueue queue,
            Supplier<Future<Connection>> install) {
        this.channel = channel;
        this.remote = remote;
        this.listener = listener;
        this.network = network;
        this.queue = queue;
        this.install = install;
        this.arrivalNanos = network.clock().nanos();
    }

    /** On the event loop, before anything is read. */
    void enqueue() {
        queue.accepted(this);
        // Not before: if it has closed already, this runs at once.
        channel.closeFuture().addListener(closed -> queue.closed(this));
        if (!admitted) {
            waited = true;
            channel.config().setAutoRead(false);
        }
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
        long delayNanos = network.connections()
                .addressRates()
                .connected(address, network.clock().nanos());
        if (delayNanos > 0) {
            queue.closed(this);
            network.metrics().refused();
            channel.config().setAutoRead(false);
            var ignored = network.clock()
                    .schedule(
                            channel.eventLoop(),
                            () -> {
                                ChannelFuture unused = channel.close();
                            },
                            delayNanos,
                            TimeUnit.NANOSECONDS);
            return;
        }
        ConnectionLimits.Origin origin = network.connections().origin(address, listener);
        String refusal = network.connections().opened(origin);
        if (refusal != null) {
            network.connections().refusals().add(address, this + " on " + listener, refusal);
            network.metrics().refused();
            ChannelFuture unused = channel.close();
            return;
        }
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

    private void onInstalled(Connection installed) {
        connection = installed;
        if (waited) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public long lastUsedNanos() {
        Connection installed = connection;
        return installed == null ? arrivalNanos : installed.timeouts.lastActivityNanos();
    }

    @Override
    public ConnectionCapacity.Source source() {
        Connection installed = connection;
        return new ConnectionCapacity.Source(remote.getAddress(), installed != null && installed.timeouts.hadRequest());
    }

    @Override
    public void evict(String reason) {
        network.connections().evictions().add(remote.getAddress(), this + " on " + listener, reason);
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
