package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.observe.http.Json;
import io.highwater.cli.client.Shortfalls;
import io.highwater.cli.verify.ClusterVerifier;
import io.highwater.cli.verify.DirectoryVerifier;
import io.highwater.cli.verify.VerifyFinding;
import io.highwater.cli.verify.VerifyProgress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code highwater verify}: checks stopped log directories, or compares the replicas of a running cluster. */
final class VerifyCommand extends Command {
    private static final int FOUND = 1;

    /** What {@code --json} prints. */
    record Report(long partitions, long bytes, List<VerifyFinding> findings, List<String> tieredTopics) {}

    private final NodeOptions node =
            new NodeOptions(this, "check the log directories that this server.properties names");
    private final ClusterOptions cluster =
            new ClusterOptions(this, "compare the replicas of this running cluster instead");
    private final Option<Boolean> json = flag("--json", "print the result as JSON");
    private final List<Path> directories = new ArrayList<>();

    VerifyCommand() {
        super(
                Jvm.PLAIN,
                "INFO",
                "verify",
                "[DIRECTORY]...",
                "look for corruption in the log directories of a stopped node, Kafka's too, or compare running replicas",
                "0 if everything is intact, 1 for corruption or differences, 3 if something could not be checked");
    }

    @Override
    void check() throws WrongUsageException {
        cluster.exclude(node);
        for (String directory : operands) {
            directories.add(Values.path(directory));
            refuseIf(cluster.isGiven() || node.isGiven(), "verify takes only one of: directories, settings, a cluster");
        }
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        VerifyProgress progress = new VerifyProgress(err);
        Shortfalls shortfalls = new Shortfalls();
        List<VerifyFinding> findings;
        try {
            findings = find(progress);
        } catch (StartRefusedException e) {
            err.println("highwater: " + e.getMessage());
            shortfalls.add(Reason.of(e));
            return shortfalls.exitCode();
        }
        List<VerifyFinding> unchecked = findings.stream()
                .filter(each -> each.kind() == VerifyFinding.Kind.UNCHECKED)
                .toList();
        unchecked.forEach(each -> shortfalls.add(each.where() + ": " + each.text()));
        int wrong = findings.size() - unchecked.size();
        if (json.isGiven()) {
            out.println(
                    Json.write(new Report(progress.partitions(), progress.bytes(), findings, progress.tieredTopics())));
        } else {
            findings.forEach(each -> out.println(each.kind() + " " + each.where() + ": " + each.text()));
            if (!progress.tieredTopics().isEmpty()) {
                out.println("Compared only what is on the brokers' disks, not in the remote store: "
                        + String.join(", ", progress.tieredTopics()));
            }
            out.printf(
                    "Partitions: %d, bytes read: %d, damaged or different: %d, unchecked: %d%n",
                    progress.partitions(), progress.bytes(), wrong, unchecked.size());
        }
        return wrong > 0 ? FOUND : shortfalls.exitCode();
    }

    private List<VerifyFinding> find(VerifyProgress progress) throws WrongUsageException, InterruptedException {
        if (cluster.isGiven()) {
            return new ClusterVerifier(cluster.named(), progress).run();
        }
        return (directories.isEmpty() ? directoriesOf(node.config()) : directories.stream())
                .flatMap(path -> new DirectoryVerifier(path, progress).run().stream())
                .toList();
    }

    private static Stream<Path> directoriesOf(BrokerConfig config) {
        return Stream.concat(config.logDirs().stream(), Stream.of(config.metadataLogDir()))
                .distinct();
    }
}
