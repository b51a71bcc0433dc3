package io.highwater.cli;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.SecurityWarnings;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.doctor.BackupStoreCheck;
import io.highwater.cli.doctor.RunningNode;
import io.highwater.cli.doctor.TieredStoreCheck;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.scheduling.Clock;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks whether a node would start and its stores work, and lists unsafe settings. Leaves nothing changed. */
final class NodeDoctor {
    private final PrintStream out;

    NodeDoctor(PrintStream out) {
        this.out = out;
    }

    /**
     * Returns the exit code.
     *
     * @param file of the settings, if there is one
     * @param formats whether the start would format empty log directories, with these voters
     */
    int run(BrokerConfig config, @Nullable Path file, boolean formats, @Nullable InitialVoters voters)
            throws InterruptedException {
        StartChecks.Report report = StartChecks.report(config, formats, voters);
        List<String> findings = report.problems();
        config.warnings().forEach(warning -> out.println("warning: " + warning));
        SecurityWarnings.of(config, Clock.SYSTEM.now()).forEach(warning -> out.println("warning: " + warning));
        RootWarning.of(file, config.logDirs()).ifPresent(out::println);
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
