package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.BeyondMemoryLoad;
import io.highwater.benchmark.load.BulkWriteLoad;
import io.highwater.benchmark.load.SlowCatchUpLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;

/**
 * The sections in which the disk, and not the CPU, should be the limit.
 *
 * @param length the factor for the rounds, and below 1 also for the times
 * @param size the factor for the data
 */
record BusyDiskSections(double length, double size) {
    static final String BEYOND_MEMORY = "beyond-memory";
    static final String BUSY_DISK = "busy-disk";

    /** Its baseline is Highwater without write-back, because Kafka makes no syncs. */
    static final String SLOW_SYNCS = "slow-syncs";

    /** Of each node in {@link #BEYOND_MEMORY}. Kafka's JVM takes more than half of it. */
    static final int MEMORY_MIB = 512;

    private static final String VOLUME = "volume";
    private static final String CATCH_UP = "catch-up";
    private static final int SYNC_MS = 40;

    List<Section> all() {
        String partitions = LargeSection.title(BulkWriteLoad.PARTITIONS);
        double history = 10 * MEMORY_MIB * size;
        double shorter = Math.min(1, length);
        return List.of(
                section(
                        BEYOND_MEMORY,
                        2,
                        new Scenario(
                                "disk",
                                gibibytes(history) + " on the disk",
                                rounds(0, 1),
                                cluster -> new BeyondMemoryLoad(cluster, false, history, 15 * shorter)),
                        new Scenario(
                                VOLUME,
                                gibibytes(history) + " on a cloud volume",
                                rounds(0, 1),
                                cluster -> new BeyondMemoryLoad(cluster, true, history, 15 * shorter))),
                section(
                        BUSY_DISK,
                        1,
                        new Scenario(
                                "writes",
                                gibibytes(3072 * size) + " to " + partitions + ", until on the disk",
                                rounds(0, 2),
                                cluster -> BulkWriteLoad.untilOnDisk(cluster, 3072 * size)),
                        new Scenario(
                                CATCH_UP,
                                SlowCatchUpLoad.CONSUMERS + " consumers, a disk with "
                                        + SlowCatchUpLoad.DISK_MIB_PER_SECOND + " MiB/s",
                                rounds(0, 2),
                                cluster -> new SlowCatchUpLoad(cluster, 8 * shorter))),
                section(
                        SLOW_SYNCS,
                        1,
                        new Scenario(
                                "writes",
                                partitions + ", syncs of " + SYNC_MS + " ms",
                                rounds((int) shorter, 2),
                                cluster -> BulkWriteLoad.withSlowSyncs(cluster, 2800 * size, SYNC_MS))));
    }

    static boolean needsVolumes(Scenario scenario) {
        return List.of(VOLUME, CATCH_UP).contains(scenario.name());
    }

    static Product withoutWriteBack(Product highwater) {
        return highwater.with("Without write-back", "highwater.disk.writeback.enable=false");
    }

    private Alternation rounds(int warmUps, int rounds) {
        return new Alternation(warmUps, 0, (int) Math.ceil(rounds * length), 0);
    }

    private static String gibibytes(double mebibytes) {
        return FigureRow.number(mebibytes / 1024).replaceFirst("\\.0+$", "") + " GiB";
    }

    private static Section section(String name, int nodes, Scenario... scenarios) {
        return new Section(name, nodes, false, true, List.of(scenarios));
    }
}
