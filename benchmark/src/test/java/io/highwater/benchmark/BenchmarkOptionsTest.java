package io.highwater.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.benchmark.network.NetworkFault;
import io.highwater.benchmark.nodes.Layout;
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
    void withoutWordsAllSectionsRunAndHaveTheirPlaceInTheDocuments() throws IOException {
        BenchmarkOptions options = parse();
        List<String> names = options.sections().stream().map(Section::name).toList();

        assertThat(options.whyPrintOnly()).isNull();
        List<String> all = options.factors().all().stream().map(Section::name).toList();
        assertThat(all).filteredOn(name -> !names.contains(name)).containsExactly("overload");
        assertThat(Files.readString(Path.of("../bin/benchmark")).replace("\n#", ""))
                .contains("Sections: " + String.join(", ", all) + ".");
    }

    @Test
    void theChartStandsForItsSectionsAndTheDistanceIsNotUsual() {
        BenchmarkOptions both = parse("distance", "chart", "start");

        assertThat(parse().wholeSections()).isEmpty();
        assertThat(both.wholeSections()).containsExactly("distance");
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
    void theNetworkRunsOnlyIfItIsNamedAndCanBeSplit() throws IOException {
        BenchmarkOptions whole = parse("network");
        NetworkOptions part = parse("--layout", "separate", "--product", "kafka", "network/link", "network/kill")
                .network();

        assertThat(parse().network().isChosen()).isFalse();
        assertThat(whole.sections()).isEmpty();
        assertThat(whole.whyPrintOnly()).isNull();
        assertThat(whole.network())
                .isEqualTo(
                        new NetworkOptions(NetworkFault.ALL, true, List.of(Layout.values()), true, true, false, null));
        assertThat(part.faults()).extracting(NetworkFault::name).containsExactly("kill", "link");
        assertThat(part)
                .isEqualTo(
                        new NetworkOptions(part.faults(), false, List.of(Layout.SEPARATE), true, false, false, null));
    }

    @Test
    void figuresOfTunedBrokersAreNotKeptForLaterRuns() {
        assertThatThrownBy(() -> BenchmarkOptions.parse(Map.of("JAVA_OPTS", "-Xint"), "--results", "file", "network"))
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
        BenchmarkOptions options = parse("--size", "2", "--data", "/mnt/disk", "growth");
        Section growth = options.sections().get(0);

        assertThat(options.command(growth)).isEqualTo("bin/benchmark --data DIR --size 2.0 growth");
        assertThat(growth.scenarios().get(0).title()).isEqualTo("100,000 groups");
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
        "network/fire, no section or scenario",
        "--layout mixed network, --layout takes combined or separate",
        "--product other network, --product takes kafka or highwater or mixed",
        "--results file tls, --results is only for the section network",
        "--results file network outages/stop, one at a time",
        "--layout separate outages, --layout is only for the section network",
        "--set a=1 outages, outages does not take --set",
        "--product mixed tls, --product mixed is only for the section network",
        "--product kafka verify, verify runs only on Highwater",
        "--product kafka distance, distance does not take --product",
        "--set a=1 network/kill, network/kill does not take --set",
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
