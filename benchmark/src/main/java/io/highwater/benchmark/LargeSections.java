package io.highwater.benchmark;

import io.highwater.benchmark.load.CapacityLoad;
import io.highwater.benchmark.load.GrowthLoad;
import io.highwater.benchmark.load.LargeClusterLoad;
import io.highwater.benchmark.load.LargeStartLoad;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;

/**
 * The sections with many partitions. Each takes minutes, and so has one round.
 *
 * @param size the factor for the partitions
 */
record LargeSections(double size) {
    /** Runs without Kafka, which keeps a file open for each segment. */
    static final String CAPACITY = "capacity";

    List<Section> all() {
        int large = scaled(10_000);
        int huge = scaled(50_000);
        String segments = ", " + FigureRow.number(huge * CapacityLoad.SEGMENTS_PER_PARTITION) + " segments";
        return List.of(
                section(CAPACITY, 1, title(huge) + segments, cluster -> new CapacityLoad(cluster, huge)),
                section("large-start", 1, title(large), cluster -> new LargeStartLoad(cluster, large)),
                section("large-cluster", 3, title(large), cluster -> new LargeClusterLoad(cluster, large)));
    }

    int scaled(int partitions) {
        return (int) Math.max(1, Math.round(partitions * size / GrowthLoad.STEP)) * GrowthLoad.STEP;
    }

    static String title(int partitions) {
        return FigureRow.number(partitions) + " partitions";
    }

    private static Section section(String name, int nodes, String title, Section.OnCluster<MeasuredLoad> load) {
        return new Section(
                name,
                nodes,
                false,
                true,
                List.of(new Section.Scenario("partitions", title, new Alternation(0, 0, 1, 0), load)));
    }
}
