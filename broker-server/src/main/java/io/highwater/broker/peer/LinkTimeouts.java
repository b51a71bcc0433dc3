package io.highwater.broker.peer;

import io.highwater.scheduling.Clock;
import io.netty.channel.ConnectTimeoutException;
import java.net.SocketTimeoutException;
import java.util.function.BooleanSupplier;

/**
 * How long the connections to one broker wait, one after the other. The times are short, so that a dead link is soon
 * replaced, and grow for a broker that is only slow or distant. Used on the event loop of these connections.
 */
public final class LinkTimeouts {
    /** A broker is silent if no byte comes for this long although a response is due. */
    public static final int SILENCE_MS = 1_500;

    /** One of so many attempts to connect waits longer. */
    static final int ATTEMPTS_PER_ROUND = 4;

    static final int FORGET_AFTER_MS = 60_000;

    private static final int CONNECT_MS = 1_000;
    private static final int LONG_CONNECT_MS = 3_000;
    private static final int ATTEMPTS_PER_LONGEST = 64;
    private static final int LONGEST_CONNECT_MS = 10_000;

    private final Clock clock;
    private final int limitMs;
    private final BooleanSupplier mayGiveUp;

    /** Attempts to connect that have timed out in a row. */
    private int timeouts;

    private long allowanceMs = SILENCE_MS;
    private long slowAtMs;

    /** Whether the last connection was closed for its silence, and no attempt has failed since. */
    private boolean wasGivenUp;

    /** The same for the connection before it, and no useful response has come since. */
    private boolean wasGivenUpBefore;

    /**
     * @param limitMs no time grows beyond this
     * @param mayGiveUp whether silence ends a connection at all
     */
    LinkTimeouts(Clock clock, int limitMs, BooleanSupplier mayGiveUp) {
        this.mayGiveUp = mayGiveUp;
        this.clock = clock;
        this.limitMs = Math.max(1, limitMs);
    }

    /** Whether a failure has taken its time, so that the next attempt need not wait. */
    public static boolean isTimeout(Throwable failure) {
        return failure instanceof ConnectTimeoutException || failure instanceof SocketTimeoutException;
    }

    /** The broker has accepted a connection after this time. */
    void onConnected(long tookMs) {
        // If it accepts at once, the network works. A short outage looks the same, but not twice in a row.
        long neededMs = Math.max(wasGivenUp && wasGivenUpBefore ? 2 * allowanceMs() : 0, 2 * tookMs);
        if (neededMs > allowanceMs()) {
            allowanceMs = Math.min(neededMs, Math.max(limitMs, SILENCE_MS));
            slowAtMs = clock.monotonicMs();
        }
        wasGivenUpBefore = wasGivenUp;
        wasGivenUp = false;
        timeouts = 0;
    }

    /** The response that the connection is for has come. */
    public void onUsefulResponse() {
        wasGivenUpBefore = false;
    }

    void onConnectFailed(Throwable cause) {
        wasGivenUp = false;
        timeouts = isTimeout(cause) ? timeouts + 1 : 0;
    }

    /** The broker has been silent for this long. Returns whether to give up the connection. */
    boolean onSilence(long silentMs) {
        allowanceMs = allowanceMs();
        slowAtMs = clock.monotonicMs();
        wasGivenUp = silentMs >= allowanceMs && mayGiveUp.getAsBoolean();
        return wasGivenUp;
    }

    /** The time for the next attempt to connect to one address. */
    int connectMs() {
        int attempt = timeouts + 1;
        if (attempt % ATTEMPTS_PER_LONGEST == 0) {
            return Math.min(limitMs, LONGEST_CONNECT_MS);
        }
        return Math.min(limitMs, attempt % ATTEMPTS_PER_ROUND == 0 ? LONG_CONNECT_MS : CONNECT_MS);
    }

    /** The silence after which a connection is given up. */
    long allowanceMs() {
        return clock.monotonicMs() - slowAtMs >= FORGET_AFTER_MS ? SILENCE_MS : allowanceMs;
    }

    Clock clock() {
        return clock;
    }
}
