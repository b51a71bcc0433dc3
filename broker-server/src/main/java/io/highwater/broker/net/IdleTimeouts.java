package io.highwater.broker.net;

import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds clients that have been inactive for too long. Used on the event loop of the connection; {@link #noteActivity}
 * is hot.
 */
final class IdleTimeouts {
    /** Why a connection must be closed. */
    enum Fault {
        /** The client does not read its responses. */
        NOT_READING,
        /** The client has sent and received nothing. */
        IDLE
    }

    private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long maxIdleNanos;
    private long lastActivityNanos;
    private long unsentBytesAtLastCheck;

    IdleTimeouts(SocketSettings sockets, long nowNanos) {
        this.lastActivityNanos = nowNanos;
        this.maxIdleNanos = TimeUnit.MILLISECONDS.toNanos(sockets.maxIdleMs());
    }

    /** The client has sent or received something. */
    void noteActivity(long nowNanos) {
        lastActivityNanos = nowNanos;
    }

    long lastActivityNanos() {
        return lastActivityNanos;
    }

    /** The time between two checks. */
    long checkIntervalNanos() {
        return maxIdleNanos < 0 ? MAX_CHECK_INTERVAL_NANOS : Math.min(MAX_CHECK_INTERVAL_NANOS, maxIdleNanos);
    }

    /**
     * Why the connection must be closed, or null.
     *
     * @param mayBeIdle see {@link Connection#mayBeIdle}
     */
    @Nullable
    Fault fault(Channel channel, boolean mayBeIdle, long nowNanos) {
        noteProgressOut(channel, nowNanos);
        long inactiveNanos = inactiveNanos(nowNanos);
        if (maxIdleNanos < 0 || inactiveNanos < maxIdleNanos) {
            return null;
        }
        if (!channel.isWritable()) {
            return Fault.NOT_READING;
        }
        return mayBeIdle ? Fault.IDLE : null;
    }

    /** How long the client has been inactive. */
    long inactiveNanos(long nowNanos) {
        return nowNanos - lastActivityNanos;
    }

    /** A client that reads its responses slowly is active. Only the number of unsent bytes shows that. */
    private void noteProgressOut(Channel channel, long nowNanos) {
        long unsentBytes = channel.bytesBeforeWritable();
        if (unsentBytes != unsentBytesAtLastCheck) {
            unsentBytesAtLastCheck = unsentBytes;
            noteActivity(nowNanos);
        }
    }
}
