package io.highwater.broker.metrics;

import io.highwater.scheduling.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToDoubleBiFunction;

/** Connections and their traffic, by listener and by client software. Any thread. Hot: {@link #answered}. */
final class ConnectionMetrics implements SeriesSource {
    /**
     * The maximum number of names of client software. Further ones are counted as {@link #OTHER}, because clients can
     * send any name.
     */
    static final int MOST_SOFTWARE = 200;

    private static final Software OTHER = new Software("other", "other", "any");
    private static final String J = "kafka_server_socket_server_metrics_";
    private static final String C = "kafka_server_socketservermetrics_";

    private final Map<String, Listener> listeners = new ConcurrentHashMap<>();

    /** Connections by name of the client software; only names that are in use. */
    private final Map<Software, Integer> bySoftware = new ConcurrentHashMap<>();

    private record Software(String name, String version, String listener) {}

    private static final class Listener {
        private final LongAdder opened = new LongAdder();
        private final LongAdder closed = new LongAdder();
        private volatile boolean accepts = true;
        private final ScrapeRate openedRate = new ScrapeRate(Clock.SYSTEM.nanos());
        private final ScrapeRate closedRate = new ScrapeRate(Clock.SYSTEM.nanos());
        private final Traffic received = new Traffic();
        private final Traffic sent = new Traffic();
        private final Traffic bytesIn = new Traffic();
        private final Traffic bytesOut = new Traffic();
    }

    private record Traffic(LongAdder total, ScrapeRate rate) {
        Traffic() {
            this(new LongAdder(), new ScrapeRate(Clock.SYSTEM.nanos()));
        }
    }

    /** Both sizes include the length in front; {@code responseBytes} is 0 if there is no response. */
    void answered(String listener, long requestBytes, long responseBytes) {
        Listener of = of(listener);
        of.received.total().increment();
        of.bytesIn.total().add(requestBytes);
        if (responseBytes > 0) {
            of.sent.total().increment();
            of.bytesOut.total().add(responseBytes);
        }
    }

    void opened(String listener) {
        of(listener).opened.increment();
    }

    void closed(String listener) {
        of(listener).closed.increment();
    }

    void accepts(String listener, boolean now) {
        of(listener).accepts = now;
    }

    /** A client has sent the name of its software. The result must be run when its connection ends. */
    Runnable calledItself(String software, String version, String listener) {
        Software wanted = new Software(software, version, listener);
        Software counted = bySoftware.size() < MOST_SOFTWARE || bySoftware.containsKey(wanted) ? wanted : OTHER;
        bySoftware.merge(counted, 1, Integer::sum);
        return () -> bySoftware.computeIfPresent(counted, (name, count) -> count == 1 ? null : count - 1);
    }

    private Listener of(String listener) {
        return listeners.computeIfAbsent(listener, absent -> new Listener());
    }

    @Override
    public void writeTo(SeriesWriter out) {
        long nowNanos = Clock.SYSTEM.nanos();
        each(out.gauge(J + "connection_count", "Connections that are open"), ConnectionMetrics::open, nowNanos);
        each(
                out.counter(J + "connection_creation_total", "Connections that were accepted"),
                (of, now) -> of.opened.sum(),
                nowNanos);
        each(
                out.counter(J + "connection_close_total", "Connections that have ended"),
                (of, now) -> of.closed.sum(),
                nowNanos);
        rates(out, J, nowNanos);
        // Kafka's names are those of a client: what is sent is a request, and what is received is a response.
        traffic(out, "request", "Responses sent", of -> of.sent, nowNanos);
        traffic(out, "response", "Requests handled", of -> of.received, nowNanos);
        traffic(out, "outgoing_byte", "Bytes of responses sent", of -> of.bytesOut, nowNanos);
        traffic(out, "incoming_byte", "Bytes of requests handled", of -> of.bytesIn, nowNanos);
        software(
                out.gauge(J + "connections_software", "Connections by client software"),
                "clientSoftware",
                "Name",
                "Version");
        if (out.dialects().has(Dialects.Dialect.C)) {
            each(out.gauge(C + "connection_count", "Connections that are open"), ConnectionMetrics::open, nowNanos);
            rates(out, C, nowNanos);
            each(
                    out.gauge(
                            "kafka_network_acceptor_acceptorblockedpercent",
                            "1 while new connections wait because of max.connections or max.connection.creation.rate"),
                    (of, now) -> of.accepts ? 0 : 1,
                    nowNanos);
            software(
                    out.gauge(C + "connections", "Connections by client software"),
                    "client_software_",
                    "name",
                    "version");
        }
    }

    private void rates(SeriesWriter out, String prefix, long nowNanos) {
        each(
                out.gauge(prefix + "connection_creation_rate", "Connections accepted per second"),
                (of, now) -> of.openedRate.at(of.opened.sum(), now),
                nowNanos);
        each(
                out.gauge(prefix + "connection_close_rate", "Connections ended per second"),
                (of, now) -> of.closedRate.at(of.closed.sum(), now),
                nowNanos);
    }

    private void traffic(
            SeriesWriter out, String name, String help, Function<Listener, Traffic> traffic, long nowNanos) {
        each(
                out.counter(J + name + "_total", help),
                (of, now) -> traffic.apply(of).total().sum(),
                nowNanos);
        each(
                out.gauge(J + name + "_rate", help + " per second"),
                (of, now) ->
                        traffic.apply(of).rate().at(traffic.apply(of).total().sum(), now),
                nowNanos);
    }

    private static double open(Listener listener, long nowNanos) {
        // The closed ones are read first, so that the difference is never negative.
        long closed = listener.closed.sum();
        return listener.opened.sum() - closed;
    }

    private void each(SeriesWriter family, ToDoubleBiFunction<Listener, Long> value, long nowNanos) {
        listeners.forEach((name, of) -> family.sample(value.applyAsDouble(of, nowNanos), "listener", name));
    }

    private void software(SeriesWriter family, String prefix, String name, String version) {
        bySoftware.forEach((of, count) ->
                family.sample(count, prefix + name, of.name, prefix + version, of.version, "listener", of.listener));
    }
}
