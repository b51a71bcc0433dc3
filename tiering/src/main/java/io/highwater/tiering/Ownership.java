package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.store.StoreClaim;
import java.io.IOException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps this broker's {@link StoreClaim}, and tells the rounds what they may do. A plug-in has no claims, so with one they
 * may do anything. No call waits. Any thread.
 */
final class Ownership {
    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);
    /** The claim is renewed in each round, but at most once in this time. */
    private static final long MIN_PERIOD_MS = 1_000;

    private final @Nullable StoreClaim claim;
    private final long periodMs;
    private final Clock clock;
    private final Runnable onChange;
    private final Workers worker = new Workers("tiering-claim", 1);

    private volatile StoreClaim.State state;
    /** Whether this broker knows of any segment. Before that, the store may not exist. */
    private volatile boolean hasSegments;
    /** Of the last look; null if that has succeeded. */
    private volatile @Nullable IOException failure;
    /** Null while no look is under way. */
    private volatile @Nullable Long looksSinceMs;

    private long nextLookMs = Long.MIN_VALUE;

    Ownership(@Nullable StoreClaim claim, long roundMs, Clock clock, Runnable onChange) {
        this.claim = claim;
        this.periodMs = Math.max(MIN_PERIOD_MS, roundMs);
        this.clock = clock;
        this.onChange = onChange;
        this.state = claim == null ? StoreClaim.State.HELD : StoreClaim.State.UNKNOWN;
    }

    ThreadPoolExecutor pool() {
        return worker.pool();
    }

    /** Renews the claim if that is due. */
    void onRound() {
        StoreClaim own = claim;
        if (own != null) {
            worker.repeat(own, () -> {
                renew(own);
                return false;
            });
        }
    }

    /** There is a segment in the store, or one to delete. */
    void onSegments() {
        if (!hasSegments) {
            hasSegments = true;
            onRound();
        }
    }

    /** Whether it may delete in the store, and rely on the store when it deletes on its disk. */
    boolean isHeld() {
        return state == StoreClaim.State.HELD;
    }

    boolean isRefused() {
        return state == StoreClaim.State.REFUSED;
    }

    /** Fails unless the claim is held, or will be soon. */
    void check() throws IOException {
        IOException cause = failure;
        Long sinceMs = looksSinceMs;
        if (claim != null && isRefused()) {
            throw new IOException(claim.refusal());
        } else if (isHeld() || !hasSegments) {
            return;
        } else if (cause != null) {
            throw new IOException(cause.getMessage(), cause);
        } else if (sinceMs != null
                && clock.monotonicMs() - sinceMs > TimeUnit.SECONDS.toMillis(HangWatch.MAX_SECONDS)) {
            throw new IOException("the store does not answer when it is asked for this broker's claim");
        }
    }

    private void renew(StoreClaim own) {
        long nowMs = clock.monotonicMs();
        if (nowMs < nextLookMs) {
            return;
        }
        looksSinceMs = nowMs;
        try {
            if (hasSegments || state != StoreClaim.State.UNKNOWN || own.isStoreInUse()) {
                // A round may come a little early.
                nextLookMs = nowMs + MIN_PERIOD_MS * 9 / 10;
                follow(own.look(nowMs));
                if (isHeld()) {
                    own.renew(clock.wallMs(), periodMs);
                }
            }
            failure = null;
        } catch (IOException e) {
            LOG.atLevel(hasSegments && failure == null ? Level.WARN : Level.DEBUG)
                    .log("Cannot renew this broker's claim to the remote store: {}", e.getMessage());
            failure = e;
        } finally {
            looksSinceMs = null;
        }
    }

    private void follow(StoreClaim.State now) {
        if (now != state) {
            state = now;
            onChange.run();
        }
    }
}
