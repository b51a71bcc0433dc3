package io.highwater.itests.soak;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Three combined nodes, each with a listener for clients, one for brokers and one for controllers. Connections to the
 * last two go through relays, except with {@link #direct}. For one thread.
 */
public final class SoakCluster extends ProcessCluster {
    /** Number of nodes; ids begin at 1. */
    public static final int SIZE = 3;

    private static final String CLIENT = "CLIENT";
    private static final String BROKER = "BROKER";

    private final Cuts cuts = new Cuts();
    private final List<Relay> relays = new ArrayList<>();
    private final boolean relayed;

    /** Starts the nodes, each with two log directories, without waiting until they serve. */
    SoakCluster(Path directory, String settings) {
        this(plan(directory, SIZE, settings), true, 2);
    }

    /** A cluster without relays, so that connections to a dead process are refused, as in production. */
    static SoakCluster direct(Path directory) {
        return direct(directory, "");
    }

    /** As above, with additional lines for the settings of all nodes. */
    public static SoakCluster direct(Path directory, String settings) {
        return ofSize(SIZE, directory, settings);
    }

    /** As above, with the brokers of another release. */
    static SoakCluster direct(Path directory, String settings, String classPath) {
        return new SoakCluster(plan(directory, SIZE, settings).release(classPath), false, 1);
    }

    /** A cluster without relays that has another number of nodes. */
    static SoakCluster ofSize(int size, Path directory, String settings) {
        return new SoakCluster(plan(directory, size, settings), false, 1);
    }

    private static Builder plan(Path directory, int size, String settings) {
        return in(directory)
                .nodes(size, Program.HIGHWATER)
                .listeners(CLIENT, BROKER)
                .http()
                .javaOptions("-XX:MarkSweepAlwaysCompactCount=1") // or class histograms count dead space as arrays
                .settings(
                        "listener.security.protocol.map=CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "inter.broker.listener.name=BROKER",
                        "highwater.cluster.id=" + CLUSTER_ID,
                        settings);
    }

    private SoakCluster(Builder plan, boolean relayed, int logDirectories) {
        super(plan);
        this.relayed = relayed;
        for (NodeProcess node : nodes()) {
            node.addSettings(
                    "advertised.listeners=CLIENT://" + node.address() + ",BROKER://" + route(-1, node, BROKER),
                    nodes().stream()
                            .map(voter -> voter.id() + "@" + route(node.id(), voter, CONTROLLER))
                            .collect(joining(",", "controller.quorum.voters=", "")),
                    directories(node).stream()
                            .limit(logDirectories)
                            .map(Path::toString)
                            .collect(joining(",", "log.dirs=", "")));
        }
        nodes().forEach(node -> node.start("--format"));
    }

    /** The two log directories of a node; the second is used only if the cluster has two for each node. */
    static List<Path> directories(NodeProcess node) {
        return List.of(node.data(), node.data().resolveSibling("data-2"));
    }

    /** The directory of a node's replica of a partition. */
    static Path replica(NodeProcess node, String partition) {
        return directories(node).stream()
                .map(one -> one.resolve(partition))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("node " + node.id() + " has no " + partition));
    }

    /** Starts a node that is only a broker, without waiting until it serves. Only in a cluster without relays. */
    NodeProcess startBroker() {
        return startBroker(Map.of());
    }

    /** The same at the addresses of a node that has ended. */
    NodeProcess startBrokerInPlaceOf(NodeProcess ended) {
        return startBroker(Map.of(CLIENT, ended.port(CLIENT), BROKER, ended.port(BROKER)));
    }

    private NodeProcess startBroker(Map<String, Integer> ports) {
        NodeProcess node = addBroker(ports);
        node.addSettings("highwater.http.port=-1");
        node.start("--format");
        return node;
    }

    public int httpPort(int id) {
        return node(id).port(HTTP);
    }

    /** No fault damages a file, so each finding is a false one. */
    void assertNoDamageFound() {
        assertThat(nodes().stream().flatMap(node -> node.console().lines()))
                .filteredOn(line -> line.contains("Found damaged") || line.contains("Cannot check the segment"))
                .isEmpty();
    }

    /** Cuts one direction: nothing that {@code from} sends reaches {@code to}. */
    void cut(int from, int to) {
        cuts.cut(new Link(from, to));
    }

    void heal() {
        cuts.healAll();
    }

    @Override
    public void close() {
        cuts.healAll();
        super.close();
        relays.forEach(Relay::close);
    }

    /** The address to which {@code source} has to connect to reach a listener of {@code target}. */
    private String route(int source, NodeProcess target, String listener) {
        if (!relayed || source == target.id()) {
            return target.address(listener);
        }
        Relay relay = new Relay(source, target.id(), target.port(listener), cuts);
        relays.add(relay);
        return "127.0.0.1:" + relay.port();
    }
}
