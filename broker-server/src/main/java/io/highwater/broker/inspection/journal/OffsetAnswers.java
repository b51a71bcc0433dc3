package io.highwater.broker.inspection.journal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The first {@link OffsetAnswer}s of each connection, until the coordinator's regular check has made an event of them.
 * Each connection has its own room, so a tool that asks for all offsets does not push out those of consumers. Any thread.
 */
public final class OffsetAnswers {
    /** Of one connection. */
    public static final int MAX_PARTITIONS = 32;

    static final int MAX_CONNECTIONS = 32;
    public static final long KEPT_MS = 60_000;

    /** The oldest connection first. */
    private final Map<String, List<OffsetAnswer>> byConnection = new LinkedHashMap<>();

    /** Does nothing if the connection has had such an answer lately. */
    public synchronized void add(String connection, OffsetAnswer answer) {
        List<OffsetAnswer> kept = byConnection.computeIfAbsent(connection, id -> new ArrayList<>(1));
        if (kept.stream().noneMatch(each -> isLike(each, answer)) && hasRoom(kept, answer)) {
            kept.add(answer);
        }
        if (byConnection.size() > MAX_CONNECTIONS) {
            byConnection.remove(byConnection.keySet().iterator().next());
        }
    }

    /** Also forgets the older ones. */
    public synchronized List<OffsetAnswer> recent(long nowWallMs) {
        List<OffsetAnswer> all = new ArrayList<>();
        for (List<OffsetAnswer> kept : byConnection.values()) {
            List<OffsetAnswer> old = kept.stream()
                    .filter(each -> Math.abs(nowWallMs - each.wallMs()) > KEPT_MS)
                    .toList();
            kept.removeIf(each -> old.stream().anyMatch(first -> isOfSamePartition(first, each)));
            all.addAll(kept);
        }
        byConnection.values().removeIf(List::isEmpty);
        return all;
    }

    private static boolean hasRoom(List<OffsetAnswer> kept, OffsetAnswer answer) {
        return kept.stream().anyMatch(each -> isOfSamePartition(each, answer))
                || kept.stream()
                                .map(each -> new TopicPartition(each.topic(), each.partition()))
                                .distinct()
                                .count()
                        < MAX_PARTITIONS;
    }

    private static boolean isLike(OffsetAnswer one, OffsetAnswer other) {
        return isOfSamePartition(one, other) && one.kind().equals(other.kind());
    }

    private static boolean isOfSamePartition(OffsetAnswer one, OffsetAnswer other) {
        return one.partition() == other.partition() && one.topic().equals(other.topic());
    }
}
