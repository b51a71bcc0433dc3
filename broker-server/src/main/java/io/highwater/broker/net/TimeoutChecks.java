package io.highwater.broker.net;

import io.highwater.broker.time.Clock;
import io.highwater.wire.frame.FrameDecoder;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client is inactive, does not read its responses, or sends a request too slowly. Used on the
 * event loop of the connection.
 */
final class TimeoutChecks {
    private final Connection connection;
    private final FrameDecoder decoder;
    private final Clock clock;
    private final FrameMemory memory;
    private final IdleTimeouts idleTimeouts;
    private final UploadRate upload;
    private @Nullable Future<?> nextIdleCheck;
    private @Nullable Future<?> nextUploadCheck;
    private boolean ended;
    private boolean hadRequest;

    TimeoutChecks(
            Connection connection, FrameDecoder decoder, FrameMemory memory, SocketSettings sockets, Clock clock) {
        this.clock = clock;
        this.connection = connection;
        this.decoder = decoder;
        this.memory = memory;
        this.idleTimeouts = new IdleTimeouts(sockets, clock.nanos());
        this.upload = new UploadRate(sockets);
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
        cancel(nextUploadCheck);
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
        upload.received();
        hadRequest = true;
    }

    /** Other threads may see an outdated value. */
    boolean hadRequest() {
        return hadRequest;
    }

    /** A part of a request has arrived: a client that sends the rest slowly must not make others wait. */
    void onPartOfRequest(ChannelHandlerContext ctx) {
        idleTimeouts.noteActivity(clock.nanos());
        scheduleUploadCheck(ctx);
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
                        "it has not read its responses for "
                                + TimeUnit.NANOSECONDS.toMillis(idleTimeouts.inactiveNanos(nowNanos)) + " ms");
            case IDLE -> connection.closeIdle(ctx);
        }
    }

    private void scheduleUploadCheck(ChannelHandlerContext ctx) {
        if (upload.startInterval(decoder)) {
            nextUploadCheck = clock.schedule(
                    ctx.executor(), () -> checkUpload(ctx), upload.intervalNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void checkUpload(ChannelHandlerContext ctx) {
        boolean tooSlow = upload.endInterval(decoder);
        if (ended || !decoder.isInsideFrame()) {
            return;
        }
        if (tooSlow && memory.isShort()) {
            connection.close(
                    ctx,
                    "it sends a request too slowly while others wait for memory; received " + decoder.receivedBytes()
                            + " bytes so far");
            return;
        }
        scheduleUploadCheck(ctx);
    }
}
