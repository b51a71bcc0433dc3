package io.highwater.benchmark;

import io.highwater.benchmark.Section.OnCluster;
import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.fleet.CatchingUpConsumers;
import io.highwater.benchmark.fleet.Fleet;
import io.highwater.benchmark.fleet.FleetLoad;
import io.highwater.benchmark.fleet.LagExporter;
import io.highwater.benchmark.fleet.ReconnectingClients;
import io.highwater.benchmark.fleet.SlowProducers;
import io.highwater.benchmark.fleet.StartingConsumers;
import io.highwater.benchmark.measure.Alternation;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Many clients behind one address, on one node with 1 GiB of heap. All begin at the same moment, and the time ends when
 * the last is done. Time and CPU are medians of the rounds after the warm-up.
 *
 * <p>Two cores cannot run a thousand Java clients, so the larger fleets are replayed: see {@link
 * io.highwater.benchmark.fleet.ReplayedClient}. Errors from which Java's consumer and admin client recover only add to
 * the time. Kafka's listen backlog of 50 overflows in some runs of {@code reconnect}, which then take far longer.
 *
 * @param length the factor for the rounds
 * @param size the factor for clients, groups and topics
 */
record FleetSection(double length, double size) {
    static final String NAME = "fleet";

    /** Kafka's default. Highwater leaves the size to the system, which gives megabytes to a loopback socket. */
    static final Map<String, Object> NODE_SETTINGS = Map.of("socket.send.buffer.bytes", 102_400);

    Section section() {
        int producers = scaled(80);
        int readers = scaled(1000);
        int members = scaled(500);
        int groups = new LargeSections(size).scaled(3000);
        int clients = scaled(1500);
        int topics = scaled(2500);
        return new Section(
                NAME,
                1,
                false,
                false,
                List.of(
                        scenario(
                                "slow-links",
                                title("%,d producers on slow links", producers),
                                rounds(1, 3),
                                cluster -> new SlowProducers(cluster, producers)),
                        scenario(
                                "catch-up",
                                title("%,d TLS consumers catch up", readers),
                                rounds(1, 3),
                                cluster -> new CatchingUpConsumers(cluster, readers)),
                        scenario(
                                "start",
                                title("%,d consumers start", members),
                                rounds(1, 3),
                                cluster -> new StartingConsumers(cluster, members)),
                        scenario(
                                "lag",
                                title("lag of %,d groups", groups),
                                rounds(4, 5),
                                cluster -> new LagExporter(cluster, groups)),
                        scenario(
                                "reconnect",
                                title("%,d clients reconnect", clients),
                                rounds(1, 3),
                                cluster -> new ReconnectingClients(cluster, clients, topics, false)),
                        scenario(
                                "logins",
                                title("%,d clients authenticate", clients),
                                rounds(1, 3),
                                cluster -> new ReconnectingClients(cluster, clients, topics, true))));
    }

    private static Scenario scenario(String name, String title, Alternation rounds, OnCluster<Fleet> fleet) {
        return new Scenario(name, title, rounds, cluster -> new FleetLoad(cluster, fleet.open(cluster)));
    }

    private static String title(String format, int count) {
        return String.format(Locale.ROOT, format, count);
    }

    private Alternation rounds(int warmUp, int measured) {
        return new Alternation((int) Math.ceil(warmUp * length), 0, (int) Math.ceil(measured * length), 0);
    }

    private int scaled(int count) {
        return (int) Math.ceil(count * size);
    }
}
