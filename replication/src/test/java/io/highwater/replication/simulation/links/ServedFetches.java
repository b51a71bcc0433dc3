package io.highwater.replication.simulation.links;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.replication.simulation.links.Fetcher.Fetch;
import io.highwater.replication.simulation.links.Replica.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Answers the followers' fetches, and tells of them and of their connections as {@code FollowerWatch} does. */
final class ServedFetches {
    final FollowerLinks links = new FollowerLinks();
    private final Node node;
    private final BrokerSide broker;
    private final List<Parked> parked = new ArrayList<>();

    /** The last fetch of each follower. */
    private final Map<Integer, Parked> latest = new HashMap<>();

    private record Parked(Connection connection, Fetch fetch, Consumer<Map<Integer, Part>> reply) {}

    ServedFetches(Node node, BrokerSide broker) {
        this.node = node;
        this.broker = broker;
    }

    void serve(Fetch fetch, Connection connection, Consumer<Map<Integer, Part>> reply) {
        if (!connection.server.isOpen()) {
            return;
        }
        if (links.onFetch(fetch.id(), fetch.brokerEpoch(), connection.id, fetch.waitMs(), node.nowMs())) {
            connection.server.onEnd(isOrderly -> broker.withDisk(() -> onClosed(fetch.id(), connection)));
        }
        Parked request = new Parked(connection, fetch, reply);
        latest.put(fetch.id(), request);
        fetch.positions()
                .forEach((partition, asked) ->
                        broker.replica(partition).onFetch(fetch.id(), fetch.brokerEpoch(), asked));
        if (!answer(request, fetch.waitMs() == 0)) {
            parked.add(request);
            node.later(
                    fetch.waitMs(),
                    () -> broker.withDisk(() -> parked.removeIf(each -> each.reply() == reply && answer(each, true))));
        }
    }

    /** Answers those for which there is news. */
    void wake() {
        parked.removeIf(request -> answer(request, false));
    }

    private boolean answer(Parked request, boolean isDue) {
        Fetch fetch = request.fetch();
        Map<Integer, Part> parts = new TreeMap<>();
        boolean isReady = isDue;
        for (Map.Entry<Integer, FetchPosition> asked : fetch.positions().entrySet()) {
            Part part = broker.replica(asked.getKey()).read(fetch.id(), fetch.brokerEpoch(), asked.getValue());
            parts.put(asked.getKey(), part);
            isReady |= part.isNewsFor(asked.getValue());
        }
        if (isReady) {
            links.onResponse(fetch.id(), request.connection().id, 0, node.nowMs());
            request.reply().accept(parts);
        }
        return isReady;
    }

    private void onClosed(int id, Connection connection) {
        links.onClosed(id, connection.id, node.nowMs());
        Parked last = latest.get(id);
        if (last != null && last.connection() == connection && !links.hasWaitedLong(id, node.nowMs())) {
            last.fetch()
                    .positions()
                    .keySet()
                    .forEach(each -> broker.replica(each).onFollowerDisconnected(id));
        }
    }
}
