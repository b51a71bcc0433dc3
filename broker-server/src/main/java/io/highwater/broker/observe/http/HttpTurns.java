package io.highwater.broker.observe.http;

import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.limits.queue.FairQueue;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets addresses take turns on the event loop that serves HTTP, which also serves a controller. Handshakes, parsing, and
 * encrypting and sending answers count. Used on that loop; connections may be accepted on another.
 */
final class HttpTurns extends ChannelInboundHandlerAdapter {
    /** So many connections may be before the end of their TLS handshake. */
    static final int MAX_HANDSHAKES = 512;

    /** For the waiting reads of all addresses. */
    static final int MAX_WAITING_BYTES = 4 << 20;

    /** So many of each address can wait beyond that. */
    private static final int OWN_WAITING_BYTES = 64 << 10;

    private static final int MIN_READ_BYTES = 2 << 10;
    private static final int MAX_READ_BYTES = 16 << 10;

    private final RefusedClientLog closings;
    private final LongSupplier monotonicNanos;

    /** Guarded by itself. */
    private final FairQueue<Channel> handshakes = new FairQueue<>();

    private final Map<InetAddress, Integer> waitingBytesOf = new HashMap<>();
    private long waitingBytes;
    private @Nullable ClientTimeSlices slices;
    private boolean isTiming;
    private volatile Consumer<Channel> onAccepted = socket -> {};

    HttpTurns(RefusedClientLog closings, LongSupplier monotonicNanos) {
        this.closings = closings;
        this.monotonicNanos = monotonicNanos;
    }

    void onAccepted(Consumer<Channel> listener) {
        onAccepted = listener;
    }

    /** The message is a new connection. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        onAccepted.accept(accepted);
        if (accepted.remoteAddress() instanceof InetSocketAddress from) {
            accepted.pipeline().addFirst(readMeter(from.getAddress()));
            // Small reads, because one is never interrupted, and more than one for each turn would pile up.
            accepted.config()
                    .setRecvByteBufAllocator(
                            new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES)
                                    .maxMessagesPerRead(1));
            beginHandshake(accepted, from.getAddress());
        }
        context.fireChannelRead(accepted);
    }

    private void beginHandshake(Channel accepted, InetAddress address) {
        Channel oldest;
        synchronized (handshakes) {
            oldest = handshakes.size() >= MAX_HANDSHAKES ? handshakes.removeFromLongest() : null;
            handshakes.add(address, accepted);
        }
        ChannelFuture unused = accepted.closeFuture().addListener(closed -> endHandshake(accepted));
        if (oldest != null && oldest.remoteAddress() instanceof InetSocketAddress from) {
            close(oldest.pipeline().firstContext(), from.getAddress(), MAX_HANDSHAKES + " handshakes are under way");
        }
    }

    private void endHandshake(Channel connection) {
        synchronized (handshakes) {
            handshakes.remove(connection);
        }
    }

    /** @param ofVertx the last handler of a connection whose handshake is over */
    void onOpened(ChannelHandlerContext ofVertx) {
        endHandshake(ofVertx.channel());
        if (ofVertx.channel().remoteAddress() instanceof InetSocketAddress from) {
            ofVertx.pipeline().addBefore(ofVertx.name(), null, flushMeter(from.getAddress()));
        }
    }

    /** Flushes without waiting for a turn, because the connection is about to be closed. */
    static void flushAtOnce(Channel connection) {
        ChannelHandlerContext meter = connection.pipeline().context(FlushMeter.class);
        (meter == null ? connection : meter).flush();
    }

    ChannelHandler readMeter(InetAddress address) {
        return new ReadMeter(address);
    }

    ChannelHandler flushMeter(InetAddress address) {
        return new FlushMeter(address);
    }

    /** @param first the first handler; null if the connection has ended */
    private void close(@Nullable ChannelHandlerContext first, InetAddress address, String reason) {
        if (first != null) {
            closings.add(address, address.getHostAddress(), reason);
            ChannelFuture unused = first.close();
        }
    }

    private ClientTimeSlices slices(ChannelHandlerContext context) {
        if (slices == null) {
            slices = new ClientTimeSlices(context.executor());
        }
        return slices;
    }

    private void timed(ChannelHandlerContext context, InetAddress address, Runnable work) {
        long startNanos = monotonicNanos.getAsLong();
        isTiming = true;
        try {
            work.run();
        } finally {
            isTiming = false;
        }
        slices(context).charge(address, monotonicNanos.getAsLong() - startNanos);
    }

    /** Before the handlers that decrypt and parse. */
    private final class ReadMeter extends ChannelInboundHandlerAdapter {
        private final InetAddress address;

        ReadMeter(InetAddress address) {
            this.address = address;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            int cost = Math.max(MIN_READ_BYTES, bytes.capacity());
            if (slices(context).hasTime(address)) {
                timed(context, address, () -> context.fireChannelRead(bytes));
            } else if (waitingBytes + cost > MAX_WAITING_BYTES
                    && waitingBytesOf.getOrDefault(address, 0) >= OWN_WAITING_BYTES) {
                bytes.release();
                close(context, address, "its address sends requests faster than the thread for HTTP reads them");
            } else {
                countWaiting(cost);
                slices(context).await(address, () -> readLate(context, bytes, cost));
            }
        }

        private void readLate(ChannelHandlerContext context, ByteBuf bytes, int cost) {
            countWaiting(-cost);
            if (context.channel().isActive()) {
                timed(context, address, () -> context.fireChannelRead(bytes).fireChannelReadComplete());
            } else {
                bytes.release();
            }
        }

        private void countWaiting(int bytes) {
            waitingBytes += bytes;
            waitingBytesOf.merge(address, bytes, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Answers are encrypted when they are flushed. Until then they count in their {@link ClientAccount}. */
    private final class FlushMeter extends ChannelOutboundHandlerAdapter {
        private final InetAddress address;
        private boolean isWaiting;

        FlushMeter(InetAddress address) {
            this.address = address;
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            if (isTiming) {
                context.flush();
            } else if (slices(context).hasTime(address)) {
                timed(context, address, context::flush);
            } else if (!isWaiting) {
                isWaiting = true;
                slices(context).await(address, () -> flushLate(context));
            }
        }

        private void flushLate(ChannelHandlerContext context) {
            isWaiting = false;
            timed(context, address, context::flush);
        }
    }
}
