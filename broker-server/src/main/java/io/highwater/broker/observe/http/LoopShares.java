package io.highwater.broker.observe.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits each address to a share of the event loop that serves HTTP, which also serves a controller. What counts is the
 * loop's time for an address: connections, handshakes, parsing, and encrypting and sending answers. When an address has
 * used up its share, its requests and answers wait. It loses connections only if it goes on without waiting.
 */
final class LoopShares extends ChannelInboundHandlerAdapter {
    /** After so much, an address lets the others have a turn. */
    static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** An address may use so much without a pause. */
    static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After that, it gets one part in so many of the loop. */
    static final int PARTS = 4;

    /** One read counts as no more, because the first of a kind loads classes, and any may meet a pause. */
    static final long MAX_READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** New connections are refused when their address has used so much more than it may. */
    private static final long MAX_EXCESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For the waiting reads of all addresses. */
    static final int MAX_WAITING_BYTES = 4 << 20;

    /** So many of each address can wait beyond that. */
    private static final int OWN_WAITING_BYTES = 64 << 10;

    private static final int MIN_READ_BYTES = 2 << 10;
    private static final int MAX_READ_BYTES = 16 << 10;

    /** For the setup and the end of a connection, which happen outside of its reads. */
    private static final long CONNECTION_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The same with its handshake. */
    private static final long TLS_CONNECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(8);

    private static final int MAX_ADDRESSES = 10_000;
    private static final String REASON = "its address has used more than a quarter of the thread that serves HTTP";

    private final LongSupplier monotonicNanos;
    private final RefusedClientLog closings;
    private final RefusedClientLog delays = new RefusedClientLog("delayed requests over HTTP from");
    private boolean isEncrypted;

    /** For each address, when all that it has used will be paid back. */
    private final Cache<InetAddress, Long> paidAtNanos = Caffeine.newBuilder()
            .maximumSize(MAX_ADDRESSES)
            .executor(Runnable::run)
            .build();

    /** Only the loop uses these three. */
    private final Map<InetAddress, Backlog> backlogs = new HashMap<>();

    private long waitingBytes;

    private boolean isTiming;

    /** @param discard runs instead if the connection has closed */
    private record WaitingWork(ChannelHandlerContext context, int bytes, Runnable run, Runnable discard) {}

    LoopShares(RefusedClientLog closings) {
        this(closings, System::nanoTime);
    }

    LoopShares(RefusedClientLog closings, LongSupplier monotonicNanos) {
        this.closings = closings;
        this.monotonicNanos = monotonicNanos;
    }

    /** Meters the connections that this socket accepts from now on. */
    void install(Channel accepting, boolean withTls) {
        isEncrypted = withTls;
        accepting.pipeline().addFirst(this);
    }

    /** @param ofVertx the last handler of a connection */
    void meterAnswers(ChannelHandlerContext ofVertx) {
        if (ofVertx.channel().remoteAddress() instanceof InetSocketAddress from) {
            ofVertx.pipeline().addBefore(ofVertx.name(), null, flushMeter(from.getAddress()));
        }
    }

    /** For a connection that is about to be closed, whatever its address has used. */
    static void flushAtOnce(Channel connection) {
        ChannelHandlerContext meter = connection.pipeline().context(FlushMeter.class);
        (meter == null ? connection : meter).flush();
    }

