package io.highwater.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.metrics.GroupSample.Offset;
import io.highwater.coordination.runtime.CoordinatorMetric;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupMetricsTest {
    private static final Offset CAUGHT_UP = new Offset("orders", 0, 9, 0, 0);
    private static final Offset DATED = new Offset("orders", 1, 4, 5, 60_000);
    private static final Offset UNDATED = new Offset("orders", 2, 4, 5, -1);

    @Test
    void theLargestLagIsZeroOnlyIfNoPartitionIsKnownToLag() {
        String text = scrape(
                new GroupSample("done", 1, List.of(CAUGHT_UP), true),
                new GroupSample("late", 1, List.of(CAUGHT_UP, DATED, UNDATED), true),
                new GroupSample("unread", 1, List.of(CAUGHT_UP, UNDATED), true));

        assertThat(text.lines().filter(line -> line.startsWith("highwater_consumergroup_max_lag_seconds")))
                .containsExactly(
                        "highwater_consumergroup_max_lag_seconds{consumergroup=\"done\"} 0",
                        "highwater_consumergroup_max_lag_seconds{consumergroup=\"late\"} 60");
    }

    @Test
    void aSumThatLacksAPartHasNoSeries() {
        Offset unknown = new Offset("orders", 3, 4, -1, -1);
        String text = scrape(
                new GroupSample("partial", 1, List.of(DATED, unknown, new Offset("other", 0, 1, 2, 3)), true),
                new GroupSample("unread", 1, List.of(DATED), false));

        assertThat(text.lines().filter(line -> line.matches("[a-z_]*(lag_sum|total_lag|max_lag|unknown_lags).*")))
                .containsExactly(
                        "highwater_consumergroup_unknown_lags 2",
                        "kafka_consumergroup_lag_sum{consumergroup=\"partial\",topic=\"other\"} 2");
    }

    private static String scrape(GroupSample... groups) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        var out = new PrometheusText(TestMetrics.USUAL, List.of(), (bytes, length) -> text.write(bytes, 0, length));
        new GroupMetrics(new Groups(Optional.of(List.of(groups)))).writeTo(out);
        out.end();
        return text.toString(StandardCharsets.UTF_8);
    }

    private record Groups(Optional<List<GroupSample>> groups) implements GroupMetrics.View {
        @Override
        public Collection<CoordinatorMetric> counts() {
            return List.of();
        }

        @Override
        public Collection<CoordinatorMetric> measurements() {
            return List.of();
        }
    }
}
