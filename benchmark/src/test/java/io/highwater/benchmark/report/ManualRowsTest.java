package io.highwater.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManualRowsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "p99, ms | 1.01 (0.90–1.10) | true",
                "p99, ms | 1.00 | false",
                "p99, ms | 0.26 (0.20–1.10) | false",
                "p99, ms | 0.25 | true",
                "CPU, s/GB | 1.20 | true",
                "CPU, s/GB | 0.90 | false",
                "MB/s | 0.98 | true",
                "MB/s | 3.90 | false",
                "commits/s | 1,200 | true",
                "records/s with p99 under 100 ms | about 1.3 | false",
                "records/s with p99 under 100 ms | about 6.0 | true",
                "plain writes, MiB/s | '' | false"
            })
    void theManualKeepsEachLossAndTheLargeGains(String figure, String ratio, boolean isKept) {
        assertThat(kept("tls", new FigureRow("produce", figure, "1.00", "1.00", ratio)))
                .hasSize(isKept ? 1 : 0);
    }

    @Test
    void aCountThatIsZeroOnlyForKafkaIsALoss() {
        FigureRow loss = new FigureRow("one", "errors", "0", "3.00", "");

        assertThat(kept("tls", loss, new FigureRow("other", "errors", "0", "0", "")))
                .containsExactly(loss);
    }

    @Test
    void aRowOfTheChartIsKeptWhateverItsRatioIs() {
        FigureRow time = new FigureRow("first record", "time, s", "2.00", "1.80", "0.90");
        FigureRow memory = new FigureRow("first record", "memory, MiB", "200", "180", "0.90");

        assertThat(kept("start", time, memory)).containsExactly(time);
        assertThat(kept("tls", time, memory)).isEmpty();
    }

    @Test
    void anOperationKeepsOnlyItsWorstFigureAndInput() {
        String commit = "`commit`: one commit of 600 / 6,000 offsets";
        String fetch = "`fetch`: fetch 1 / 10 MB";

        assertThat(kept(
                        "costs",
                        new FigureRow(commit, "CPU, ms", "10.0 / 10.0†", "1.00 / 16.0 ▲", "0.10 / 1.60"),
                        new FigureRow(commit, "time, ms", "10.0 / 10.0", "12.0 / 11.0", "1.20 / 1.10"),
                        new FigureRow(fetch, "CPU, ms", "10.0 / 10.0", "1.00 / 1.00", "0.10 / 0.10"),
                        new FigureRow(fetch, "time, ms", "10.0 / 10.0", "9.00 / 1.00", "0.90 / 0.10")))
                .containsExactly(
                        new FigureRow("`commit`: one commit of 6,000 offsets", "CPU, ms", "10.0†", "16.0", "1.60"));
    }

    private static List<FigureRow> kept(String section, FigureRow... rows) {
        return ManualRows.of(section, new FigureTable("Kafka", List.of(rows), "bin/benchmark", "2 cores", 0))
                .rows();
    }
}
