package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.StreamsJobLoad;
import io.highwater.benchmark.measure.Alternation;
import java.util.List;

/**
 * A Streams job with exactly-once, on three nodes that share a disk or have a cloud volume each.
 *
 * @param length the factor for times and rounds
 */
record ExactlyOnceSections(double length) {
    static final String DISK = "exactly-once";
    static final String VOLUME = "exactly-once-volume";

    private static final int ROUNDS = 5;

    List<Section> all() {
        return List.of(section(DISK), section(VOLUME));
    }

    private Section section(String name) {
        return new Section(name, 3, false, false, List.of(job(name, 12, 60), job(name, 100, 15)));
    }

    private Scenario job(String section, int partitions, int warmUpSeconds) {
        return new Scenario(
                "streams-" + partitions,
                partitions + " partitions",
                new Alternation(1, warmUpSeconds * length, (int) Math.ceil(ROUNDS * length), 0, 1),
                cluster -> new StreamsJobLoad(cluster, partitions, section.equals(VOLUME)));
    }
}
