package io.highwater.broker.net;

import io.highwater.broker.net.ConnectionQueue.QueuedConnection;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How many connections a node has files for, and which it closes when it lacks files or memory. Refusing the new
 * ones would lock out the administrator.
 */
public final class ConnectionCapacity {
    /** For jars, selectors, HTTP, connections to other nodes, and files that are open for a moment. */
    private static final int MIN_OTHER_FILES = 200;

    private static final int OTHER_FILES_PART = 10;

    private static final int MIN_CONNECTIONS = 32;

    /** So many sockets can wait for an event loop when all connections are open. They need files, but little heap. */
    private static final int WAITING_SOCKETS = 2_000;

    /** This part is closed at once, because choosing looks at all. */
    private static final int CLOSED_PART = 100;

    /** With this part of all connections, a source probably leaks them. */
    private static final int LEAK_PART = 10;

    private ConnectionCapacity() {}

    /** Connections that have sent nothing count apart from the working ones of their address. */
    record Source(InetAddress address, boolean wasUsed) {}

    /** Read once, since the values change during the sort. */
    private record Candidate(QueuedConnection connection, Source source, long idleNanos) {}

    /** The max number of connections. */
    public static int of(long maxFiles, int maxOpenSegments) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(MIN_CONNECTIONS, files(maxFiles, maxOpenSegments)));
    }

    /** The max number of connections together with the sockets in the {@link AcceptQueue}s. */
    static int maxSockets(int capacity, long poolBytes) {
        return (int) Math.min(capacity, poolBytes / AcceptedConnection.PLAIN_BYTES + WAITING_SOCKETS);
    }

    private static long files(long maxFiles, int maxOpenSegments) {
        return maxFiles - maxOpenSegments - Math.max(MIN_OTHER_FILES, maxFiles / OTHER_FILES_PART);
    }

    /** Those that have been idle longest, and for at least so long: of a source that leaks, or else of all. */
    static List<QueuedConnection> toClose(List<QueuedConnection> open, long nowNanos, long minIdleNanos) {
        List<Candidate> all = open.stream()
                .map(each -> new Candidate(each, each.source(), nowNanos - each.lastUsedNanos()))
                .filter(each -> minIdleNanos == 0 || (each.idleNanos >= minIdleNanos && !each.connection.isWaiting()))
                .toList();
        List<Candidate> candidates = all.stream().collect(Collectors.groupingBy(Candidate::source)).values().stream()
                .max(Comparator.comparingInt(List::size))
                .filter(largest -> largest.size() > all.size() / LEAK_PART)
                .orElse(all);
        return candidates.stream()
                .sorted(Comparator.comparingLong(Candidate::idleNanos).reversed())
                .limit(1 + all.size() / CLOSED_PART)
                .map(Candidate::connection)
                .toList();
    }
}
