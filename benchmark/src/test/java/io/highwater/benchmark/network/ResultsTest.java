package io.highwater.benchmark.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.benchmark.nodes.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultsTest {
    private static final List<String> PRODUCTS = List.of("Kafka", "Highwater");

    @Test
    void runsAreJoinedAndTheLastResultCounts(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("results");
        new Results(file).add("Kafka", Layout.COMBINED, NetworkFault.named("link"), figures(38_240, 0));
        new Results(file).add("Highwater", Layout.COMBINED, NetworkFault.named("link"), figures(39_000, 0));
        new Results(file).add("Highwater", Layout.COMBINED, NetworkFault.named("link"), figures(4060, 0));
        new Results(file).add("Kafka", Layout.SEPARATE, NetworkFault.named("kill"), figures(9000, 7));

        Results joined = new Results(file);

        assertThat(joined.missing(PRODUCTS)).isEqualTo(4 * NetworkFault.ALL.size() - 3);
        assertThat(joined.markdown(PRODUCTS, "command", "machine"))
                .containsSubsequence(
                        "Kafka / Highwater",
                        "| With combined controllers |",
                        "| no link between two brokers | 38.2 / 4.1 | 2.0 / 2.0 | 0.3 / 0.3 | 4 / 4 | 5 / 5 | 6 / 6 |",
                        "| With separate controllers |",
                        "| a broker is killed (Kafka: 7 writes failed) | 9.0 / – |",
                        "`command`: machine; other load 0.25 cores.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"# Notes", "Kafka\tcombined\tkill\t1 2 3", "Kafka\tcombined\tkill\t1 2 3 4 5 6 x 0.1"})
    void anotherFileIsRefusedAndLeftAlone(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("results"), text);

        assertThatThrownBy(() -> new Results(file)).hasMessageContaining("line 1 of " + file + " is no result");
        assertThat(file).hasContent(text);
    }

    private static Figures figures(long quickWaitMs, long failed) {
        return new Figures(quickWaitMs, 2000, 300, 4, 5, 6, failed, 0.25);
    }
}
