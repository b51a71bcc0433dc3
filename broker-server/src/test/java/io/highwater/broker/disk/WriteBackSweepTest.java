package io.highwater.broker.disk;

import static io.highwater.broker.disk.SimulatedDisk.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers that can do 1,000 MiB/s, on simulated disks. */
class WriteBackSweepTest {
    private static final int WRITERS = 8;
    private static final int MS_PER_WRITE = 2;
    private static final int BATCH_BYTES = MIB / 4;

    private final Random random = new Random(1);
    private final long[] nextWriteMs = new long[WRITERS];

    static Stream<Arguments> disks() {
        return Stream.of(1, 12, 400, 2_000)
                .flatMap(logs -> Stream.of(10, 125, 800)
                        .flatMap(speed -> Stream.of(0, 5, 40).map(trip -> Arguments.of(logs, speed, trip))));
    }

    @ParameterizedTest(name = "{0} logs, {1} MiB/s, round trips of {2} ms")
    @MethodSource("disks")
    void writersAreHeldEvenlyToTheSpeedOfTheDisk(int logs, int mibPerSecond, int roundTripMs) {
        SimulatedDisk disk = new SimulatedDisk(logs, mibPerSecond, roundTripMs);
        write(disk, logs, 3 * (logs + 200) / mibPerSecond + 2);

        Seen seen = write(disk, logs, 20);
        // With one sync at a time, the disk rests during its round trip. Several logs accept a quarter of that.
        assertThat(seen.meanMibPerSecond()).isGreaterThan((logs == 1 ? 0.6 : 0.7) * mibPerSecond);
        assertThat(Arrays.stream(seen.mibBySecond).boxed())
                .allMatch(mib -> mib >= mibPerSecond / 2.0 && mib <= 2.0 * mibPerSecond);
        assertThat(seen.dirtyBytes).isLessThan((logs + 320L) * MIB);
        assertThat(seen.running).isLessThan(SyncQueue.MAX_THREADS);
        assertThat(disk.writeBack.waitMs(1 << 10)).isZero();
    }

    @Test
    void aDiskAtItsFullSpeedGetsFewSyncsAtOnceAlsoAfterItHasChanged() {
        SimulatedDisk disk = new SimulatedDisk(400, 5_000, 40);
        write(disk, 400, 5);
        assertThat(write(disk, 400, 5).meanMibPerSecond()).isGreaterThan(950);

        disk.mibPerSecond = 125;
        disk.roundTripMs = 1;
        write(disk, 400, 10);
        // With all threads, a flushed write would wait for half a second.
        assertThat(write(disk, 400, 20).queueMs).isLessThan(100);

        disk.mibPerSecond = 5_000;
        disk.roundTripMs = 40;
        write(disk, 400, 5);
        assertThat(write(disk, 400, 5).meanMibPerSecond()).isGreaterThan(950);
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 100, 400})
    void aSlowDiskMostlyGetsOneSyncAtATime(int logs) {
        SimulatedDisk disk = new SimulatedDisk(logs, 20, 1);
        write(disk, logs, 100);

        assertThat(write(disk, logs, 100).msWithSeveralSyncs).isLessThan(25_000);
    }

    /** The last three are maxima. */
    private static final class Seen {
        double[] mibBySecond;
        long msWithSeveralSyncs;
        double queueMs;
        long dirtyBytes;
        int running;

        double meanMibPerSecond() {
            return Arrays.stream(mibBySecond).average().orElseThrow();
        }
    }

    private Seen write(SimulatedDisk disk, int logs, int seconds) {
        Seen seen = new Seen();
        seen.mibBySecond = new double[seconds];
        for (int ms = 0; ms < 1_000 * seconds; ms++) {
            long nowMs = disk.clock.monotonicMs();
            for (int writer = 0; writer < WRITERS; writer++) {
                if (nowMs >= nextWriteMs[writer]) {
                    disk.append(random.nextInt(logs), BATCH_BYTES);
                    seen.mibBySecond[ms / 1_000] += (double) BATCH_BYTES / MIB;
                    nextWriteMs[writer] = nowMs + Math.max(MS_PER_WRITE, disk.writeBack.waitMs(BATCH_BYTES));
                }
            }
            disk.passOneMs();
            seen.msWithSeveralSyncs += disk.running() > 1 ? 1 : 0;
            seen.queueMs = Math.max(seen.queueMs, disk.queueMs());
            seen.dirtyBytes = Math.max(seen.dirtyBytes, disk.dirtyBytes());
            seen.running = Math.max(seen.running, disk.running());
        }
        return seen;
    }
}
