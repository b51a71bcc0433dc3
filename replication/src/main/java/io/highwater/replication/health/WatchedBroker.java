package io.highwater.replication.health;

import org.jspecify.annotations.Nullable;

/** The state of one registration of a broker, for {@link FailureDetector}. */
final class WatchedBroker {
    static final long NONE = Long.MIN_VALUE;

    final int id;
    final long epoch;

    /** Whether the broker is unfenced in the latest metadata. */
    boolean unfenced;

    /**
     * Whether its listener has accepted a connection from this node before. Otherwise a refusal means nothing, because
     * it may come from a firewall.
     */
    boolean reachable;

    long nextFirstContactMs;

    /** The connection of its last heartbeat; null if it has closed. */
    @Nullable
    String connectionId;

    /** The time of the last heartbeat, or when this controller became active. */
    long lastHeartbeatMs;

    /** How long it had been silent as the active controller when this one took over; 0 after a heartbeat. */
    long earlierSilenceMs;

    /** Until then its silence says nothing, because it may be waiting for a former controller that hangs. */
    long searchEndsMs = NONE;

    final HeartbeatGaps gaps;

    /** When {@link #connectionId} closed; {@link #NONE} after the check that follows. */
    long connectionEndedMs = NONE;

    /** When this controller became the active one; {@link #NONE} after the check that follows. */
    long becameActiveMs = NONE;

    /**
     * When another process with its directories wanted to register as this broker; {@link #NONE} after the check that
     * follows.
     */
    long replacementRequestedMs = NONE;

    /** Until then, more such requests are ignored. */
    long nextReplacementMs = NONE;

    /** Whether it has closed the connection of its last heartbeat in order. */
    boolean hasClosed;

    Writes writes = Writes.UNKNOWN;

    /** When its silence is weighed again, if that has not led to its fencing. */
    long sparedUntilMs = NONE;

    /** When this class decided to fence it. A heartbeat after that means that the decision was wrong. */
    long fencedMs = NONE;

    /** Whether the controller has fenced it for this class, and its session has still to be ended. */
    boolean sessionEndPending;

    /** The pending connection attempt, {@link #NONE} if there is none. */
    long attemptNumber = NONE;

    /** Null while the broker is not suspected. */
    @Nullable
    Suspicion suspicion;

    WatchedBroker(int id, long epoch, long heartbeatIntervalMs, long nowMs) {
        this.id = id;
        this.epoch = epoch;
        this.lastHeartbeatMs = nowMs;
        this.gaps = new HeartbeatGaps(heartbeatIntervalMs, nowMs);
        this.nextFirstContactMs = nowMs;
    }

    /** From when on it has missed a heartbeat. */
    long overdueAtMs() {
        return lastHeartbeatMs + gaps.overdueMs();
    }

    /** What its latest {@link HealthReport} says. A broker of Kafka sends none. */
    enum Writes {
        UNKNOWN,
        REPLICATED,
        UNREPLICATED
    }

    /** The result of the connection attempts so far. */
    static final class Suspicion {
        final SuspicionCause cause;
        final long sinceMs;
        int attempts;
        int refusals;
        long nextAttemptMs;

        Suspicion(SuspicionCause cause, long sinceMs, long nowMs) {
            this.cause = cause;
            this.sinceMs = sinceMs;
            this.nextAttemptMs = nowMs;
        }
    }
}
