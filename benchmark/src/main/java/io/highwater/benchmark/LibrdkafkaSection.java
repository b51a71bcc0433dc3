package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.HighestRateLoad;
import io.highwater.benchmark.load.KeyedRateLoad;
import io.highwater.benchmark.load.LibrdkafkaClient.Until;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;

/**
 * The usual producer of Python, .NET, Rust and C: a request for each partition, without idempotence, to three replicas.
 *
 * @param length the factor for times
 * @param size the factor for the fixed rates
 */
record LibrdkafkaSection(double length, double size) {
    static final String NAME = "librdkafka";

    /** The first scenario warms the brokers up for the others. */
    Section section() {
        return new Section(
                NAME,
                3,
                false,
                false,
                List.of(
                        fixed("keyed-12", 12, 5_000, Until.ACKNOWLEDGED, 120),
                        fixed("keyed-100", 100, 5_000, Until.ACKNOWLEDGED, 10),
                        fixed("keyed-1", 1, 5_000, Until.ACKNOWLEDGED, 4),
                        highest(12),
                        highest(100),
                        highest(1),
                        fixed("group", 12, 500, Until.READ_BY_GROUP, 20)));
    }

    private Scenario fixed(String name, int partitions, int perSecond, Until until, int warmUpSeconds) {
        int rate = (int) Math.ceil(perSecond * size);
        return new Scenario(
                name,
                title(partitions, rate, until),
                new Alternation(1, warmUpSeconds * length, (int) Math.ceil(5 * length), 0, length < 1 ? 1 : 3),
                cluster -> new KeyedRateLoad(cluster, partitions, rate, until));
    }

    private Scenario highest(int partitions) {
        return new Scenario(
                "highest-" + partitions,
                title(partitions) + ", highest rate",
                // An odd number of turns, so that their median is a confirmed rate.
                new Alternation(0, 0, (int) Math.ceil(length) | 1, 0),
                cluster -> new HighestRateLoad(cluster, partitions, length));
    }

    static String title(int partitions, int rate, Until until) {
        return title(partitions) + ", " + FigureRow.number(rate) + " records/s"
                + (until == Until.READ_BY_GROUP ? ", read by a group" : "");
    }

    private static String title(int partitions) {
        return partitions + (partitions == 1 ? " partition" : " partitions");
    }
}
