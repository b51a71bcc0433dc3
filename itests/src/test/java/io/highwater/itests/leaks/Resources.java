package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Scrape;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the processes of a cluster hold, seen from outside: by jcmd, /proc and /metrics. */
final class Resources {
    private static final Pattern HISTOGRAM_LINE = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    private static final String HEAP = "heap in units of 64 KiB";

    private static final String MAP_ENTRIES = "java.util.concurrent.ConcurrentHashMap$Node";

    /**
     * Whenever rare code first runs, the JVM adds entries to maps of its own: a lock for each class name, and a reference
     * to each method type. They are counted under these classes, and not as map entries too.
     */
    private static final List<String> VALUES_IN_MAPS_OF_THE_JVM =
            List.of("java.lang.Object", "jdk.internal.util.WeakReferenceKey");

    private final ProcessCluster cluster;

    Resources(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Each open file, mapped file and metric series. */
    List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            names.addAll(openFiles(node));
            names.addAll(mappedFiles(node));
            names.addAll(series(node));
        }
        return names;
    }

    /** The number of each resource on all nodes together. Objects are counted by class, after a full collection. */
    Map<String, Long> counts() throws IOException {
        Map<String, Long> counts = new HashMap<>();
        long heapBytes = 0;
        for (NodeProcess node : cluster.nodes()) {
            // Before the collection, which would close what was merely forgotten.
            counts.merge("open files", (long) openFiles(node).size(), Long::sum);
            counts.merge("mappings", (long) mappedFiles(node).size(), Long::sum);
            counts.merge("threads", (long) list(proc(node, "task")).size(), Long::sum);
            counts.merge("metric series", (long) series(node).size(), Long::sum);
            Matcher line = HISTOGRAM_LINE.matcher(histogram(node));
            while (line.find()) {
                counts.merge(
                        line.group(3).replaceFirst("\\$\\$Lambda.*", " lambdas"),
                        Long.valueOf(line.group(1)),
                        Long::sum);
                heapBytes += Long.parseLong(line.group(2));
            }
        }
        counts.put(HEAP, heapBytes >> 16);
        for (String value : VALUES_IN_MAPS_OF_THE_JVM) {
            counts.merge(MAP_ENTRIES, -counts.getOrDefault(value, 0L), Long::sum);
        }
        return counts;
    }

    private Set<String> series(NodeProcess node) {
        return Scrape.at(node.port(ProcessCluster.HTTP)).series().keySet();
    }

    private static String histogram(NodeProcess node) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(
                        jcmd,
                        "-J-XX:TieredStopAtLevel=1",
                        "-J-XX:+UseSerialGC",
                        Long.toString(node.pid()),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(text).as("the output of jcmd").containsPattern(HISTOGRAM_LINE);
        return text;
    }

    private static List<String> openFiles(NodeProcess node) throws IOException {
        List<String> files = new ArrayList<>();
        for (Path descriptor : list(proc(node, "fd"))) {
            try {
                files.add(Files.readSymbolicLink(descriptor).toString());
            } catch (NoSuchFileException closed) {
                // It was closed after the listing.
            }
        }
        return files;
    }

    private static List<String> mappedFiles(NodeProcess node) throws IOException {
        return Files.readAllLines(proc(node, "maps")).stream()
                .filter(line -> line.contains("/"))
                .toList();
    }

    /** A node without a process runs in this JVM. */
    private static Path proc(NodeProcess node, String entry) {
        return Path.of("/proc", node.isRunning() ? Long.toString(node.pid()) : "self", entry);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
