package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.commands.MirrorLoad;
import io.highwater.benchmark.commands.MirrorLoad.Batches;
import io.highwater.benchmark.load.FollowLoad;
import io.highwater.benchmark.measure.Alternation;
import java.util.List;
import java.util.Locale;

/**
 * {@code highwater copy} beside MirrorMaker 2, between two topics of one node of Highwater.
 *
 * @param length the factor for times and repetitions
 * @param size the factor for records
 */
record MirrorSection(double length, double size) {
    static final String NAME = "mirror";

    Section section() {
        return new Section(
                NAME,
                1,
                false,
                true,
                List.of(
                        mirror("large", Batches.LARGE, 8_000_000, 12),
                        mirror("large-wide", Batches.LARGE, 8_000_000, 1000),
                        mirror("tiny", Batches.TINY, 3_000_000, 12),
                        mirror("tiny-wide", Batches.TINY, 3_000_000, 1000),
                        new Scenario(
                                "follow",
                                "`copy --follow`, 1,000 records/s in 12 partitions",
                                new Alternation(1, 30 * length, 1, 30 * length),
                                cluster -> new FollowLoad(cluster, 1000, 12))));
    }

    private Scenario mirror(String name, Batches batches, int records, int partitions) {
        int scaled = (int) Math.ceil(records * size);
        return new Scenario(
                name,
                String.format(Locale.ROOT, "%,d records in %,d partitions, %s", scaled, partitions, batches.title()),
                new Alternation(1, 0, (int) Math.ceil(2 * length), 0),
                cluster -> new MirrorLoad(cluster, batches, scaled, partitions));
    }
}
