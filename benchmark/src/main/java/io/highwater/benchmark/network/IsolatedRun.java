package io.highwater.benchmark.network;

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
 * Runs {@link OutagesMain} in new namespaces for the network, processes and mounts. When it ends in any way, the kernel
 * removes the nodes, links, rules, disks and data. It ends when this process does, because its input closes.
 */
public record IsolatedRun(Product product, int firstPort, Path logs) {
    private static final List<String> PROGRAMS =
            List.of("ip", "nft", "unshare", "nsenter", "setsid", "mount", "mkfs.ext4");

    /** The first process of the namespaces. */
    private static final String INIT = """
            mount -t tmpfs tmpfs "$0" || exit
            "$@"
            """;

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
                        + " (from iproute2, nftables, util-linux and e2fsprogs)");
    }

    /** Measures the outages in turn on one cluster, up to the first that fails. Returns how many it has tried. */
    public int outages(List<Outage> outages, OnTrial<OutageFigures> onMeasured, OnTrial<String> onFailed)
            throws Exception {
        Process process = start(outages.stream().map(Outage::name).toList());
        int tried = 0;
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(OutagesMain.MEASURED)) {
                    onMeasured.accept(tried++, OutageFigures.parse(line.substring(OutagesMain.MEASURED.length())));
                } else if (line.startsWith(OutagesMain.FAILED)) {
                    onFailed.accept(tried++, line.substring(OutagesMain.FAILED.length()));
                }
            }
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
        if (tried == 0) {
            throw failure();
        }
        return tried;
    }

    private Process start(List<String> words) throws IOException {
        Files.createDirectories(logs);
        return new ProcessBuilder(command(words))
                .redirectError(errors().toFile())
                .start();
    }

    private IOException failure() throws IOException {
        String first = Files.readAllLines(errors()).stream().findFirst().orElse("no message");
        return new IOException("cannot start " + product.name() + " in namespaces (see " + logs + "): " + first);
    }

    private Path errors() {
        return logs.resolve("trials.log");
    }

    private List<String> command(List<String> words) throws IOException {
        Path directory = Files.createDirectory(logs.resolve("mount")).toAbsolutePath();
        // In a session of its own, so that a signal to our process group reaches only us.
        List<String> command = new ArrayList<>(List.of("setsid", "--wait"));
        command.addAll(List.of("unshare", "--net", "--pid", "--mount", "--mount-proc", "--fork"));
        command.addAll(List.of("sh", "-c", INIT, directory.toString()));
        // The load is light, so the optimizing compiler would only take time from the nodes.
        command.addAll(List.of(Workspace.javaTool("java"), "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(RoutedCluster.javaOptions(directory));
        command.addAll(List.of("-Dbenchmark.logs=" + logs, "-cp", System.getProperty("java.class.path")));
        command.add(OutagesMain.class.getName());
        command.addAll(List.of(directory.toString(), logs.toString(), Integer.toString(firstPort)));
        command.addAll(
                List.of(product.name(), String.join("\n", product.format()), String.join("\n", product.start())));
        command.addAll(words);
        return command;
    }
}
