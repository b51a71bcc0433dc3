package io.highwater.broker.observe.journal;

import io.highwater.coordination.history.Phrases;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Notes the fetches of consumers, but only in partitions that somebody has asked about lately. Any thread. Hot:
 * {@link #isActive}.
 */
public final class ReaderWatch {
    /** A partition is watched for so long after a question, and a silent reader or an old repeat is kept as long. */
    static final long KEEP_MS = 60_000;

    static final int MAX_PARTITIONS = 2_000;
    static final int MAX_READERS = 8;

    private final LongSupplier monotonicMs;
    private final Map<TopicPartition, Watched> watched = new ConcurrentHashMap<>();

    /** Watches nothing yet. */
    public ReaderWatch(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** Whether any partition is watched. */
    public boolean isActive() {
        return !watched.isEmpty();
    }

    /** A consumer's fetch from {@code offset} is answered. */
    public void onFetch(
            TopicPartition partition, InetSocketAddress connection, String clientId, long offset, boolean hasRecords) {
        Watched found = watched.get(partition);
        if (found != null) {
            found.onFetch(connection, clientId, offset, hasRecords, monotonicMs.getAsLong());
        }
    }

    /** What was seen so far, and watches on. Empty if too many partitions are watched. */
    public synchronized Optional<PartitionReaders> ask(TopicPartition partition) {
        long nowMs = monotonicMs.getAsLong();
        if (watched.size() < MAX_PARTITIONS) {
            watched.computeIfAbsent(partition, absent -> new Watched(nowMs));
        }
        return Optional.ofNullable(watched.get(partition)).map(found -> found.report(partition, nowMs));
    }

    /** Called regularly: ends the watch of partitions that nobody asks about. */
    public void expire() {
        long nowMs = monotonicMs.getAsLong();
        watched.values().removeIf(each -> nowMs - each.askedAtMs > KEEP_MS);
    }

    private static final class Watched {
        private final long sinceMs;
        private final Map<InetSocketAddress, Connection> readers = new LinkedHashMap<>();
        private volatile long askedAtMs;
        private long incompleteUntilMs = Long.MIN_VALUE;

        Watched(long nowMs) {
            sinceMs = nowMs;
            askedAtMs = nowMs;
        }

        synchronized void onFetch(
                InetSocketAddress from, String clientId, long offset, boolean hasRecords, long nowMs) {
            Connection reader = readers.get(from);
            if (reader == null && readers.size() == MAX_READERS) {
                incompleteUntilMs = nowMs + KEEP_MS;
                return;
            }
            if (reader == null) {
                reader = new Connection(Phrases.cut(clientId));
                readers.put(from, reader);
            }
            reader.onFetch(offset, hasRecords, nowMs);
        }

        synchronized PartitionReaders report(TopicPartition partition, long nowMs) {
            askedAtMs = nowMs;
            readers.values().removeIf(reader -> nowMs - reader.fetchedAtMs > KEEP_MS);
            return new PartitionReaders(
                    partition.topic(),
                    partition.partition(),
                    Math.min(KEEP_MS, nowMs - sinceMs),
                    nowMs > incompleteUntilMs,
                    readers.entrySet().stream()
                            .map(each -> each.getValue().report(each.getKey(), nowMs))
                            .toList());
        }
    }

    private static final class Connection {
        private final String clientId;
        private long fetchedAtMs;
        private long offset = -1;
        private boolean hadRecords;
        private long repeatedOffset = -1;
        private long repeatedAtMs;
        private int repeats;

        Connection(String clientId) {
            this.clientId = clientId;
        }

        void onFetch(long from, boolean hasRecords, long nowMs) {
            if (from < offset || (from == offset && hadRecords)) {
                repeats = from == repeatedOffset ? Math.min(repeats, Integer.MAX_VALUE - 1) + 1 : 1;
                repeatedOffset = from;
                repeatedAtMs = nowMs;
            }
            fetchedAtMs = nowMs;
            offset = from;
            hadRecords = hasRecords;
        }

        PartitionReaders.Reader report(InetSocketAddress from, long nowMs) {
            boolean isRepeating = repeats > 0 && nowMs - repeatedAtMs <= KEEP_MS;
            return new PartitionReaders.Reader(
                    clientId,
                    from.getAddress().getHostAddress(),
                    nowMs - fetchedAtMs,
                    offset,
                    isRepeating ? repeatedOffset : -1,
                    isRepeating ? repeats : 0);
        }
    }
}
