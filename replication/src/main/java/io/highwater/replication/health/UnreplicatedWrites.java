package io.highwater.replication.health;

/**
 * Keeps an early failover from costing records with {@code acks=1}. A broker that gets such writes says so in its
 * {@link HealthReport}, and the controller then waits for the end of its session, as Kafka's does. Until the controller
 * knows, the broker acknowledges these writes only when they are committed. A part of {@link BrokerHealth}.
 */
final class UnreplicatedWrites {
    /**
     * The next controller learns of the active controller's own broker from the responses to its heartbeats. So long it
     * takes until it has, or until this broker is in doubt because its followers are late.
     */
    static final long PASS_ON_MS = 3_000;

    /** The report outlasts the right to acknowledge, so that the next look at the partitions sees the last such write. */
    private static final long LINGER_MS = 3_000;

    private final long sessionTimeoutMs;
    private boolean isReported;
    private boolean isKnown;
    private long reportedAtMs;
    private long seenAtMs;
    private long hadControllerAtMs;

    UnreplicatedWrites(long sessionTimeoutMs, long nowMs) {
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.hadControllerAtMs = nowMs;
    }

    void onTick(Signs signs, long nowMs) {
        hadControllerAtMs = signs.hasController() ? nowMs : hadControllerAtMs;
        if (!signs.hasUnreplicatedWrites()) {
            isKnown = false;
            isReported &= nowMs - seenAtMs < LINGER_MS;
            return;
        }
        seenAtMs = nowMs;
        if (isReported) {
            isKnown |= hasArrived(signs.controller(), nowMs) || isTooLateToBeEarly(signs.controller(), nowMs);
        } else {
            isReported = true;
            reportedAtMs = nowMs;
        }
    }

    private boolean hasArrived(ControllerContact controller, long nowMs) {
        return controller.hasReport() && (!controller.isThisNode() || nowMs - reportedAtMs >= PASS_ON_MS);
    }

    /** Either no controller can be elected without this node, or Kafka's would have fenced the broker by now. */
    private boolean isTooLateToBeEarly(ControllerContact controller, long nowMs) {
        return controller.needsThisNode() || nowMs - hadControllerAtMs >= sessionTimeoutMs;
    }

    /** What the next report says. */
    boolean isReported() {
        return isReported;
    }

    /** Whether no controller fences this broker early while it runs. */
    boolean isKnown() {
        return isKnown;
    }
}
