package io.highwater.replication.health;

/** The one rule for when a broker gets its work back: each repeated setback doubles the wait, until it is forgotten. */
final class ReturnWait {
    static final long MAX_MS = 320_000;

    /** A setback that comes so long after the return from the last one counts as the first. */
    static final long FORGET_MS = 600_000;

    private static final int MAX_DOUBLINGS = 20;

    private final long firstMs;
    private int setbacks;
    private long returnedAtMs;
    private boolean isAway;

    ReturnWait(long firstMs) {
        this.firstMs = firstMs;
    }

    void onSetback(long nowMs) {
        setbacks = setbacks(nowMs) + 1;
        isAway = true;
    }

    /** The wait is over, or will be at that time. */
    void onReturn(long atMs) {
        returnedAtMs = atMs;
        isAway = false;
    }

    /** Those that are not forgotten. */
    int setbacks(long nowMs) {
        return isAway || nowMs - returnedAtMs < FORGET_MS ? setbacks : 0;
    }

    /** For how long the broker must be well first. */
    long waitMs(long nowMs) {
        return Math.min(MAX_MS, firstMs << Math.min(MAX_DOUBLINGS, Math.max(0, setbacks(nowMs) - 1)));
    }
}
