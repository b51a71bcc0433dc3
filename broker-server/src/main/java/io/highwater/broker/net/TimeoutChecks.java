package io.highwater.broker.net;

import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.scheduling.Clock;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client is inactive, or has {@link StallCheck stalled}. Used on the
 * event loop of the connection.
 */
final class TimeoutChecks {
    private final Connection connection;
    private final Clock clock;
    private final long stallMs;
    private final IdleTimeouts idleTimeouts;
    private final StallCheck stall;
    private @Nullable Future<?> nextIdleCheck;
    private @Nullable Future<?> nextStallCheck;
    private boolean ended;
    private boolean hadRequest;

    TimeoutChecks(Connection connection, StallCheck stall, SocketSettings sockets, Clock clock) {
        this.clock = clock;
        this.connection = connection;
        this.stall = stall;
        this.idleTimeouts = new IdleTimeouts(sockets, clock.nanos());
        this.stallMs = sockets.stallMs();
    }

    void start(ChannelHandlerContext ctx) {
        nextIdleCheck = clock.schedule(
                ctx.executor(), () -> checkIdle(ctx), idleTimeouts.checkIntervalNanos(), TimeUnit.NANOSECONDS);
    }

    /** When the client was last active, {@link Clock#nanos()}. Other threads may see an old value. */
    long lastActivityNanos() {
        return idleTimeouts.lastActivityNanos();
    }

    /** The connection ends. */
    void end() {
        ended = true;
        cancel(nextIdleCheck);
        cancel(nextStallCheck);
    }

    private static void cancel(@Nullable Future<?> task) {
        if (task != null) {
            task.cancel(false);
        }
    }

    /** A response is ready. Hot. */
    void onResponse(long nowNanos) {
        idleTimeouts.noteActivity(nowNanos);
    }

    /** A request is complete. Hot. */
    void onRequest(long nowNanos) {
        idleTimeouts.noteActivity(nowNanos);
        stall.onRequest();
        hadRequest = true;
    }

    /** Other threads may see an outdated value. */
    boolean hadRequest() {
        return hadRequest;
    }

    /** A part of a request has arrived. */
    void onPartOfRequest(ChannelHandlerContext ctx) {
        idleTimeouts.noteActivity(clock.nanos());
        watchProgress(ctx);
    }

    private void checkIdle(ChannelHandlerContext ctx) {
        if (ended || !ctx.channel().isActive()) {
            return;
        }
        long nowNanos = clock.nanos();
        IdleTimeouts.Fault fault = idleTimeouts.fault(ctx.channel(), connection.mayBeIdle(), nowNanos);
        if (fault == null) {
            start(ctx);
            return;
        }
        switch (fault) {
            case NOT_READING ->
                connection.close(
                        ctx,
                        RefusalCause.CLIENT_STALLED,
                        "it has not read its responses for "
                                + TimeUnit.NANOSECONDS.toMillis(idleTimeouts.inactiveNanos(nowNanos)) + " ms");
            case IDLE -> connection.closeIdle(ctx);
        }
    }

    /** The connection holds memory that only its client can free. */
    void watchProgress(ChannelHandlerContext ctx) {
        if (!ended && stall.start(ctx.channel())) {
            nextStallCheck = clock.schedule(ctx.executor(), () -> checkProgress(ctx), stallMs, TimeUnit.MILLISECONDS);
        }
    }

    private void checkProgress(ChannelHandlerContext ctx) {
        String reason = stall.end(ctx.channel());
        if (reason == null) {
            watchProgress(ctx);
        } else {
            connection.close(ctx, RefusalCause.CLIENT_STALLED, reason);
        }
    }
}
