package io.highwater.coordination.history;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What is known about one member. Times are monotonic. Guarded by the lock of its partition. */
final class TrackedMember {
    static final long NEVER = Long.MIN_VALUE;

    /** Its key in the group. Unlike the id in {@link #name}, it is never cut. */
    String id;

    MemberName name;

    @Nullable
    String instanceId;

    Set<String> topics = Set.of();
    String pattern = "";

    /** 0 if it is not known. */
    int sessionTimeoutMs;

    /** Consumers send their {@code max.poll.interval.ms} as this. 0 if it has none. */
    int rebalanceTimeoutMs;

    final long sinceMs;
    long lastSeenMs;

    /** Since when it knows that the rebalance waits for it. */
    long toldAtMs = NEVER;

    /** Whether the rebalance cannot end without a request from it. */
    boolean isAwaited;

    /** Its member epoch, or the generation that it has joined; -1 before the first. */
    int epoch = -1;

    /** Classic protocol: how many of its JoinGroup requests wait. */
    int waitingJoins;

    /** Other protocols: whether it has all partitions of its epoch, and no others. */
    boolean isReconciled;

    /** The reason with which it has asked to leave, often empty; null if it has not asked. */
    @Nullable
    String leaveReason;

    /** Of the request with which it left. */
    int leaveCorrelationId;

    TrackedMember(String id, String clientId, String host, long nowMs) {
        this.id = id;
        this.name = new MemberName(id, clientId, host);
        this.sinceMs = nowMs;
        this.lastSeenMs = nowMs;
    }

    boolean isInstance(@Nullable String wanted) {
        return wanted != null && Objects.equals(instanceId, wanted);
    }

    boolean hasSessionEnded(long nowMs) {
        return waitingJoins == 0 && nowMs - lastSeenMs >= sessionTimeoutMs;
    }
}
