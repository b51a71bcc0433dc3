package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.BackupLatencyLoad;
import io.highwater.benchmark.load.BackupSpeedLoad;
import io.highwater.benchmark.load.TopicRestoreLoad;
import io.highwater.benchmark.measure.Alternation;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.List;
import java.util.Locale;

/**
 * Backups of one node to a directory on its own disk. Each scenario has a new node.
 *
 * @param length the factor for repetitions
 * @param size the factor for bytes and partitions
 */
record BackupSection(double length, double size) {
    static final String NAME = "backup";

    private static final int FEW_PARTITIONS = 10;

    Section section() {
        int many = new LargeSection(size).scaled(5000);
        Scenario latency = new Scenario(
                "latency",
                "default rate, 1,000 records/s",
                new Alternation(1, 0, rounds(2), 0),
                cluster -> new BackupLatencyLoad(cluster, bytes(0.5)));
        Scenario topic = new Scenario(
                "topic",
                title(2) + " into a running node",
                new Alternation(0, 0, 1, 0),
                cluster -> new TopicRestoreLoad(cluster, bytes(2), FEW_PARTITIONS));
        return new Section(
                NAME,
                1,
                false,
                true,
                List.of(
                        speed("1-gib", 1, FEW_PARTITIONS, 4),
                        speed("10-gib", 10, FEW_PARTITIONS, 1),
                        speed("partitions", 1, many, 2),
                        topic,
                        latency));
    }

    private Scenario speed(String name, int gib, int partitions, int rounds) {
        return new Scenario(
                name,
                title(gib) + (partitions == FEW_PARTITIONS ? "" : ", " + LargeSection.title(partitions)),
                new Alternation(0, 0, 1, 0),
                cluster -> new BackupSpeedLoad(cluster, bytes(gib), partitions, rounds(rounds)));
    }

    private String title(int gib) {
        return new DecimalFormat("0.##", DecimalFormatSymbols.getInstance(Locale.ROOT)).format(gib * size) + " GiB";
    }

    private long bytes(double gib) {
        return (long) (gib * size * (1L << 30));
    }

    private int rounds(int rounds) {
        return (int) Math.ceil(rounds * length);
    }
}
