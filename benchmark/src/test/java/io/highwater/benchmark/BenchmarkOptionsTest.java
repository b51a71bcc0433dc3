package io.highwater.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.benchmark.report.Headlines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchmarkOptionsTest {
    @Test
    void withoutWordsAllSectionsRunAndEachComparisonHasItsPlaceInTheDocuments() throws IOException {
        BenchmarkOptions options = parse();
        List<String> names = options.sections().stream().map(Section::name).toList();

        assertThat(options.whyPrintOnly()).isNull();
        List<String> all = options.factors().all().stream().map(Section::name).toList();
        assertThat(names).isEqualTo(all);
        String pages = Files.readString(Path.of("../docs/concepts/performance.md"))
                + Files.readString(Path.of("../docs/reference/figures.md"));
        assertThat(options.sections())
                .allMatch(section ->
                        section.hasNoBaseline() != pages.contains("<!--benchmark:" + section.name() + "-->"));
        assertThat(Files.readString(Path.of("../bin/benchmark")).replace("\n#", ""))
                .contains("Sections: " + String.join(", ", all) + ".");
    }

    @Test
    void theChartStandsForItsSectionsAndTheTestKitIsNotUsual() {
        BenchmarkOptions both = parse("testkit", "chart", "start");

        assertThat(parse().withTestKit()).isFalse();
        assertThat(both.withTestKit()).isTrue();
        assertThat(both.sections()).extracting(Section::name).containsExactlyInAnyOrderElementsOf(Headlines.SECTIONS);
    }

    @Test
    void scenariosAreChosenByName() {
        assertThat(parse("one-node/transactions", "tls").sections())
                .flatExtracting(Section::scenarios)
                .extracting(Section.Scenario::name)
                .containsExactly("transactions", "produce", "consume");
    }

    @Test
    void theCostsAreUsualAndTheirRowsAreChosenByName() throws IOException {
        BenchmarkOptions two = parse("costs/compaction", "costs/commit");

        assertThat(List.of(parse(), parse("costs")))
                .allMatch(all -> all.costs().words().equals("costs"));
        assertThat(parse("tls").costs().rows()).isEmpty();
        assertThat(two.costs().words()).isEqualTo("costs/commit costs/compaction");
        assertThat(two.sections()).isEmpty();
        assertThat(Files.readString(Path.of("../docs/reference/figures.md"))).contains("<!--benchmark:costs-->");
    }

    @Test
    void oneProductCanBeChosen() {
        BenchmarkOptions kafka = parse("--product", "kafka", "outages");
        BenchmarkOptions highwater = parse("--product", "highwater", "outages");

        assertThat(List.of(parse().withBaseline(), parse().withHighwater())).containsExactly(true, true);
        assertThat(List.of(kafka.withBaseline(), kafka.withHighwater())).containsExactly(true, false);
        assertThat(List.of(highwater.withBaseline(), highwater.withHighwater())).containsExactly(false, true);
    }

    @Test
    void figuresOfTunedBrokersAreNotKeptForLaterRuns() {
        assertThatThrownBy(() -> BenchmarkOptions.parse(Map.of("JAVA_OPTS", "-Xint"), "--results", "file", "outages"))
                .hasMessageContaining("JAVA_OPTS is set");
    }

    @Test
    void onlyWholeSectionsBesideKafkaWithDefaultSettingsAreWritten() {
        assertThat(parse("tls").whyPrintOnly()).isNull();
        assertThat(parse("tls/produce").whyPrintOnly()).contains("single scenarios");
        assertThat(parse("--length", "0.5").whyPrintOnly()).contains("--length");
        assertThat(BenchmarkOptions.parse(Map.of("KAFKA_HEAP_OPTS", "-Xmx3g")).whyPrintOnly())
                .contains("KAFKA_HEAP_OPTS");
        assertThat(parse("--against", "..").whyPrintOnly()).contains("--against");
        assertThat(BenchmarkOptions.parse(Map.of("HIGHWATER_HEAP", "3g")).whyPrintOnly())
                .contains("HIGHWATER_HEAP");
    }

    @Test
    void settingsForTheProducersAreCheckedAndTheirFiguresOnlyPrinted() {
        assertThat(BenchmarkOptions.parse(Map.of("BENCHMARK_PRODUCER", "enable.idempotence=false acks=1"))
                        .whyPrintOnly())
                .contains("BENCHMARK_PRODUCER");
        assertThatThrownBy(() -> BenchmarkOptions.parse(Map.of("BENCHMARK_PRODUCER", "acks=1 idempotence=false")))
                .hasMessageContaining("not 'idempotence=false'");
    }

    @Test
    void aRunForTuningOnlyPrints() {
        assertThat(parse("--set", "a=1", "--set", "b=", "tls").settings()).containsExactly("a=1", "b=");
        assertThat(parse("--set", "a=1", "tls").whyPrintOnly()).contains("--set");
        assertThat(parse("--profile", "recordings", "tls").whyPrintOnly()).contains("--profile");
        assertThat(parse("--product", "highwater", "tls").whyPrintOnly()).contains("--product");
    }

    @Test
    void factorsShowInTheTableAndPathsDoNot() {
        BenchmarkOptions options = parse("--size", "2", "--data", "/mnt/disk", "large-cluster");
        Section large = options.sections().get(0);

        assertThat(options.command(large)).isEqualTo("bin/benchmark --data DIR --size 2.0 large-cluster");
        assertThat(large.scenarios().get(0).title()).isEqualTo("20,000 partitions");
    }

    @ParameterizedTest
    @CsvSource({
        "--length 0, --length takes a factor",
        "--size NaN, --size takes a factor",
        "--port 80, --port takes a number",
        "--port, requires an argument",
        "--size 1 --size 2, multiple arguments",
        "--fast, fast is not a recognized option",
        "tls/groups, no section or scenario",
        "outages/fire, no section or scenario",
        "--product other tls, --product takes kafka or highwater",
        "--results file tls, --results is only for the section outages",
        "--set a=1 outages, outages does not take --set",
        "--product kafka backup, backup runs only on Highwater",
        "--product kafka testkit, testkit does not take --product",
        "--set a tls, --set takes NAME=VALUE",
        "--against src, has no bin/highwater"
    })
    void wrongUsageIsExplained(String line, String message) {
        assertThatThrownBy(() -> parse(line.split(" ")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private static BenchmarkOptions parse(String... words) {
        return BenchmarkOptions.parse(Map.of(), words);
    }
}
