package io.highwater.benchmark.nodes;

import static java.util.stream.Collectors.joining;

import io.highwater.benchmark.measure.Stopwatch;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/** The nodes of one product around a {@link PacketRouter}. They end with the namespaces that this process runs in. */
public final class RoutedCluster {
    private final Workspace workspace;
    private final Path directory;
    private final Layout layout;
    private final int firstPort;
    private final PacketRouter router;
    private final HostsFiles names;
    private final Map<Integer, MeasuredNode> nodes = new HashMap<>();
    private final Map<Integer, LoopDisk> disks = new HashMap<>();

    /** The directory must be on a file system of this mount namespace alone. */
    public RoutedCluster(Path directory, Path logs, Layout layout, int firstPort) throws IOException {
        this.directory = directory;
        this.layout = layout;
        this.firstPort = firstPort;
        workspace = new Workspace(directory, logs);
        router = new PacketRouter(workspace, directory);
        names = new HostsFiles(directory);
    }

    /**
     * Broker 2 and the separate controllers run {@code other}, which is the same product unless the cluster is mixed.
     *
     * @param more settings of all nodes, each as {@code name=value}
     */
    public void start(Product product, Product other, List<String> more) throws Exception {
        router.connect(layout.nodes());
        for (int id : layout.nodes()) {
            names.assign(id, router.address(id));
        }
        names.publish();
        for (int id : layout.nodes()) {
            Path data = directory.resolve("node-" + id);
            if (Layout.BROKERS.contains(id)) {
                disks.put(id, LoopDisk.mount(workspace, data, false));
                data = data.resolve("data");
            }
            Product own = id == 2 || !Layout.BROKERS.contains(id) ? other : product;
            MeasuredNode node =
                    new MeasuredNode(workspace, onHost(id, own), data, workspace.log("node-" + id), firstPort);
            Properties settings = settings(id, data);
            settings.load(new StringReader(String.join("\n", more)));
            node.configure(settings);
            node.format();
            nodes.put(id, node);
        }
        // Highwater's launcher may first make a class archive. Otherwise each node would make one at the same time.
        for (int id : List.of(1, 2)) { // one of each product
            node(id).start();
            node(id).awaitJvm();
        }
        startStoppedNodes();
    }

    public void startStoppedNodes() throws IOException {
        for (MeasuredNode node : nodes.values()) {
            if (!node.isStarted()) {
                node.start();
            }
        }
    }

    /** Gives a stopped node a new address. The other hosts get the old one until {@link HostsFiles#publish}. */
    public void move(int id) throws Exception {
        router.move(id);
        names.assign(id, router.address(id));
    }

    /** Clients with these settings, which the caller closes. */
    public OpenClients newClients(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(
                "bootstrap.servers",
                Layout.BROKERS.stream().map(id -> endpoint(id, firstPort)).collect(joining(",")));
        return new OpenClients(all);
    }

    /** Lets programs other than Java resolve the nodes' current names, in this mount namespace alone. */
    public void shareNamesWithPrograms() throws IOException {
        Path hosts = Files.write(
                directory.resolve("etc-hosts"),
                layout.nodes().stream()
                        .map(id -> router.address(id) + " " + HostsFiles.name(id))
                        .toList());
        workspace.run(List.of("mount", "--bind", hosts.toString(), "/etc/hosts"), workspace.log("mount"));
    }

    public Stopwatch stopwatch() throws IOException {
        return new Stopwatch(startedNodes().stream().map(MeasuredNode::pid).toList());
    }

    public MeasuredNode node(int id) {
        return Objects.requireNonNull(nodes.get(id), "no such node");
    }

    public List<MeasuredNode> startedNodes() {
        return nodes.values().stream().filter(MeasuredNode::isStarted).toList();
    }

    public LoopDisk diskOf(int broker) {
        return Objects.requireNonNull(disks.get(broker), "no such broker");
    }

    public Layout layout() {
        return layout;
    }

    public PacketRouter router() {
        return router;
    }

    public HostsFiles names() {
        return names;
    }

    public int controllerPort() {
        return firstPort + 1;
    }

    public int replicationPort() {
        return firstPort + 2;
    }

    /** Says how a node ended, if one did so by itself. */
    public Optional<String> crash() {
        return nodes.values().stream().flatMap(node -> node.crash().stream()).findFirst();
    }

    /** The options that keep the files of a JVM in the directory, and let it resolve the names of the nodes. */
    public static List<String> javaOptions(Path directory, int host) {
        return List.of(HostsFiles.javaOption(directory, host), "-Djava.io.tmpdir=" + directory, "-XX:-UsePerfData");
    }

    private Product onHost(int id, Product product) {
        // Nodes keep an address for 2 s, as in the chart.
        String options = System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "") + " -Dsun.net.inetaddr.ttl=2 "
                + javaOptions(directory, id).stream()
                        .map(option -> '"' + option + '"')
                        .collect(joining(" "));
        List<String> before = new ArrayList<>(router.enter(id));
        before.addAll(List.of("env", "JAVA_TOOL_OPTIONS=" + options));
        return product.after(before);
    }

    private Properties settings(int id, Path data) {
        List<String> roles = new ArrayList<>();
        List<String> listeners = new ArrayList<>();
        if (Layout.BROKERS.contains(id)) {
            roles.add("broker");
            listeners.add("CLIENTS://" + endpoint(id, firstPort));
            listeners.add("REPLICAS://" + endpoint(id, replicationPort()));
        }
        if (layout.controllers().contains(id)) {
            roles.add("controller");
            listeners.add("CONTROLLER://" + endpoint(id, controllerPort()));
        }
        Properties settings = new Properties();
        settings.setProperty("node.id", Integer.toString(id));
        settings.setProperty("process.roles", String.join(",", roles));
        settings.setProperty("log.dirs", data.toString());
        settings.setProperty("listeners", String.join(",", listeners));
        settings.setProperty(
                "listener.security.protocol.map", "CLIENTS:PLAINTEXT,REPLICAS:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.setProperty("inter.broker.listener.name", "REPLICAS");
        settings.setProperty("controller.listener.names", "CONTROLLER");
        settings.setProperty(
                "controller.quorum.voters",
                layout.controllers().stream()
                        .map(voter -> voter + "@" + endpoint(voter, controllerPort()))
                        .collect(joining(",")));
        settings.setProperty("min.insync.replicas", "2");
        // Each broker coordinates some groups, and a new reader begins at once.
        settings.setProperty("offsets.topic.num.partitions", "3");
        settings.setProperty("group.initial.rebalance.delay.ms", "0");
        return settings;
    }

    private static String endpoint(int id, int port) {
        return HostsFiles.name(id) + ":" + port;
    }
}
