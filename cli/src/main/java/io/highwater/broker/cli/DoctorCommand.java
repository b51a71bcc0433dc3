package io.highwater.broker.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.RunningNode;
import io.highwater.broker.boot.SecurityWarnings;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.cli.doctor.BackupStoreCheck;
import io.highwater.broker.cli.doctor.TieredStoreCheck;
import io.highwater.broker.cli.doctor.UpgradeNotes;
import io.highwater.broker.config.BrokerConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code highwater doctor}: checks whether the broker would start and its stores work, and lists unsafe
 * settings. If the node runs, it lists its conditions. Leaves nothing changed.
 */
final class DoctorCommand extends Command {
    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    private final Option<Boolean> format = flag("--format", "check a start with --format");
    private final VoterOptions voters = new VoterOptions(this, meaning -> "with --format: as for start");
    private final ClusterOptions cluster =
            new ClusterOptions(this, "check this running Kafka cluster instead of a node");

    DoctorCommand() {
        super(
                Jvm.PLAIN,
                "WARN",
                "doctor",
                "",
                "check that a stopped node would start, or that Highwater can take over a running Kafka cluster; for a running Highwater node, list its current problems",
                "0 if the check passes, 1 if it fails");
    }

    @Override
    void check() throws WrongUsageException {
        refuseIf(voters.value != null && !format.isGiven(), name + " takes initial controllers only with --format");
        cluster.exclude(node);
        exclude(cluster.servers, format);
        exclude(cluster.file, format);
    }

    @Override
    int run() throws WrongUsageException, InterruptedException {
        if (cluster.isGiven()) {
            return new ClusterDoctor(out).run(cluster.named());
        }
        BrokerConfig config = node.config();
        StartChecks.Report report = StartChecks.report(config, format.isGiven(), voters.value);
        List<String> findings = report.problems();
        config.warnings().forEach(warning -> out.println("warning: " + warning));
        SecurityWarnings.of(config, Instant.now()).forEach(warning -> out.println("warning: " + warning));
        UpgradeNotes.of(config).forEach(note -> out.println("note: before an upgrade from 0.9: " + note));
        RootWarning.of(node.file.value(), config.logDirs()).ifPresent(out::println);
        if (opensJmxWithoutLogin(System.getenv())) {
            out.println("warning: JMX_PORT or KAFKA_JMX_PORT opens JMX on all interfaces without a login: unset it, or"
                    + " secure it with KAFKA_JMX_OPTS");
        }
        report.notLoaded().forEach(sentence -> out.println("warning: " + sentence));
        if (report.unchecked() != null) {
            out.println("warning: " + report.unchecked());
        }
        findings.forEach(finding -> out.println("error: " + finding));
        if (!findings.isEmpty()) {
            RunningNode.report(config).forEach(out::println);
            out.println("It would not start.");
            return 1;
        }
        if (TieredStoreCheck.appliesTo(config) && !storeWorks(config)) {
            out.println("It would start, but could not use its tiered store.");
            return 1;
        }
        List<String> offline = topicsWithoutStore(config);
        if (!offline.isEmpty()) {
            offline.forEach(sentence -> out.println("error: " + sentence));
            out.println("It would start, but its replicas of tiered topics would be offline.");
            return 1;
        }
        if (BackupStoreCheck.appliesTo(config) && !backupStoreWorks(config)) {
            out.println("It would start, but could not use its backup store.");
            return 1;
        }
        out.println(
                report.unchecked() == null
                        ? "It would start."
                        : "The check is incomplete, and has found nothing that stops a start.");
        return 0;
    }

    /** As the launcher does for a start. */
    static boolean opensJmxWithoutLogin(Map<String, String> variables) {
        return Stream.of("JMX_PORT", "KAFKA_JMX_PORT")
                        .anyMatch(name -> variables.getOrDefault(name, "").matches("\\d+"))
                && variables.getOrDefault("KAFKA_JMX_OPTS", "").isEmpty()
                && Stream.of("KAFKA_OPTS", "JAVA_OPTS")
                        .noneMatch(name -> variables.getOrDefault(name, "").contains("jmxremote.authenticate=true"));
    }

    private List<String> topicsWithoutStore(BrokerConfig config) {
        try {
            return TieredStoreCheck.topicsWithoutStore(config);
        } catch (RuntimeException e) {
            out.println("warning: cannot look for tiered topics in the metadata log: " + Reason.of(e));
            return List.of();
        }
    }

    private boolean backupStoreWorks(BrokerConfig config) {
        out.println("Trying the backup store.");
        Optional<String> problem = BackupStoreCheck.run(config, warning -> out.println("warning: " + warning));
        problem.ifPresent(sentence -> out.println("error: " + sentence));
        return problem.isEmpty();
    }

    private boolean storeWorks(BrokerConfig config) {
        out.println("Trying the tiered store.");
        Optional<String> problem = TieredStoreCheck.run(config);
        problem.ifPresent(sentence -> out.println("error: " + sentence));
        return problem.isEmpty();
    }
}