    /** The message is a new connection. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        if (accepted.remoteAddress() instanceof InetSocketAddress from && isRefused(from.getAddress())) {
            accepted.unsafe().closeForcibly();
            return;
        }
        if (accepted.remoteAddress() instanceof InetSocketAddress from) {
            charge(from.getAddress(), isEncrypted ? TLS_CONNECTION_NANOS : CONNECTION_NANOS);
            accepted.pipeline().addFirst(meter(from.getAddress()));
            // Small reads, because one is never interrupted, and more than one for each turn would pile up.
            accepted.config()
                    .setRecvByteBufAllocator(
                            new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES)
                                    .maxMessagesPerRead(1));
        }
        context.fireChannelRead(accepted);
    }

    ChannelHandler meter(InetAddress address) {
        return new ReadMeter(address);
    }

    ChannelHandler flushMeter(InetAddress address) {
        return new FlushMeter(address);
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
        return Math.max(0, debtNanos(address) - BURST_NANOS * PARTS);
    }

    private long debtNanos(InetAddress address) {
        Long paidAt = paidAtNanos.getIfPresent(address);
        return paidAt == null ? 0 : paidAt - monotonicNanos.getAsLong();
    }

    void charge(InetAddress address, long usedNanos) {
        long nowNanos = monotonicNanos.getAsLong();
        Long before = paidAtNanos.getIfPresent(address);
        long fromNanos = before == null || before - nowNanos < 0 ? nowNanos : before;
        paidAtNanos.put(address, fromNanos + Math.min(usedNanos, MAX_READ_NANOS) * PARTS);
    }

    private boolean mayRunAtOnce(InetAddress address) {
        return !backlogs.containsKey(address) && debtNanos(address) < TURN_NANOS * PARTS;
    }

    private boolean hasRoom(InetAddress address, int bytes) {
        Backlog own = backlogs.get(address);
        return waitingBytes + bytes <= MAX_WAITING_BYTES || own == null || own.bytes < OWN_WAITING_BYTES;
    }

    private void postpone(InetAddress address, WaitingWork work) {
        Backlog backlog = backlogs.get(address);
        if (backlog == null) {
            backlog = new Backlog(address, work.context.executor());
            backlogs.put(address, backlog);
            backlog.resumeLater();
        }
        backlog.queue.add(work);
        backlog.bytes += work.bytes;
        waitingBytes += work.bytes;
    }

    /** The waiting work of one address, in order. */
    private final class Backlog {
        private final InetAddress address;
        private final EventExecutor loop;
        private final Queue<WaitingWork> queue = new ArrayDeque<>();
        private long bytes;

        Backlog(InetAddress address, EventExecutor loop) {
            this.address = address;
            this.loop = loop;
        }

        void resumeLater() {
            long waitNanos = waitNanos(address);
            if (waitNanos > 0) {
                delays.add(address, address.getHostAddress(), REASON);
            }
            // Also without a wait: a scheduled task runs only after the loop has read from its sockets.
            var unused = loop.schedule(this::resume, waitNanos, TimeUnit.NANOSECONDS);
        }

        private void resume() {
            long startNanos = monotonicNanos.getAsLong();
            while (!queue.isEmpty()) {
                if (!queue.element().context.channel().isActive()) {
                    take().discard.run();
                } else if (waitNanos(address) == 0 && monotonicNanos.getAsLong() - startNanos < TURN_NANOS) {
                    timed(address, take().run);
                } else {
                    resumeLater();
                    return;
                }
            }
            backlogs.remove(address);
        }

        private WaitingWork take() {
            WaitingWork work = queue.remove();
            bytes -= work.bytes;
            waitingBytes -= work.bytes;
            return work;
        }
    }

    private void timed(InetAddress address, Runnable work) {
        long startNanos = monotonicNanos.getAsLong();
        isTiming = true;
        try {
            work.run();
        } finally {
            isTiming = false;
        }
        charge(address, monotonicNanos.getAsLong() - startNanos);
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
            if (mayRunAtOnce(address)) {
                timed(address, () -> context.fireChannelRead(bytes));
            } else if (!hasRoom(address, cost)) {
                closings.add(address, address.getHostAddress(), REASON);
                bytes.release();
                ChannelFuture unused = context.close();
            } else {
                Runnable read = () -> context.fireChannelRead(bytes).fireChannelReadComplete();
                postpone(address, new WaitingWork(context, cost, read, bytes::release));
            }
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
            } else if (mayRunAtOnce(address)) {
                timed(address, context::flush);
            } else if (!isWaiting) {
                isWaiting = true;
                postpone(address, new WaitingWork(context, 0, () -> flushLate(context), () -> {}));
            }
        }

        private void flushLate(ChannelHandlerContext context) {
            isWaiting = false;
            context.flush();
        }
    }
}
