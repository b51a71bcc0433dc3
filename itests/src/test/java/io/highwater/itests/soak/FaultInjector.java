package io.highwater.itests.soak;

import io.highwater.itests.rig.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Causes random faults, one after the other; each ends before the next one. For one thread. */
final class FaultInjector {
    private enum Kind {
        KILL,
        STOP,
        PAUSE,
        CUT,
        HUNG_DISK,
        SLOW_DISK
    }

    interface Check {
        void run() throws Exception;
    }

    private static final Duration SHORTEST = Duration.ofSeconds(2);

    private final SoakCluster cluster;
    private final Random random;
    private final Duration period;
    private final CountDownLatch never = new CountDownLatch(1);
    private final List<String> log = new ArrayList<>();
    private List<Kind> kinds = List.of(Kind.KILL, Kind.STOP, Kind.PAUSE, Kind.CUT);
    private @Nullable SoakDisks disks;

    /** @param period time from one fault to the next; a fault lasts up to three quarters of it */
    FaultInjector(SoakCluster cluster, long seed, Duration period) {
        this.cluster = cluster;
        this.random = new Random(seed);
        this.period = period;
    }

    /** Lets these disks hang and be slow too, if they can. */
    FaultInjector with(SoakDisks newDisks) {
        disks = newDisks;
        kinds = newDisks.canStall() ? List.of(Kind.values()) : kinds;
        return this;
    }

    /** Runs this number of faults, and the check when each has ended. */
    void run(int faults, Check afterEach) throws Exception {
        long startNs = System.nanoTime();
        for (int i = 0; i < faults; i++) {
            long atMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            pass(period.toMillis() * i - atMs);
            // All kinds in turn, so that a short run has each of them.
            fault(kinds.get(i % kinds.size()), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs));
            afterEach.run();
        }
    }

    /** A line for each fault. */
    List<String> log() {
        return log;
    }

    private void fault(Kind kind, long second) throws InterruptedException {
        NodeProcess node = cluster.nodes().get(random.nextInt(SoakCluster.SIZE));
        long longestMs = period.toMillis() * 3 / 4;
        long ms = SHORTEST.toMillis() + random.nextLong(Math.max(1, longestMs - SHORTEST.toMillis()));
        switch (kind) {
            case KILL -> {
                say(second, "kill " + node.id(), ms);
                node.kill();
                pass(ms);
                node.start();
            }
            case STOP -> {
                say(second, "stop " + node.id(), ms);
                node.stop();
                pass(ms);
                node.start();
            }
            case PAUSE -> {
                say(second, "pause " + node.id(), ms);
                node.pause();
                pass(ms);
                node.resume();
            }
            case HUNG_DISK -> {
                say(second, "hang the disk of " + node.id(), ms);
                Objects.requireNonNull(disks).hang(node.id(), ms);
            }
            case SLOW_DISK -> {
                say(second, "slow down the disk of " + node.id(), ms);
                Objects.requireNonNull(disks).slow(node.id(), ms);
            }
            case CUT -> {
                int other = (node.id() + random.nextInt(SoakCluster.SIZE - 1)) % SoakCluster.SIZE + 1;
                say(second, "cut " + node.id() + " -> " + other, ms);
                cluster.cut(node.id(), other);
                pass(ms);
                cluster.heal();
            }
        }
    }

    private void say(long second, String what, long ms) {
        String line = "%5d s  %s for %d ms".formatted(second, what, ms);
        log.add(line);
        System.out.println(line);
    }

    /** Waits for the duration of a fault. */
    private void pass(long ms) throws InterruptedException {
        if (ms > 0 && never.await(ms, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("the latch was released");
        }
    }
}
