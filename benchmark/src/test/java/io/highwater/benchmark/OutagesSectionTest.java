package io.highwater.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.benchmark.network.Outage;
import io.highwater.benchmark.network.OutageResults;
import io.highwater.benchmark.nodes.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutagesSectionTest {
    private static final Product HIGHWATER = Product.highwater("Highwater", Path.of(".."));
    private static final Product KAFKA = new Product("Kafka", List.of(), List.of("kafka.Kafka"));

    @TempDir
    Path directory;

    @Test
    void onlyHighwaterGetsNewClusters() throws IOException {
        OutagesSection section = section(
                results(""),
                "--length 0.4 outages/cut-3 outages/cut-6 outages/cut-15 outages/stop outages/cut-6-acks-all");

        assertThat(names(section.clusters(HIGHWATER)))
                .containsExactly(
                        List.of("cut-3", "cut-6", "cut-15", "stop"),
                        List.of("cut-15", "cut-3", "cut-6", "stop"),
                        List.of("cut-6-acks-all"),
                        List.of("cut-6-acks-all"));
        assertThat(section.clusters(KAFKA)).singleElement().matches(trials -> trials.size() == 10);
    }

    @Test
    void theWholeSectionSkipsKnownRunsAndASingleRowRepeatsThem() throws IOException {
        OutageResults results = results("Kafka\tcut-6-acks-all\t2\tkept 0/0/0/0 0/0/0/0\n");

        assertThat(section(results, "outages").clusters(KAFKA).get(0)).hasSize(5 * Outage.ALL.size() - 1);
        assertThat(section(results, "outages/cut-6-acks-all").clusters(KAFKA).get(0))
                .hasSize(5);
    }

    @Test
    void aCellHasTheRangeOfTheLatestResultsOfAllRuns() throws IOException {
        OutageResults results = results("""
                Kafka\tcut-6-acks-all\t1\tkept 9/9/9/9 9/9/9/9
                Kafka\tcut-6-acks-all\t2\tchanged 0/0/0/0 0/7/2/0
                Kafka\tcut-6-acks-all\t1\tkept 0/0/0/0 0/3/2/0
                """);

        assertThat(results.markdown(List.of("Kafka", "Highwater")))
                .endsWith("|---|\n| leader cut off, 6 s, only `acks=all` | 1 of 2 / – | 0 / – "
                        + "| 3–7 duplicated, 2 reordered / – |  |  |\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Kafka\tfire\t1\tkept 0/0/0/0 0/0/0/0",
                "Kafka\tstop\t1\tkept 0/0/0/0 0/0/0/0",
                "Kafka\tcut-6-acks-all\tfirst\tkept 0/0/0/0 0/0/0/0",
                "Kafka\tcut-6-acks-all\t1\tkept 0/0/0/0 0/0"
            })
    void aBadLineIsNamed(String line) {
        assertThatThrownBy(() -> results(line)).hasMessageMatching("line 1 of .* is no result: .+");
    }

    private OutageResults results(String text) throws IOException {
        return new OutageResults(Files.writeString(directory.resolve("results"), text));
    }

    private OutagesSection section(OutageResults results, String words) {
        BenchmarkOptions options = BenchmarkOptions.parse(Map.of(), words.split(" ", -1));
        return new OutagesSection(options.outages(), results, options.port(), directory, new ProgressLines());
    }

    private static List<List<String>> names(List<List<OutagesSection.Trial>> clusters) {
        return clusters.stream()
                .map(trials -> trials.stream().map(trial -> trial.row().name()).toList())
                .toList();
    }
}
