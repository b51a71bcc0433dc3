package io.highwater.broker.cli;

import io.highwater.broker.boot.SecurityWarnings;
import io.highwater.broker.boot.StartChecks;
import io.highwater.broker.config.BrokerConfig;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;

/** {@code highwater doctor}: checks whether the broker would start, and lists unsafe settings. Changes nothing. */
final class DoctorCommand implements Command {
    private final PrintStream out;

    DoctorCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public int run(Arguments arguments) {
        BrokerConfig config = arguments.config();
        List<String> findings = StartChecks.run(config, arguments.format());
        config.warnings().forEach(warning -> out.println("warning: " + warning));
        SecurityWarnings.of(config, Instant.now()).forEach(warning -> out.println("warning: " + warning));
        findings.forEach(finding -> out.println("error: " + finding));
        out.println(findings.isEmpty() ? "It would start." : "It would not start.");
        return findings.isEmpty() ? 0 : 1;
    }
}
