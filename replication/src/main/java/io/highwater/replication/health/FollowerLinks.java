package io.highwater.replication.health;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Notices followers that make no progress with this broker. Only a second fetch on a connection shows progress: it proves
 * that the response to the first has arrived. Any thread; the lock is held only for a look at a map.
 */
public final class FollowerLinks {
    /** A follower that is overdue for so long is silent. It has had time to notice that, and to connect twice. */
    public static final long SILENT_MS = 3_200;

    /** A full link can need seconds for a response of so many bytes. */
    public static final int LARGE_BYTES = 16 << 10;

    private static final long LATE_MS = 1_250;

    /** A follower that has only lost its connection is back sooner. */
    private static final long GONE_MS = 400;

    /** A follower may have to open its logs before its first fetch. */
    private static final long FIRST_FETCH_MS = 3_000;

    private static final long FORGET_CLOSED_MS = 5_000;

    /** A response gets this many times as long as one of its size took before. */
    private static final int TRANSFER_FACTOR = 4;

    /** Smaller responses tell the distance, not the speed. */
    private static final long MEASURED_FROM_BYTES = 64 << 10;

    /** Until one is measured: 4 Mbit/s. */
    private static final double FIRST_BYTES_PER_MS = 500;

    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final Map<Integer, Follower> followers = new HashMap<>();

    /** From best to worst. */
    public enum Progress {
        FETCHES,
        LATE,
        SILENT
    }

    /**
     * How a follower does.
     *
     * @param isExpected whether it is in sync in a partition that this broker leads
     * @param hasLeft whether its connection has ended while it worked, and it has made no new one. A follower that was
     *     late has only given up, which is neither a sign of its death nor of another leader
     * @param hasLargeResponse whether one is on its way, on a connection that is still open
     */
    public record Link(Progress progress, boolean isExpected, boolean hasLeft, boolean hasLargeResponse) {}

    private static final class Follower {
        /** For each open connection: whether its latest fetch has shown progress. */
        final Map<String, Boolean> connections = new HashMap<>();

        /** Whether the response to its last fetch was large. */
        boolean hasLargeResponse;

        long brokerEpoch = -1;
        String lastConnection = "";
        long dueMs;
        long closedAtMs;
        boolean isExpected;

        /** When the response to its last fetch was due. */
        long responseDueMs;

        /** From when on this broker is late with the response to its last fetch. */
        long ownDelayFromMs = NOT_WAITING;

        long sentBytes;
        long sentAtMs;
        double bytesPerMs = FIRST_BYTES_PER_MS;

        /** The time in which it waits for this broker does not count against it. */
        void excuseOwnDelay(long nowMs) {
            if (nowMs > ownDelayFromMs) {
                dueMs += nowMs - ownDelayFromMs;
                ownDelayFromMs = nowMs;
            }
        }

        void endWait(String connection, long nowMs) {
            excuseOwnDelay(nowMs);
            if (connection.equals(lastConnection)) {
                ownDelayFromMs = NOT_WAITING;
            }
        }

        boolean isClosed() {
            return !connections.containsKey(lastConnection);
        }
    }

    /**
     * A fetch has come.
     *
     * @param brokerEpoch the follower's, -1 if the request has none
     * @return whether the connection is new; then {@link #onClosed} must follow at its end
     */
    public synchronized boolean onFetch(int id, long brokerEpoch, String connection, long maxWaitMs, long nowMs) {
        Follower follower = followers.computeIfAbsent(id, added -> new Follower());
        follower.excuseOwnDelay(nowMs);
        follower.responseDueMs = nowMs + maxWaitMs;
        follower.ownDelayFromMs = follower.responseDueMs;
        boolean isNew = !follower.connections.containsKey(connection);
        boolean counts = !isNew
                || follower.lastConnection.isEmpty()
                || brokerEpoch != follower.brokerEpoch
                || nowMs - follower.dueMs < LATE_MS;
        if (!isNew && follower.sentBytes >= MEASURED_FROM_BYTES) {
            follower.bytesPerMs = (double) follower.sentBytes / Math.max(1, nowMs - follower.sentAtMs);
        }
        if (counts) {
            follower.dueMs = nowMs + maxWaitMs;
        }
        follower.hasLargeResponse = false;
        follower.sentBytes = 0;
        follower.brokerEpoch = brokerEpoch;
        follower.lastConnection = connection;
        follower.connections.put(connection, counts);
        return isNew;
    }

