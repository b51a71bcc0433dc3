package io.highwater.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PerformancePageTest {
    private Path home;
    private PerformancePage page;

    @BeforeEach
    void copyTheDocuments(@TempDir Path directory) throws IOException {
        home = directory;
        page = new PerformancePage(home);
        for (String file : List.of(
                "README.md", PerformancePage.CHART, PerformancePage.PAGES.get(0), PerformancePage.PAGES.get(1))) {
            Files.createDirectories(home.resolve(file).getParent());
            Files.copy(Path.of("..", file), home.resolve(file));
        }
    }

    @Test
    void theReadmeShowsTheFiguresOfTheManual() throws IOException {
        assertThat(home.resolve(PerformancePage.CHART))
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(page.chart().svg());
        assertThat(Files.readString(home.resolve("README.md")))
                .containsIgnoringNewLines(page.chart().description());
    }

    @Test
    void eachTableOfTheManualNamesItsVersion() throws IOException {
        assertThat(manual().lines().filter(line -> line.contains("; other load ")))
                .isNotEmpty()
                .allMatch(line -> line.matches(".*`: Highwater \\d.*"));
    }

    @Test
    void aSectionReplacesItsOwnTableAndItsBars() throws Exception {
        page.write("start", table("first record", "time, s", 9_876, 8));
        page.write("failover", table("leader killed", "wait, s", 10, 0.5));

        page.write("start", table("first record", "time, s", 1_550, 310));

        assertThat(manual())
                .contains("| time, s | 1,550† | 310 | 0.20 (0.20–0.20) |", "| 10.0† | 0.500 |")
                .doesNotContain("9,876", "| other |");
        assertThat(Files.readString(home.resolve("README.md")))
                .contains("Kafka: 1,600 s†; Highwater: 310 s.", "Highwater: 0.5 s.");
        Path chart = home.resolve(PerformancePage.CHART);
        assertThat(Files.readString(chart)).containsPattern("'highwater' .* width='30'.*\n.*310 s");
        assertThat(DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(chart.toFile())
                        .getDocumentElement()
                        .getTextContent())
                .contains("Kafka 4.4.0", "† JIT", "R&D <1>");
    }

    @Test
    void aRunWithoutALossOrALargeGainLeavesOnlyItsCommandAndMachine() throws IOException {
        page.write("tls", table("produce", "MB/s", 8, 9));

        assertThat(manual())
                .containsIgnoringNewLines("<!--benchmark:tls-->No figure of this run is a loss or a large gain."
                        + "`bin/benchmark`: R&D <1>, 2 cores; other load 0.25 cores.<!--/benchmark:tls-->");
    }

    @Test
    void aFigureThatIsZeroForKafkaHasNoRatio() {
        FigureTable table = table("reconnect", "errors", 0, 3);

        assertThat(table.markdown()).contains("| errors | 0 | 3.00 |  |");
    }

    @Test
    void aSectionWithoutATableChangesNothing() throws IOException {
        String before = manual();

        assertThat(page.write("scrub", table("produce", "MB/s", 9, 8))).isFalse();
        assertThat(manual()).isEqualTo(before);
    }

    private static FigureTable table(String scenario, String figure, double kafka, double highwater) {
        Turn compiling =
                Turn.warm(new Stopwatch.Cost(1, 1, 0.5, 1)).value("other", 1).value(figure, kafka);
        Turn warm = new Turn().value("other", 1).value(figure, highwater);
        var rounds = new Alternation.Rounds(Collections.nCopies(5, compiling), Collections.nCopies(5, warm));
        return new FigureTable(
                "Kafka 4.4.0", FigureRow.of(scenario, rounds), "bin/benchmark", "R&D <1>, 2 cores", 0.25);
    }

    private String manual() throws IOException {
        return Files.readString(home.resolve(PerformancePage.PAGES.get(0)))
                + Files.readString(home.resolve(PerformancePage.PAGES.get(1)));
    }
}
