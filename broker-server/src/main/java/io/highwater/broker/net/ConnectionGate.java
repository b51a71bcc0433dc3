package io.highwater.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollHangUps;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a listener, from the moment they are accepted. It can turn all clients away without the event loops
 * of their connections, which may be waiting for a disk. Any thread.
 */
final class ConnectionGate extends ChannelInboundHandlerAdapter {
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isInstalled = new AtomicBoolean();
    private final String listener;
    private final NetworkContext network;
    private volatile boolean isClosed;

    /** Null until the gate is installed. */
    private volatile @Nullable AcceptQueue accepted;

    ConnectionGate(String listener, NetworkContext network) {
        this.listener = listener;
        this.network = network;
    }

    /** Vert.x shows the accepting socket only as the parent of a connection, so the gate begins with the first one. */
    void onConnected(Channel channel) {
        add(channel);
        if (isInstalled.compareAndSet(false, true)) {
            channel.parent().pipeline().addFirst(this);
        }
    }

    /** Those that an event loop has taken. */
    List<Channel> registered() {
        return channels.stream().filter(Channel::isRegistered).toList();
    }

    /** While it is closed, new connections end at once. Closing it ends the open ones. */
    void setClosed(boolean closed) {
        boolean closes = closed && !isClosed;
        isClosed = closed;
        if (closes) {
            channels.forEach(ConnectionGate::endOutput);
            AcceptQueue queue = accepted;
            if (queue != null) {
                queue.clear();
            }
        }
    }

    /** Ends the open connections, except those that would then duplicate or lose records. */
    void disconnectClients() {
        channels.stream()
                .filter(channel -> !channel.hasAttr(Connection.WRITES_WITHOUT_IDEMPOTENCE))
                .forEach(ConnectionGate::endOutput);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        accepted = new AcceptQueue(listener, network, ctx.executor(), channel -> handOver(ctx, channel));
    }

    /** The accepting socket has closed. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        Objects.requireNonNull(accepted).clear();
        ctx.fireChannelInactive();
    }

    /** On the loop that accepts; the message is a new connection. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        Channel channel = (Channel) message;
        if (isClosed) {
            channel.unsafe().closeForcibly();
        } else {
            Objects.requireNonNull(accepted).add(channel);
        }
    }

    private void handOver(ChannelHandlerContext ctx, Channel channel) {
        // The queue is cleared only some tasks after the accepting socket has closed, and Vert.x may have no loops by
        // then.
        if (!ctx.channel().isOpen()) {
            channel.unsafe().closeForcibly();
            return;
        }
        ctx.fireChannelRead(channel);
        if (channel.isOpen()) {
            add(channel);
            if (isClosed) {
                endOutput(channel);
            }
        }
    }

    private void add(Channel channel) {
        if (channels.add(channel)) {
            channel.closeFuture().addListener(done -> channels.remove(channel));
        }
    }

    static void endOutput(Channel channel) {
        try {
            if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
                ((SocketChannel) nio.ch()).shutdownOutput();
            } else {
                EpollHangUps.endOutput(channel);
            }
        } catch (IOException | NotYetConnectedException e) {
            Connection.LOG.debug("connection {} has ended already", channel, e);
        }
    }
}