    /** The response to a fetch is ready, with so many bytes of records. A slow link needs time for them. */
    public synchronized void onResponse(int id, String connection, long bytes, long nowMs) {
        Follower follower = followers.get(id);
        if (follower == null) {
            return;
        }
        follower.endWait(connection, nowMs);
        follower.hasLargeResponse |= bytes >= LARGE_BYTES;
        if (follower.connections.getOrDefault(connection, false)) {
            follower.sentBytes = bytes;
            follower.sentAtMs = nowMs;
            follower.dueMs = Math.max(follower.dueMs, nowMs + (long) (TRANSFER_FACTOR * bytes / follower.bytesPerMs));
        }
    }

    public synchronized void onClosed(int id, String connection, long nowMs) {
        Follower follower = followers.get(id);
        if (follower != null && follower.connections.remove(connection) != null) {
            follower.endWait(connection, nowMs);
            follower.closedAtMs = nowMs;
        }
    }

    /** This process has stood still, so the followers are not to blame for that time. */
    public synchronized void onOwnPause(long pauseMs) {
        followers.values().forEach(follower -> follower.dueMs += pauseMs);
    }

    /** Whether a follower that closes its connection now has only tired of waiting, also for a slow leader. It is alive then. */
    public synchronized boolean hasWaitedLong(int id, long nowMs) {
        Follower follower = followers.get(id);
        return follower != null && nowMs - follower.responseDueMs >= LATE_MS;
    }

    /** Whether that follower is late or silent. */
    public synchronized boolean isOverdue(int id, long nowMs) {
        Follower follower = followers.get(id);
        return follower != null && nowMs - follower.dueMs >= LATE_MS;
    }

    /**
     * All followers that fetch or should, by id.
     *
     * @param expected those that are in sync in a partition that this broker leads
     */
    public synchronized Map<Integer, Link> look(Set<Integer> expected, long nowMs) {
        followers.entrySet().removeIf(each -> !expected.contains(each.getKey()) && isForgotten(each.getValue(), nowMs));
        expected.forEach(id -> followers.computeIfAbsent(id, added -> new Follower()));
        Map<Integer, Link> links = new HashMap<>();
        followers.forEach((id, follower) -> {
            follower.excuseOwnDelay(nowMs);
            boolean isExpected = expected.contains(id);
            if (isExpected && !follower.isExpected && (follower.isClosed() || nowMs - follower.dueMs >= LATE_MS)) {
                follower.lastConnection = ""; // it had no reason to fetch until now
                follower.dueMs = nowMs + FIRST_FETCH_MS;
            }
            follower.isExpected = isExpected;
            long overdueMs = nowMs - follower.dueMs;
            Progress progress =
                    overdueMs >= SILENT_MS ? Progress.SILENT : overdueMs >= LATE_MS ? Progress.LATE : Progress.FETCHES;
            boolean hasLeft = !follower.lastConnection.isEmpty()
                    && follower.isClosed()
                    && follower.closedAtMs - follower.dueMs < LATE_MS
                    && nowMs - follower.closedAtMs >= GONE_MS;
            links.put(id, new Link(progress, isExpected, hasLeft, follower.hasLargeResponse && !follower.isClosed()));
        });
        return links;
    }

    private static boolean isForgotten(Follower follower, long nowMs) {
        return follower.connections.isEmpty() && nowMs - follower.closedAtMs >= FORGET_CLOSED_MS;
    }
}
