package io.highwater.benchmark.fleet;

import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;

/** Drives many replayed clients on one thread. Sockets, TLS and logins are those of Kafka's Java client. */
final class ReplayLoop implements AutoCloseable {
    private static final long TICK_MS = 20;

    private final Metrics metrics = new Metrics();
    private final List<ReplayedConnection> connections = new ArrayList<>();
    private final InetSocketAddress node;
    private final Selector selector;
    private final FaultCounts faults;

    /** Takes the settings of a client, with one address to bootstrap from. */
    ReplayLoop(Map<String, Object> settings, FaultCounts faults) {
        this.faults = faults;
        AdminClientConfig config = new AdminClientConfig(settings);
        String address = config.getList("bootstrap.servers").get(0);
        node = new InetSocketAddress(Utils.getHost(address), Utils.getPort(address));
        LogContext log = new LogContext();
        selector = new Selector(
                NetworkReceive.UNLIMITED,
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "replay",
                Map.of(),
                false,
                false,
                ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                new ResponseBuffers(),
                log);
    }

    void add(ReplayedClient client) {
        connections.add(new ReplayedConnection(String.valueOf(connections.size()), client, selector, faults));
    }

    /** A client that is not done in {@link Poll#MAX_SECONDS} counts as an error. */
    void run() throws IOException {
        List<ReplayedConnection> busy = new ArrayList<>(connections);
        long endMs = nowMs() + Poll.MAX_SECONDS * 1000L;
        while (!busy.isEmpty() && nowMs() < endMs) {
            long tickMs = nowMs();
            for (ReplayedConnection connection : busy) {
                connection.onTick(node, tickMs);
            }
            selector.poll(TICK_MS);
            for (NetworkReceive response : List.copyOf(selector.completedReceives())) {
                connection(response.source()).onResponse(response.payload(), nowMs());
            }
            Map.copyOf(selector.disconnected())
                    .forEach((id, state) -> connection(id).onLost("closed in state " + state.state(), nowMs()));
            busy.removeIf(ReplayedConnection::isDone);
        }
        faults.addErrors(busy.size(), "not done in " + Poll.MAX_SECONDS + " s");
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }

    private ReplayedConnection connection(String id) {
        return connections.get(Integer.parseInt(id));
    }

    private static long nowMs() {
        return Time.SYSTEM.hiResClockMs();
    }
}
