package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * The ports and settings of a cluster. Both products get the same.
 *
 * @param controllers so many of the brokers, from the first on, are controllers too
 * @param memoryMiB the limit of each node, page cache included; 0 for none
 */
public record ClusterPlan(
        int nodes,
        boolean tls,
        boolean hasBackupStore,
        int firstPort,
        Map<String, Object> more,
        Disks disks,
        int controllers,
        int memoryMiB) {

    /** Where the nodes' logs are. */
    public enum Disks {
        SHARED,
        /** Each has a {@link LoopDisk}. */
        OWN,
        /** Shared, with {@link SlowSyncs}. */
        SLOW_SYNCS,
        /** Each has a {@link LoopDisk} that takes {@link DiskLimits}, with {@link SlowSyncs}. */
        VOLUMES;

        public boolean areMounted() {
            return this != SHARED && this != SLOW_SYNCS;
        }

        public boolean haveSlowSyncs() {
            return this == SLOW_SYNCS || this == VOLUMES;
        }
    }

    /** The ports that a cluster of three nodes takes. */
    public static final int PORTS = 9;

    public static final String HOST = "127.0.0.1";

    /** In a value of {@link #more}, stands for the directory of each node. */
    public static final String DATA = "{data}";

    /** For clients, the controller, and HTTP. */
    private static final int PORTS_PER_NODE = 3;

    /** Of the key that is made for one run. */
    private static final String PASSWORD = Uuid.randomUuid().toString();

    int port(int id) {
        return firstPort + PORTS_PER_NODE * (id - 1);
    }

    /** The max heap of a node with a limit of memory. */
    int heapMiB() {
        return memoryMiB * 3 / 8;
    }

    /** Otherwise the load could go to a broker that is not ours. */
    void checkPortsAreFree() throws IOException {
        for (int port = firstPort; port < port(nodes + 1); port++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException e) {
                throw new IOException("cannot listen on port " + port + " (--port chooses others)", e);
            }
        }
    }

    List<String> keyCommand(Path keyStore) {
        return List.of(
                Workspace.javaTool("keytool"),
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=benchmark",
                "-ext",
                "san=ip:" + HOST,
                "-keystore",
                keyStore.toString(),
                "-storepass",
                PASSWORD);
    }

    Properties nodeSettings(int id, Path data, Path keyStore, Path storeDirectory) {
        boolean isController = id <= controllers;
        String controllerListener = isController ? ",CONTROLLER://" + HOST + ":" + (port(id) + 1) : "";
        Map<String, Object> settings = new HashMap<>();
        settings.put("process.roles", isController ? "broker,controller" : "broker");
        settings.put("node.id", id);
        settings.put("log.dirs", data);
        settings.put(
                "controller.quorum.voters",
                firstNodes(controllers, node -> node + "@" + HOST + ":" + (port(node) + 1)));
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("inter.broker.listener.name", "CLIENTS");
        settings.put("listeners", "CLIENTS://" + HOST + ":" + port(id) + controllerListener);
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,CLIENTS:" + (tls ? "SSL" : "PLAINTEXT"));
        settings.put("highwater.http.port", port(id) + 2);
        settings.put("default.replication.factor", nodes);
        settings.put("offsets.topic.replication.factor", nodes);
        settings.put("transaction.state.log.replication.factor", nodes);
        settings.put("min.insync.replicas", controllers / 2 + 1);
        settings.put("transaction.state.log.min.isr", nodes / 2 + 1);
        // Deleted topics free their space at once, not after a minute.
        settings.put("log.segment.delete.delay.ms", 100);
        settings.put("log.initial.task.delay.ms", 100);
        more.forEach((name, value) -> settings.put(name, value.toString().replace(DATA, data.toString())));
        if (tls) {
            settings.putAll(keys("keystore", keyStore));
            settings.putAll(keys("truststore", keyStore));
        }
        if (hasBackupStore) {
            settings.put("highwater.backup.store", "file:" + storeDirectory);
        }
        Properties properties = new Properties();
        settings.forEach((name, value) -> properties.setProperty(name, value.toString()));
        return properties;
    }

    Map<String, Object> clientSettings(Path keyStore) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", firstNodes(nodes, node -> HOST + ":" + port(node)));
        if (tls) {
            settings.putAll(tlsClientSettings(keyStore));
        }
        return settings;
    }

    private static Map<String, Object> tlsClientSettings(Path keyStore) {
        Map<String, Object> settings = new HashMap<>(keys("truststore", keyStore));
        settings.put("security.protocol", "SSL");
        settings.put("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384");
        return settings;
    }

    private static Map<String, String> keys(String kind, Path file) {
        return Map.of("ssl." + kind + ".location", file.toString(), "ssl." + kind + ".password", PASSWORD);
    }

    private static String firstNodes(int count, Function<Integer, String> text) {
        return IntStream.rangeClosed(1, count).boxed().map(text).collect(Collectors.joining(","));
    }
}
