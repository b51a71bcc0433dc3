package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.harness.Disk;
import io.highwater.harness.HangingReads;
import io.highwater.itests.rig.Background;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each {@link ColdReader} reads from a disk whose reads hang, while the node's JVM collects garbage several times a
 * second. The node must keep its session, and serve its other log directory.
 *
 * <ul>
 *   <li>{@code -Dhighwater.hang.seconds=30} lets the reads hang longer after the last reader has begun.
 *   <li>{@code -Dhighwater.hang.apart=true} gives each reader a hang of its own, which shows the one that is at fault.
 *   <li>{@code -Dhighwater.hang.release=CLASSPATH} tests another release.
 * </ul>
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class HangingReadsIT {
    private static final Duration HANG =
            Duration.ofSeconds(Integer.getInteger("highwater.hang.seconds", TwoDiskCluster.SESSION_SECONDS + 2));

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(250);

    @TempDir
    private Path directory;

    @Test
    void aNodeKeepsItsSessionAndServesItsOtherDirectoryWhileColdReadsHang() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can let the reads of a disk hang");
        List<ColdReader> all = List.of(ColdReader.values());
        List<List<ColdReader>> hangs = Boolean.getBoolean("highwater.hang.apart")
                ? all.stream().map(List::of).toList()
                : List.of(
                        all.stream().filter(ColdReader::isRepair).toList(),
                        all.stream().filter(reader -> !reader.isRepair()).toList());
        List<String> failures = new ArrayList<>();
        try (Disk disk = asRoot(() -> Disk.ext4(directory.resolve("disk"), 1, ""));
                HangingReads reads = asRoot(() -> new HangingReads(disk));
                TwoDiskCluster cluster = new TwoDiskCluster(directory, disk.path())) {
            for (List<ColdReader> readers : hangs) {
                try {
                    hang(cluster, reads, readers);
                    System.out.println(readers + " passed");
                } catch (AssertionError | ConditionTimeoutException e) {
                    failures.add(readers + ": " + e.getMessage());
                    System.out.println(readers + " failed: " + e.getMessage());
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    private static void hang(TwoDiskCluster cluster, HangingReads reads, List<ColdReader> readers) throws Exception {
        cluster.awaitLeaders();
        for (ColdReader reader : readers) {
            reader.prepare(cluster);
        }
        cluster.evict(readers);
        int leaderEpoch = cluster.leaderEpochOfBystander();
        List<Background<?>> running = new ArrayList<>();
        reads.begin(cluster.pid());
        try {
            Set<String> hanging = new HashSet<>();
            for (ColdReader reader : readers) {
                running.add(new Background<>(() -> {
                    reader.read(cluster);
                    return reader;
                }));
                awaitAnotherHangingThread(cluster, reader, hanging);
            }
            long collections = cluster.collections();
            long endNanos = System.nanoTime() + HANG.toNanos();
            do {
                assertServed(cluster, leaderEpoch);
            } while (System.nanoTime() < endNanos);
            assertThat(cluster.collections()).as("collections").isGreaterThan(collections);
            assertThat(HangingReads.waitingThreads(cluster.pid())).containsAll(hanging);
        } finally {
            reads.end();
        }
        for (Background<?> reader : running) {
            reader.result();
        }
    }

    /** Otherwise a reader that finds its records in memory, or never begins, would pass. */
    private static void awaitAnotherHangingThread(TwoDiskCluster cluster, ColdReader reader, Set<String> hanging) {
        Set<String> seen = new HashSet<>();
        await(reader + " waits for the disk")
                .pollInterval(BETWEEN_LOOKS)
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    Set<String> waiting = HangingReads.waitingThreads(cluster.pid());
                    seen.retainAll(waiting);
                    boolean hasNew = hanging.addAll(seen);
                    seen.addAll(waiting);
                    return hasNew;
                });
    }

    private static void assertServed(TwoDiskCluster cluster, int leaderEpoch)
            throws ExecutionException, InterruptedException {
        Background<?> work = new Background<>(() -> {
            cluster.useOtherDirectory();
            return cluster;
        });
        await("the other directory is served")
                .pollInterval(BETWEEN_LOOKS)
                .atMost(Duration.ofSeconds(20))
                .until(() -> {
                    assertThat(cluster.leaderEpochOfBystander())
                            .withFailMessage("the node has lost its session")
                            .isEqualTo(leaderEpoch);
                    return work.isDone();
                });
        work.result();
    }

    private interface SetUp<T> {
        T make() throws IOException;
    }

    private static <T> T asRoot(SetUp<T> setUp) throws IOException {
        try {
            return setUp.make();
        } catch (IllegalStateException e) { // root in a container may lack the right
            return abort("only root with loop devices and control groups can let reads hang: " + e.getMessage());
        }
    }
}
