package io.highwater.benchmark;

import io.highwater.benchmark.load.LargeClusterLoad;
import io.highwater.benchmark.load.ManyPartitions;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;

/**
 * The section with many partitions. It takes minutes, and so has one round.
 *
 * @param size the factor for the partitions
 */
record LargeSection(double size) {

    Section section() {
        int partitions = scaled(10_000);
        return new Section(
                "large-cluster",
                3,
                false,
                true,
                List.of(new Section.Scenario(
                        "partitions",
                        title(partitions),
                        new Alternation(0, 0, 1, 0),
                        cluster -> new LargeClusterLoad(cluster, partitions))));
    }

    int scaled(int partitions) {
        return (int) Math.max(1, Math.round(partitions * size / ManyPartitions.STEP)) * ManyPartitions.STEP;
    }

    static String title(int partitions) {
        return FigureRow.number(partitions) + " partitions";
    }
}
