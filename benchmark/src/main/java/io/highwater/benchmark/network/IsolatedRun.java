package io.highwater.benchmark.network;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.PacketRouter;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.nodes.RoutedCluster;
import io.highwater.benchmark.nodes.Workspace;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a main class of this package in new namespaces for the network, processes and mounts. When it ends in any way, the kernel
 * removes the nodes, links, rules, disks and data. It ends when this process does, because its input closes.
 *
 * @param other see {@link RoutedCluster#start}
 */
public record IsolatedRun(Product product, Product other, Layout layout, int firstPort, Path logs) {
    private static final List<String> PROGRAMS =
            List.of("ip", "ss", "nft", "unshare", "nsenter", "setsid", "mount", "mkfs.ext4", "fsfreeze", "perl");

    /** The first process of the namespaces. It thaws the disks: a process that waits for one cannot be killed. */
    private static final String INIT = """
            mount -t tmpfs tmpfs "$0" || exit
            "$@"
            status=$?
            for disk in "$0"/node-?; do fsfreeze -u "$disk" 2> /dev/null; done
            exit $status
            """;

    public interface Listener {
        void onMeasured(NetworkFault fault, Figures figures) throws IOException;

        void onFailed(NetworkFault fault, String reason);
    }

    public interface OnTrial<T> {
        void accept(int index, T outcome) throws IOException;
    }

    /** Says what this machine lacks, if anything. */
    public static Optional<String> obstacle(String user, String path) {
        if (!user.equals("root")) {
            return Optional.of("only root can make network namespaces");
        }
        List<String> missing = PROGRAMS.stream()
                .filter(program -> Stream.of(path.split(":", -1))
                        .noneMatch(folder -> Files.isExecutable(Path.of(folder, program))))
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("the PATH lacks " + String.join(", ", missing)
                        + " (from iproute2, nftables, util-linux, e2fsprogs and perl)");
    }

    /** Measures the faults in turn on one cluster, up to the first that fails. Returns those that it has not tried. */
    public List<NetworkFault> run(List<NetworkFault> faults, Listener listener) throws Exception {
        int tried = trials(
                TrialsMain.class,
                faults.stream().map(NetworkFault::name).toList(),
                (index, text) -> listener.onMeasured(faults.get(index), Figures.parse(text)),
                (index, reason) -> listener.onFailed(faults.get(index), reason));
        return faults.subList(tried, faults.size());
    }

    /** The same for outages. Returns how many it has tried. */
    public int outages(List<Outage> outages, OnTrial<OutageFigures> onMeasured, OnTrial<String> onFailed)
            throws Exception {
        return trials(
                OutagesMain.class,
                outages.stream().map(Outage::name).toList(),
                (index, text) -> onMeasured.accept(index, OutageFigures.parse(text)),
                onFailed);
    }

    private int trials(Class<?> main, List<String> names, OnTrial<String> onMeasured, OnTrial<String> onFailed)
            throws Exception {
        Process process = start(main, names);
        int tried = 0;
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(TrialsMain.MEASURED)) {
                    onMeasured.accept(tried++, line.substring(TrialsMain.MEASURED.length()));
                } else if (line.startsWith(TrialsMain.FAILED)) {
                    onFailed.accept(tried++, line.substring(TrialsMain.FAILED.length()));
                }
            }
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
        if (tried == 0) {
            throw failure("start");
        }
        return tried;
    }

    /** The MB/s of {@link DistanceMain}. Each setting is {@code name=value}. */
    public double atDistance(double length, List<String> settings) throws Exception {
        return Double.parseDouble(measured(start(
                DistanceMain.class,
                Stream.concat(Stream.of(Double.toString(length)), settings.stream())
                        .toList())));
    }

    /** The figures of each of {@link ZonesMain#ROWS}. */
    public List<Turn> inZones(double length) throws Exception {
        return ZonesMain.turns(measured(start(ZonesMain.class, List.of(Double.toString(length)))));
    }

    private String measured(Process process) throws Exception {
        Optional<String> result;
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            result = lines.lines()
                    .filter(line -> line.startsWith(TrialsMain.MEASURED))
                    .findFirst();
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
        if (result.isEmpty()) {
            throw failure("measure");
        }
        return result.get().substring(TrialsMain.MEASURED.length());
    }

    private Process start(Class<?> main, List<String> words) throws IOException {
        Files.createDirectories(logs);
        return new ProcessBuilder(command(main, words))
                .redirectError(errors().toFile())
                .start();
    }

    private IOException failure(String verb) throws IOException {
        String first = Files.readAllLines(errors()).stream().findFirst().orElse("no message");
        return new IOException("cannot " + verb + " " + product.name() + " in namespaces (see " + logs + "): " + first);
    }

    private Path errors() {
        return logs.resolve("trials.log");
    }

    private List<String> command(Class<?> main, List<String> words) throws IOException {
        Path directory = Files.createDirectory(logs.resolve("mount")).toAbsolutePath();
        // In a session of its own, so that a signal to our process group does not keep it from thawing.
        List<String> command = new ArrayList<>(List.of("setsid", "--wait"));
        command.addAll(List.of("unshare", "--net", "--pid", "--mount", "--mount-proc", "--fork"));
        command.addAll(List.of("sh", "-c", INIT, directory.toString()));
        // The load is light, so the optimizing compiler would only take time from the nodes.
        command.addAll(List.of(Workspace.javaTool("java"), "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(RoutedCluster.javaOptions(directory, PacketRouter.CLIENTS));
        command.addAll(List.of("-Dbenchmark.logs=" + logs, "-cp", System.getProperty("java.class.path")));
        command.add(main.getName());
        command.addAll(List.of(directory.toString(), logs.toString(), layout.name(), Integer.toString(firstPort)));
        for (Product each : List.of(product, other)) {
            command.addAll(List.of(each.name(), String.join("\n", each.format()), String.join("\n", each.start())));
        }
        command.addAll(words);
        return command;
    }
}
