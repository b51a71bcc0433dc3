package io.highwater.broker.inspection.journal;

import io.highwater.text.Phrases;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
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
    /** A partition is watched for so long after a question, and a silent reader is kept as long. */
    static final long KEEP_MS = 60_000;

    static final int MAX_PARTITIONS = 2_000;
    static final int MAX_READERS = 8;

    /** A consumer that waits for longer in a fetch could be taken for one that has stopped. */
    public static final int LONG_FETCH_MS = 5_000;

    private static final int MAX_WAITING_CLIENTS = 16;

    /** A reader repeats until it has paused for so long, and for twice as long as between its last repeats. */
    private static final long REPEAT_HOLDS_MS = 10_000;

    private final LongSupplier monotonicMs;
    private final Map<TopicPartition, Watched> watched = new ConcurrentHashMap<>();

    /** When the long fetches of each client id end. Guarded by this, as is the end of those that did not fit. */
    private final Map<String, Long> waitsUntilMs = new HashMap<>();

    private long othersWaitUntilMs = Long.MIN_VALUE;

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

    /** A consumer's fetch waits for more bytes than there are, and may do so for over {@link #LONG_FETCH_MS}. */
    public synchronized void onLongFetch(String clientId, int maxWaitMs) {
        long untilMs = monotonicMs.getAsLong() + maxWaitMs;
        String id = Phrases.cut(clientId);
        if (waitsUntilMs.size() < MAX_WAITING_CLIENTS || waitsUntilMs.containsKey(id)) {
            waitsUntilMs.merge(id, untilMs, Math::max);
        } else {
            othersWaitUntilMs = Math.max(othersWaitUntilMs, untilMs);
        }
    }

    /** What was seen so far, and watches on. Empty if too many partitions are watched. */
    public synchronized Optional<PartitionReaders> ask(TopicPartition partition) {
        long nowMs = monotonicMs.getAsLong();
        if (watched.size() < MAX_PARTITIONS) {
            watched.computeIfAbsent(partition, absent -> new Watched(nowMs));
        }
        return Optional.ofNullable(watched.get(partition))
                .map(found ->
                        found.report(partition, nowMs, nowMs > othersWaitUntilMs, List.copyOf(waitsUntilMs.keySet())));
    }

    /** Called regularly: ends the watch of partitions that nobody asks about. */
    public synchronized void expire() {
        long nowMs = monotonicMs.getAsLong();
        waitsUntilMs.values().removeIf(untilMs -> untilMs < nowMs);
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

        synchronized PartitionReaders report(
                TopicPartition partition, long nowMs, boolean knowsAllWaits, List<String> waiting) {
            askedAtMs = nowMs;
            readers.values().removeIf(reader -> nowMs - reader.fetchedAtMs > KEEP_MS);
            return new PartitionReaders(
                    partition.topic(),
                    partition.partition(),
                    Math.min(KEEP_MS, nowMs - sinceMs),
                    knowsAllWaits && nowMs > incompleteUntilMs,
                    readers.entrySet().stream()
                            .map(each -> each.getValue().report(each.getKey(), nowMs))
                            .toList(),
                    waiting);
        }
    }

    private static final class Connection {
        private final String clientId;
        private long fetchedAtMs;
        private long offset = -1;
        private boolean hadRecords;
        private long repeatedOffset = -1;
        private long repeatedAtMs;
        private long repeatsEveryMs;
        private int repeats;

        Connection(String clientId) {
            this.clientId = clientId;
        }

        void onFetch(long from, boolean hasRecords, long nowMs) {
            if (from < offset || (from == offset && hadRecords)) {
                repeats = from == repeatedOffset ? Math.min(repeats, Integer.MAX_VALUE - 1) + 1 : 1;
                repeatsEveryMs = repeats > 1 ? nowMs - repeatedAtMs : 0;
                repeatedOffset = from;
                repeatedAtMs = nowMs;
            }
            fetchedAtMs = nowMs;
            offset = from;
            hadRecords = hasRecords;
        }

        PartitionReaders.Reader report(InetSocketAddress from, long nowMs) {
            boolean isRepeating = repeats > 0 && nowMs - repeatedAtMs <= Math.max(REPEAT_HOLDS_MS, 2 * repeatsEveryMs);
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
