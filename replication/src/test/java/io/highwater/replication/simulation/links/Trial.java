package io.highwater.replication.simulation.links;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What one run of a scenario has shown. A run throws if it loses a committed record, or if the cluster does not heal.
 *
 * @param waitsMs for each partition, the longest wait of a write with {@code acks=all}
 */
record Trial(List<Long> waitsMs, int leaderChanges) {
    private static final long CALM_MS = 3_000;

    /** A second fault that comes before the links break has been dealt with by then, if early steps are on. */
    private static final long BEFORE_MS = 4_000;

    /** One that comes during a long fault finds the early steps taken. */
    private static final long LATEST_DURING_MS = 12_000;

    private static final long OUTLASTS_MS = 10_000;
    private static final long HEALS_WITHIN_MS = 90_000;
    private static final long LOOK_EVERY_MS = 1_000;

    static Trial of(Scenario scenario, boolean isEarly, boolean isTraced) {
        return run(scenario, new World(scenario, isEarly, isTraced));
    }

    static Trial run(Scenario scenario, World world) {
        world.runFor(CALM_MS + world.random.nextInt(1_000));
        Scenario.Second second = scenario.second();
        if (second != Scenario.Second.NONE && scenario.isBefore()) {
            world.begin(second, scenario.victim());
            world.runFor(BEFORE_MS);
        } else if (second != Scenario.Second.NONE) {
            long afterMs = Math.min(LATEST_DURING_MS, scenario.lastsMs() / 2);
            world.time.after(afterMs, () -> world.begin(second, scenario.victim()));
        }
        world.breakLinks(scenario.links());
        world.runFor(scenario.lastsMs());
        world.breakLinks("");
        if (second != Scenario.Second.NONE) {
            world.runFor(OUTLASTS_MS);
            world.end(second, scenario.victim());
        }
        return settle(world);
    }

    /** Runs until all is well at three looks in a row. */
    private static Trial settle(World world) {
        long endedAtMs = world.time.nowMs();
        for (int goodLooks = 0; goodLooks < 3; ) {
            world.runFor(LOOK_EVERY_MS);
            long lastLookMs = world.time.nowMs() - LOOK_EVERY_MS;
            boolean areWriting = world.writers.stream().allMatch(writer -> writer.hasWrittenSince(lastLookMs));
            String why = areWriting ? world.whyUnsettled() : "a write waits";
            goodLooks = why == null ? goodLooks + 1 : 0;
            if (why != null && world.time.nowMs() - endedAtMs > HEALS_WITHIN_MS) {
                throw new AssertionError("long after the faults, " + why);
            }
        }
        if (world.writers.stream().anyMatch(writer -> writer.countLost() > 0)) {
            throw new AssertionError("an acknowledged record is lost");
        }
        return new Trial(world.writers.stream().map(Writer::longestWaitMs).toList(), world.leaderChanges());
    }

    long waitMs() {
        return Collections.max(waitsMs);
    }

    /** By how much the partition that fares worst in comparison has waited longer. */
    long longerThanMs(Trial other) {
        return IntStream.range(0, waitsMs.size())
                .mapToLong(partition -> waitsMs.get(partition) - other.waitsMs.get(partition))
                .max()
                .orElseThrow();
    }
}
