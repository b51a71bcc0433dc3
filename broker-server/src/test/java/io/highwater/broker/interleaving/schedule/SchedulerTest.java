package io.highwater.broker.interleaving.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The operations here report their accesses themselves. */
class SchedulerTest {
    private final List<String> steps = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Object left = new Object();
    private final Object right = new Object();

    @Test
    void eachStopGivesTheTurnToTheOtherThread() {
        var result = run(() -> write(left, "a", "a", "b"), () -> write(left, "x", "y"), "a@2", "y@1");

        assertThat(steps).containsExactly("a", "x", "a", "b", "y");
        assertThat(result.hasReachedStops()).isTrue();
    }

    @Test
    void aBlockedThreadGoesOnAsSoonAsItCan() {
        Runnable first = () -> {
            locked(left, "lock", () -> write(right, "a", "b"));
            write(right, "c");
        };

        var unused = run(first, () -> locked(left, "lock", () -> write(right, "x")), "a@1");

        assertThat(steps).containsExactly("a", "b", "x", "c");
        assertThat(failures).isEmpty();
    }

    @Test
    void stopsAreEquivalentUpToTheFirstConflict() {
        Runnable first = () -> {
            write(left, "a", "b");
            write(right, "c");
            write(left, "d");
        };

        assertThat(run(first, () -> write(right, "x"), "a@1").equivalent()).isEqualTo(2);
        assertThat(run(first, () -> write(right, "x"), "c@1").equivalent()).isZero();
    }

    @Test
    void aDeadlockIsReported() {
        var unused = run(
                () -> locked(left, "a", () -> locked(right, "b", () -> {})),
                () -> locked(right, "x", () -> locked(left, "y", () -> {})),
                "b@1");

        assertThat(failures).containsOnly("deadlock at b");
    }

    @Test
    void aSpinIsReported() {
        Runnable spinning = () -> {
            while (steps.isEmpty()) {
                Accesses.object(left, "", false, "x");
            }
        };

        var unused = run(() -> write(left, "a"), spinning, "a@1");

        assertThat(failures).containsOnly("spins while the other thread stands still, at x");
    }

    private Scheduler.Result run(Runnable first, Runnable second, String... stops) {
        return Scheduler.run(
                first,
                second,
                Stream.of(stops).map(Stop::parse).toList(),
                failure -> failures.add(String.valueOf(failure.getMessage())));
    }

    private void write(Object target, String... places) {
        for (String place : places) {
            Accesses.object(target, "", true, place);
            steps.add(place);
        }
    }

    private static void locked(Object monitor, String place, Runnable work) {
        Accesses.monitor(monitor, "", true, place);
        synchronized (monitor) {
            work.run();
        }
    }
}
