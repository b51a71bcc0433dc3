package io.highwater.broker.partition;

/**
 * When clients last wrote to a partition with acks=0 or acks=1, within about a second. Any thread. Hot: {@link
 * #onWrite}.
 */
public final class AcksSeen {
    /** A newer time is not stored, because a store for each write would take too long. */
    private static final long COARSE_MS = 1_000;

    private volatile long noneAtMs;
    private volatile long leaderAtMs;

    private final long unseenUntilMs;

    AcksSeen(long unseenUntilMs) {
        this.unseenUntilMs = unseenUntilMs;
    }

    /** Up to this time, clients may have written with any acks; 0 if it has seen all writes. */
    public long unseenUntilMs() {
        return unseenUntilMs;
    }

    /** @param acks 0 or 1 */
    void onWrite(short acks, long nowMs) {
        if (acks == 0) {
            if (nowMs - noneAtMs > COARSE_MS) {
                noneAtMs = nowMs;
            }
        } else if (nowMs - leaderAtMs > COARSE_MS) {
            leaderAtMs = nowMs;
        }
    }

    /**
     * When the last write with acks=0 came, in milliseconds since 1970; 0 if none has since the start of this process.
     */
    public long noneAtMs() {
        return noneAtMs;
    }

    /** The same for either. */
    public long lastAtMs() {
        return Math.max(noneAtMs, leaderAtMs);
    }

    /** The same for acks=1. */
    public long leaderAtMs() {
        return leaderAtMs;
    }
}
