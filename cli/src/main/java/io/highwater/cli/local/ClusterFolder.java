package io.highwater.cli.local;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.storage.dir.FileTree;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * The folder of a cluster, and what its file {@code cluster} says.
 *
 * @param path absolute and without symbolic links, because a node's process is recognized by it
 * @param nodes 0 if there is no cluster
 */
public record ClusterFolder(Path path, int nodes, int basePort, String clusterId, boolean isSecure, boolean isLesson) {
    public static final String HOST = "127.0.0.1";
    static final String SETTINGS = "server.properties";
    static final String LOG = "broker.log";

    private static final int PORTS_PER_NODE = 10;
    private static final int MAX_CLIENT_PORT = 65_533;

    /** The folder need not exist. */
    public static ClusterFolder read(Path folder) throws IOException {
        Path path = Files.isDirectory(folder) ? folder.toRealPath() : folder.toAbsolutePath();
        Path file = path.resolve("cluster");
        Properties facts = new Properties();
        try {
            if (Files.isRegularFile(file)) {
                facts.load(new ByteArrayInputStream(Files.readAllBytes(file)));
            }
            return new ClusterFolder(
                    path,
                    Integer.parseInt(facts.getProperty("nodes", "0")),
                    Integer.parseInt(facts.getProperty("base-port", "0")),
                    facts.getProperty("cluster-id", ""),
                    "yes".equals(facts.getProperty("secure")),
                    "yes".equals(facts.getProperty("lesson")));
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(file + " does not describe a cluster: " + Reason.of(e), e);
        }
    }

    /**
     * Describes a new cluster.
     *
     * @param kind {@code secure=yes}, {@code secure=no} or {@code lesson=yes}
     */
    public static ClusterFolder create(Path folder, int nodes, int basePort, String kind) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
        }
        Files.writeString(folder.resolve("new"), "");
        Files.writeString(
                folder.resolve("cluster"),
                "nodes=%s\nbase-port=%s\ncluster-id=%s\n%s\n".formatted(nodes, basePort, Uuid.randomUuid(), kind));
        return read(folder);
    }

    public static int maxBasePort(int nodes) {
        return MAX_CLIENT_PORT - PORTS_PER_NODE * (nodes - 1);
    }

    public List<Integer> ids() {
        return IntStream.rangeClosed(1, nodes).boxed().toList();
    }

    public Path node(int id) {
        return path.resolve("node-" + id);
    }

    /** For clients. */
    public String address(int id) {
        return HOST + ":" + port(id);
    }

    public String controllerAddress(int id) {
        return HOST + ":" + (port(id) + 1);
    }

    public int httpPort(int id) {
        return port(id) + 2;
    }

    public String url(int id) {
        return (isSecure ? "https://" : "http://") + HOST + ":" + httpPort(id);
    }

    public String bootstrapServers() {
        return ids().stream().map(this::address).collect(Collectors.joining(","));
    }

    /** Marks the folder as that of a demo, whose data may be deleted. */
    public Path demoMark() {
        return path.resolve("demo-pid");
    }

    /** The copy of the file of {@code cluster up --apply}. Its name is unlikely to be that of a user's file. */
    public Path preparingFile() {
        return path.resolve("applied-at-start.yaml");
    }

    /** Exists until all nodes have been ready once. */
    Path newMark() {
        return path.resolve("new");
    }

    Path security() {
        return path.resolve("security");
    }

    /** Deletes the cluster, and one more file. */
    public void deleteWith(String file) throws IOException {
        FileTree.delete(path.resolve(file));
        delete();
    }

    /** Deletes the cluster. The user's files stay. */
    public void delete() throws IOException {
        for (int id : ids()) {
            FileTree.delete(node(id));
        }
        for (String name : List.of("new", "cluster")) {
            FileTree.delete(path.resolve(name));
        }
    }

    private int port(int id) {
        return basePort + PORTS_PER_NODE * (id - 1);
    }
}
