package io.highwater.broker.observe.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits each address to a share of the event loop that serves HTTP, which also serves a controller. What counts is the
 * loop's time for what an address has sent: connections, handshakes, parsing, and answers that are ready at once. When
 * an address has used up its share, what it sends waits. It loses connections only if it goes on without waiting.
 */
final class LoopShares extends ChannelInboundHandlerAdapter {
    /** An address may use so much at once. */
    static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After that, it gets one part in so many of the loop. */
    static final int PARTS = 4;

    /** One read counts as no more, because the first of a kind loads classes, and any may meet a pause. */
    static final long MAX_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** New connections are refused when their address has used so much more than it may. */
    private static final long MAX_EXCESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For the waiting reads of all addresses. */
    static final int MAX_WAITING_BYTES = 4 << 20;

    private static final int MIN_READ_BYTES = 2048;

    /** For the setup and the end of a connection, which happen outside of its reads. */
    private static final long CONNECTION_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The same with its handshake. */
    private static final long TLS_CONNECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(8);

    private static final int MAX_ADDRESSES = 10_000;
    private static final String REASON = "its address has used more than a quarter of the thread that serves HTTP";

    private final LongSupplier monotonicNanos;
    private final RefusedClientLog closings;
    private final RefusedClientLog delays = new RefusedClientLog("delayed requests over HTTP from");
    private boolean isInstalled;
    private boolean isEncrypted;

    /** For each address, when all that it has used will be paid back. */
    private final Cache<InetAddress, Long> paidAtNanos = Caffeine.newBuilder()
            .maximumSize(MAX_ADDRESSES)
            .executor(Runnable::run)
            .build();

    /** The reads of the addresses that have used up their share, in order. Only the loop uses these two. */
    private final Map<InetAddress, Queue<WaitingRead>> waiting = new HashMap<>();

    private long waitingBytes;

    private record WaitingRead(ChannelHandlerContext context, ByteBuf bytes, int cost) {}

    LoopShares(RefusedClientLog closings) {
        this(closings, System::nanoTime);
    }

    LoopShares(RefusedClientLog closings, LongSupplier monotonicNanos) {
        this.closings = closings;
        this.monotonicNanos = monotonicNanos;
    }

    /** Vert.x shows the accepting socket only as the parent of a connection, so the limit begins with the first one. */
    void onConnected(Channel connection) {
        if (!isInstalled) {
            isInstalled = true;
            isEncrypted = connection.pipeline().get(SslHandler.class) != null;
            connection.parent().pipeline().addFirst(this);
            meter(connection);
        }
    }

    /** The message is a new connection. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        if (accepted.remoteAddress() instanceof InetSocketAddress from && isRefused(from.getAddress())) {
            accepted.unsafe().closeForcibly();
            return;
        }
        meter(accepted);
        context.fireChannelRead(accepted);
    }

    private void meter(Channel connection) {
        if (connection.remoteAddress() instanceof InetSocketAddress from) {
            charge(from.getAddress(), isEncrypted ? TLS_CONNECTION_NANOS : CONNECTION_NANOS);
            connection.pipeline().addFirst(meter(from.getAddress()));
        }
    }

    ChannelHandler meter(InetAddress address) {
        return new Meter(address);
    }

    /** Whether a new connection of this address is refused. */
    boolean isRefused(InetAddress address) {
        boolean isRefused = waitNanos(address) > MAX_EXCESS_NANOS * PARTS;
        if (isRefused) {
            closings.add(address, address.getHostAddress(), REASON);
        }
        return isRefused;
    }

    /** Until the address may use the loop again. */
    long waitNanos(InetAddress address) {
        Long paidAt = paidAtNanos.getIfPresent(address);
        return paidAt == null ? 0 : Math.max(0, paidAt - monotonicNanos.getAsLong() - BURST_NANOS * PARTS);
    }

    void charge(InetAddress address, long usedNanos) {
        long nowNanos = monotonicNanos.getAsLong();
        Long before = paidAtNanos.getIfPresent(address);
        long fromNanos = before == null || before - nowNanos < 0 ? nowNanos : before;
        paidAtNanos.put(address, fromNanos + Math.min(usedNanos, MAX_READ_NANOS) * PARTS);
    }

    /** Before the handlers that parse HTTP. */
    private final class Meter extends ChannelInboundHandlerAdapter {
        private final InetAddress address;

        Meter(InetAddress address) {
            this.address = address;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            int cost = Math.max(MIN_READ_BYTES, bytes.capacity());
            if (!waiting.containsKey(address) && waitNanos(address) == 0) {
                timed(() -> context.fireChannelRead(bytes));
            } else if (waitingBytes + cost > MAX_WAITING_BYTES) {
                closings.add(address, address.getHostAddress(), REASON);
                bytes.release();
                ChannelFuture unused = context.close();
            } else {
                if (!waiting.containsKey(address)) {
                    delays.add(address, address.getHostAddress(), REASON);
                    waiting.put(address, new ArrayDeque<>());
                    resumeLater(context.executor());
                }
                Objects.requireNonNull(waiting.get(address)).add(new WaitingRead(context, bytes, cost));
                waitingBytes += cost;
            }
        }

        private void resumeLater(EventExecutor loop) {
            var unused = loop.schedule(() -> resume(loop), waitNanos(address), TimeUnit.NANOSECONDS);
        }

        /** One read for each turn of the loop. Those of closed connections cost nothing. */
        private void resume(EventExecutor loop) {
            Queue<WaitingRead> reads = Objects.requireNonNull(waiting.get(address));
            while (!reads.isEmpty() && !reads.element().context.channel().isActive()) {
                take(reads).bytes.release();
            }
            if (!reads.isEmpty() && waitNanos(address) == 0) {
                WaitingRead read = take(reads);
                timed(() -> {
                    read.context.fireChannelRead(read.bytes);
                    read.context.fireChannelReadComplete();
                });
            }
            if (reads.isEmpty()) {
                waiting.remove(address);
            } else {
                resumeLater(loop);
            }
        }

        private WaitingRead take(Queue<WaitingRead> reads) {
            WaitingRead read = reads.remove();
            waitingBytes -= read.cost;
            return read;
        }

        private void timed(Runnable work) {
            long startNanos = monotonicNanos.getAsLong();
            work.run();
            charge(address, monotonicNanos.getAsLong() - startNanos);
        }
    }
}
