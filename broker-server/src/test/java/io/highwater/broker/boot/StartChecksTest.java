package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What does not stop a start is reported apart from what does. */
class StartChecksTest {
    @TempDir
    Path directory;

    @Test
    void withoutATemporaryDirectoryTheCheckSaysWhatItLeftOut() throws IOException {
        Path none = Files.createFile(directory.resolve("file")).resolve("tmp");

        StartChecks.Report report = StartChecks.report(config("num.partitions", "2"), false, null, List.of(none));

        assertThat(report.problems()).isEmpty();
        assertThat(report.unchecked()).contains("plugins were not checked", none + " cannot be written");
    }

    @Test
    void theNextTemporaryDirectoryIsUsedAndLeftEmpty() throws IOException {
        Path none = Files.createFile(directory.resolve("file")).resolve("tmp");
        Path next = Files.createDirectory(directory.resolve("next"));

        StartChecks.Report report =
                StartChecks.report(config("authorizer.class.name", "no.Such"), false, null, List.of(none, next));

        assertThat(report.problems()).singleElement().asString().contains("no.Such");
        assertThat(report.unchecked()).isNull();
        assertThat(next).isEmptyDirectory();
    }

    @Test
    void aReporterThatCannotLoadIsReportedAndTheNodeStarts() throws Exception {
        BrokerConfig config = config("metric.reporters", "no.Such,java.lang.String");

        StartChecks.Report report = StartChecks.report(config, false, null);

        assertThat(report.problems()).isEmpty();
        List<String> ofReporters = report.notLoaded().stream()
                .filter(text -> !text.contains("ignores letter case"))
                .toList();
        assertThat(ofReporters)
                .satisfiesExactly(
                        first -> assertThat(first).contains("metric.reporters", "the class no.Such is missing"),
                        second -> assertThat(second).contains("does not implement"));
        try (LogLines log = new LogLines("io.highwater.broker.metrics.mbeans")) {
            Broker broker = Broker.start(config, "a test", new StopRequest());
            try {
                assertThat(log.lines()).anyMatch(line -> line.endsWith(ofReporters.get(0)));
                assertThat(metrics(broker)).contains("highwater_durability_lint_warnings{rule=\"not-loaded\"} 2");
            } finally {
                broker.kill();
            }
        }
    }

    private static String metrics(Broker broker) throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + broker.ports().get(ReservedPorts.HTTP) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private BrokerConfig config(String name, String value) throws IOException {
        return BrokerConfig.load(
                null,
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "highwater.http.port",
                        "0",
                        "log.dirs",
                        directory.resolve("data").toString(),
                        name,
                        value));
    }
}
