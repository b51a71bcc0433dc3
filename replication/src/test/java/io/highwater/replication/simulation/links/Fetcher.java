package io.highwater.replication.simulation.links;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.simulation.links.Replica.Part;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Fetches all partitions of one leader, and knows whether that leader is reached, as {@code ReplicaFetcher} does. */
final class Fetcher {
    private static final long WAIT_MS = 500;
    private static final long MAX_BACKOFF_MS = 1_000;

    private final Node node;
    private final BrokerSide broker;
    private final int leader;
    private final Line line;
    private boolean isClosed;
    private boolean hasFailed;
    private int failures;
    private long retryAtMs;
    private long silentAtMs = Long.MAX_VALUE;

    /** @param positions by partition */
    record Fetch(int id, long brokerEpoch, long waitMs, Map<Integer, FetchPosition> positions) {}

    Fetcher(Node node, BrokerSide broker, int leader) {
        this.node = node;
        this.broker = broker;
        this.leader = leader;
        this.line = new Line(node, Line.Use.FETCHES);
    }

    boolean isLeaderUnreachable() {
        return hasFailed || (node.nowMs() >= silentAtMs && !broker.hangs());
    }

    void close() {
        isClosed = true;
        line.close();
    }

    /** Sends the next fetch, if one is due. */
    void fetch() {
        if (isClosed || line.isBusy() || broker.hangs() || node.nowMs() < retryAtMs) {
            return;
        }
        Map<Integer, FetchPosition> positions = new TreeMap<>();
        boolean backsOff = false;
        for (Replica replica : broker.replicas.values()) {
            FetchPosition position = replica.follows(leader) ? replica.nextFetch() : null;
            backsOff |= replica.follows(leader) && replica.backsOff();
            if (position != null) {
                positions.put(replica.partition, position);
            }
        }
        if (positions.isEmpty()) {
            hasFailed &= backsOff;
            return;
        }
        long waitMs = failures > 0 ? 0 : backsOff ? Node.TICK_MS : WAIT_MS;
        Fetch fetch = new Fetch(node.id, broker.session.epoch(), waitMs, positions);
        silentAtMs = node.nowMs() + waitMs + Line.SILENCE_MS;
        line.<Map<Integer, Part>>call(
                leader,
                waitMs,
                (server, on, reply) ->
                        server.broker().withDisk(() -> server.broker().fetches.serve(fetch, on, reply)),
                parts -> broker.withDisk(() -> onAnswer(fetch, parts)),
                failure -> broker.withDisk(() -> onFailure(failure)));
    }

    private void onAnswer(Fetch fetch, Map<Integer, Part> parts) {
        silentAtMs = Long.MAX_VALUE;
        hasFailed = false;
        failures = 0;
        fetch.positions().forEach((partition, asked) -> {
            if (broker.replica(partition).follows(leader)) {
                broker.replica(partition).onFetched(asked, Objects.requireNonNull(parts.get(partition)));
            }
        });
        fetch();
    }

    private void onFailure(Line.Failure failure) {
        silentAtMs = Long.MAX_VALUE;
        hasFailed = true;
        long waitMs = failure == Line.Failure.TIMEOUT ? 0 : Math.min(MAX_BACKOFF_MS, 20L << Math.min(failures, 16));
        failures++;
        retryAtMs = node.nowMs() + waitMs;
        node.later(waitMs, this::fetch);
    }
}
