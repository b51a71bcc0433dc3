package io.highwater.benchmark.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Stands for a name server, with one file for the JVM of each host. A node always knows its own address, as a pod does.
 * The other hosts know the one that was last published. Any thread.
 */
public final class HostsFiles {
    private final Path directory;
    private final Map<Integer, String> own = new HashMap<>();
    private final Map<Integer, String> published = new HashMap<>();

    HostsFiles(Path directory) {
        this.directory = directory;
    }

    /** The option that makes the JVM of a host read its file. */
    public static String javaOption(Path directory, int host) {
        return "-Djdk.net.hosts.file=" + file(directory, host);
    }

    static String name(int node) {
        return "node" + node;
    }

    synchronized void assign(int node, String address) throws IOException {
        own.put(node, address);
        write(node);
    }

    /** From now on all hosts get the current addresses. */
    public synchronized void publish() throws IOException {
        published.putAll(own);
        write(PacketRouter.CLIENTS);
        for (int node : own.keySet()) {
            write(node);
        }
    }

    private void write(int host) throws IOException {
        String machine =
                Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
        StringBuilder text = new StringBuilder("127.0.0.1 localhost " + machine + "\n");
        published.forEach((node, address) ->
                text.append(node == host ? own.get(node) : address).append(" " + name(node) + "\n"));
        Path next = Files.writeString(directory.resolve("hosts.next"), text);
        Files.move(next, file(directory, host), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path file(Path directory, int host) {
        return directory.resolve("hosts-" + host);
    }
}
