package io.highwater.broker.inspection.journal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The first {@link OffsetAnswer}s of each connection, until the coordinator's regular check has made an event of them.
 * Each connection has its own room, so a tool that asks for all offsets does not push out those of consumers. Any thread.
 */
public final class OffsetAnswers {
    /** Ends the client id with which brokers ask each other for lags. */
    public static final String OF_LAGS = "lags";

    /** Of one connection. */
    public static final int MAX_PARTITIONS = 32;

    static final int MAX_CONNECTIONS = 32;
    public static final long KEPT_MS = 60_000;

    /** The oldest first. */
    private final Map<String, Map<TopicPartition, List<OffsetAnswer>>> byConnection = new LinkedHashMap<>();

    /** Does nothing if the connection has had such an answer lately. */
    public synchronized void add(String connection, OffsetAnswer answer) {
        var partitions = byConnection.computeIfAbsent(connection, id -> new HashMap<>());
        TopicPartition partition = new TopicPartition(answer.topic(), answer.partition());
        if (partitions.size() < MAX_PARTITIONS || partitions.containsKey(partition)) {
            List<OffsetAnswer> kept = partitions.computeIfAbsent(partition, absent -> new ArrayList<>(1));
            if (kept.stream().noneMatch(each -> each.kind().equals(answer.kind()))) {
                kept.add(answer);
            }
        }
        if (byConnection.size() > MAX_CONNECTIONS) {
            byConnection.remove(byConnection.keySet().iterator().next());
        }
    }

    /** Also forgets the older ones. */
    public synchronized List<OffsetAnswer> recent(long nowWallMs) {
        List<OffsetAnswer> all = new ArrayList<>();
        for (var partitions : byConnection.values()) {
            partitions
                    .values()
                    .removeIf(kept -> Math.abs(nowWallMs - kept.getFirst().wallMs()) > KEPT_MS);
            partitions.values().forEach(all::addAll);
        }
        byConnection.values().removeIf(Map::isEmpty);
        return all;
    }

    /** Those requests say nothing of consumers, and would push their answers out. */
    public static boolean asksForLags(String clientId) {
        return clientId.startsWith("broker-") && clientId.endsWith("-" + OF_LAGS);
    }
}
