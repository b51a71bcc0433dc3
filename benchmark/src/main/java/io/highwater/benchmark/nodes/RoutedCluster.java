package io.highwater.benchmark.nodes;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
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
    /** Each is a controller too. */
    public static final List<Integer> BROKERS = List.of(1, 2, 3);

    private static final String HOSTS = "hosts";

    private final Workspace workspace;
    private final Path directory;
    private final int firstPort;
    private final PacketRouter router;
    private final Map<Integer, MeasuredNode> nodes = new HashMap<>();

    /** The directory must be on a file system of this mount namespace alone. */
    public RoutedCluster(Path directory, Path logs, int firstPort) throws IOException {
        this.directory = directory;
        this.firstPort = firstPort;
        workspace = new Workspace(directory, logs);
        router = new PacketRouter(workspace, directory);
    }

    public void start(Product product) throws Exception {
        router.connect(BROKERS);
        publishNames();
        for (int id : BROKERS) {
            Path data = directory.resolve("node-" + id);
            var unused = LoopDisk.mount(workspace, data);
            data = data.resolve("data");
            MeasuredNode node =
                    new MeasuredNode(workspace, onHost(id, product), data, workspace.log("node-" + id), firstPort);
            node.configure(settings(id, data));
            node.format();
            nodes.put(id, node);
        }
        // Highwater's launcher may first make a class archive. Otherwise each node would make one at the same time.
        node(1).start();
        node(1).awaitJvm();
        startStoppedNodes();
    }

    public void startStoppedNodes() throws IOException {
        for (MeasuredNode node : nodes.values()) {
            if (!node.isStarted()) {
                node.start();
            }
        }
    }

    /** Clients with these settings, which the caller closes. */
    public OpenClients newClients(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(
                "bootstrap.servers",
                BROKERS.stream().map(id -> endpoint(id, firstPort)).collect(joining(",")));
        return new OpenClients(all);
    }

    public MeasuredNode node(int id) {
        return Objects.requireNonNull(nodes.get(id), "no such node");
    }

    public PacketRouter router() {
        return router;
    }

    private int replicationPort() {
        return firstPort + 2;
    }

    private int controllerPort() {
        return firstPort + 1;
    }

    /** Says how a node ended, if one did so by itself. */
    public Optional<String> crash() {
        return nodes.values().stream().flatMap(node -> node.crash().stream()).findFirst();
    }

    /** The options that keep the files of a JVM in the directory, and let it resolve the names of the nodes. */
    public static List<String> javaOptions(Path directory) {
        return List.of(
                "-Djdk.net.hosts.file=" + directory.resolve(HOSTS),
                "-Djava.io.tmpdir=" + directory,
                "-XX:-UsePerfData");
    }

    /** Lets all programs in this mount namespace resolve the names of the nodes. */
    private void publishNames() throws IOException {
        String machine =
                Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost " + machine));
        BROKERS.forEach(id -> lines.add(router.address(id) + " " + name(id)));
        Path hosts = Files.write(directory.resolve(HOSTS), lines);
        workspace.run(List.of("mount", "--bind", hosts.toString(), "/etc/hosts"), workspace.log("mount"));
    }

    private Product onHost(int id, Product product) {
        String options = System.getenv().getOrDefault("JAVA_TOOL_OPTIONS", "") + " "
                + javaOptions(directory).stream()
                        .map(option -> '"' + option + '"')
                        .collect(joining(" "));
        List<String> before = new ArrayList<>(router.enter(id));
        before.addAll(List.of("env", "JAVA_TOOL_OPTIONS=" + options));
        return product.after(before);
    }

    private Properties settings(int id, Path data) {
        List<String> listeners = List.of(
                "CLIENTS://" + endpoint(id, firstPort),
                "REPLICAS://" + endpoint(id, replicationPort()),
                "CONTROLLER://" + endpoint(id, controllerPort()));
        Properties settings = new Properties();
        settings.setProperty("node.id", Integer.toString(id));
        settings.setProperty("process.roles", "broker,controller");
        settings.setProperty("log.dirs", data.toString());
        settings.setProperty("listeners", String.join(",", listeners));
        settings.setProperty(
                "listener.security.protocol.map", "CLIENTS:PLAINTEXT,REPLICAS:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.setProperty("inter.broker.listener.name", "REPLICAS");
        settings.setProperty("controller.listener.names", "CONTROLLER");
        settings.setProperty(
                "controller.quorum.voters",
                BROKERS.stream()
                        .map(voter -> voter + "@" + endpoint(voter, controllerPort()))
                        .collect(joining(",")));
        settings.setProperty("min.insync.replicas", "2");
        settings.setProperty("auto.create.topics.enable", "false");
        // Each broker coordinates some groups, and a new reader begins at once.
        settings.setProperty("offsets.topic.num.partitions", "3");
        settings.setProperty("group.initial.rebalance.delay.ms", "0");
        return settings;
    }

    private static String endpoint(int id, int port) {
        return name(id) + ":" + port;
    }

    private static String name(int id) {
        return "node" + id;
    }
}
