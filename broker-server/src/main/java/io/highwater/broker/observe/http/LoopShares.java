package io.highwater.broker.observe.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits each address to a share of the event loop that serves HTTP, which also accepts Kafka's clients and serves a
 * controller. What counts is the loop's time for what an address has sent: connections, handshakes, parsing, and answers that are
 * ready at once. An address that has used up its share loses connections until it has time again. Only that loop.
 */
final class LoopShares extends ChannelInboundHandlerAdapter {
    /** An address may use so much at once. */
    static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After that, it gets one part in so many of the loop. */
    static final int PARTS = 4;

    /** One read counts as no more, because the first of a kind loads classes, and any may meet a pause. */
    static final long MAX_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** For the setup and the end of a connection, which happen outside of its reads. */
    private static final long CONNECTION_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The same with its handshake. */
    private static final long TLS_CONNECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(8);

    private static final int MAX_ADDRESSES = 10_000;
    private static final String REASON = "its address has used more than a quarter of the thread that serves HTTP";

    private final LongSupplier monotonicNanos;
    private final RefusedClientLog closings;
    private boolean isInstalled;
    private boolean isEncrypted;

    /** For each address, when all that it has used will be paid back. */
    private final Cache<InetAddress, Long> paidAtNanos = Caffeine.newBuilder()
            .maximumSize(MAX_ADDRESSES)
            .executor(Runnable::run)
            .build();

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
            connection.pipeline().addFirst(new Meter(from.getAddress()));
        }
    }

    boolean isRefused(InetAddress address) {
        Long paidAt = paidAtNanos.getIfPresent(address);
        boolean isRefused = paidAt != null && paidAt - monotonicNanos.getAsLong() > BURST_NANOS * PARTS;
        if (isRefused) {
            closings.add(address, address.getHostAddress(), REASON);
        }
        return isRefused;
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
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (isRefused(address)) {
                ReferenceCountUtil.release(bytes);
                ChannelFuture unused = context.close();
                return;
            }
            long startNanos = monotonicNanos.getAsLong();
            context.fireChannelRead(bytes);
            charge(address, monotonicNanos.getAsLong() - startNanos);
        }
    }
}
