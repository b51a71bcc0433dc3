package io.highwater.replication;

/**
 * Decides when a follower is removed from the in-sync replicas early, because the connection on which it fetched has
 * broken or fallen silent. The leader cannot know whether the process is dead or the network is unreliable, so it waits for a grace
 * period first. Each time that a follower was removed and came back, the next period is twice as long. Owned by a
 * {@link FollowerProgress}.
 */
final class DisconnectGrace {
    static final long NEVER = Long.MAX_VALUE;

    /** After this many lag limits without an early removal, the grace period is short again. */
    static final int SHORT_AGAIN_AFTER_LAGS = 10;

    /** More doublings than any grace period needs to reach the lag limit. */
    private static final int MAX_DOUBLINGS = 30;

    private long disconnectedAtMs = NEVER;
    private int timesRemoved;
    private long removedAtMs;

    void onDisconnected(long nowMs) {
        if (disconnectedAtMs == NEVER) {
            disconnectedAtMs = nowMs;
        }
    }

    void onFetch() {
        disconnectedAtMs = NEVER;
    }

    /**
     * The leader proposes to remove the follower. If the controller refuses, a longer grace period follows before the
     * next proposal.
     */
    void onRemovalProposed(long nowMs, ReplicaSettings settings) {
        timesRemoved = isShortAgain(settings) ? 1 : Math.min(timesRemoved + 1, MAX_DOUBLINGS);
        disconnectedAtMs = nowMs;
        removedAtMs = nowMs;
    }

    long disconnectedAtMs() {
        return disconnectedAtMs;
    }

    boolean isDisconnected() {
        return disconnectedAtMs != NEVER;
    }

    /** When the follower may be removed; {@link #NEVER} if it is connected, or if early removal is switched off. */
    long dueMs(ReplicaSettings settings) {
        if (disconnectedAtMs == NEVER || !settings.removesEarly()) {
            return NEVER;
        }
        long grace = settings.disconnectGraceMs() << (isShortAgain(settings) ? 0 : timesRemoved);
        return disconnectedAtMs + Math.min(grace, settings.maxLagMs());
    }

    private boolean isShortAgain(ReplicaSettings settings) {
        return disconnectedAtMs - removedAtMs > SHORT_AGAIN_AFTER_LAGS * settings.maxLagMs();
    }
}
