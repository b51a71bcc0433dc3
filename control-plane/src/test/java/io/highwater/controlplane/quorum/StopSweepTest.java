package io.highwater.controlplane.quorum;

import static io.highwater.controlplane.quorum.SteppedQuorum.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three controllers elect a leader, commit a record, elect another and commit again. At each step of that they are
 * stopped: by SIGTERM or SIGKILL, together or in each order. Then each pair starts, with {@code quorum-state} on both, one or
 * none. It must form a quorum that has all committed records. {@code -Dhighwater.stops.all=true} tries every stop;
 * otherwise each step gets one, with one kind of quorum.
 */
@Tag("long")
class StopSweepTest {
    private static final boolean ALL = Boolean.getBoolean("highwater.stops.all");
    private static final List<String> TOPICS = List.of("first", "second");

    /** The empty one is all at once. */
    private static final List<List<Integer>> ORDERS = List.of(
            List.of(),
            List.of(1, 2, 3),
            List.of(1, 3, 2),
            List.of(2, 1, 3),
            List.of(2, 3, 1),
            List.of(3, 1, 2),
            List.of(3, 2, 1));

    /** What the others can do between two stops: enough to win an election, but not to commit its record. */
    private static final int STEPS_BETWEEN = 4;

    private record Stop(int step, boolean kills, List<Integer> order) {}

    private record Restart(Map<Integer, StoredFiles> files, List<String> committed) {}

    /** Many stops leave the same files. */
    private final Set<Restart> tried = new HashSet<>();

    @ParameterizedTest(name = "dynamic: {0}")
    @ValueSource(booleans = {false, true})
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void anyTwoFormAQuorumWithAllCommittedRecords(boolean isDynamic, @TempDir Path directory) {
        try (SteppedQuorum quorum = new SteppedQuorum(directory, isDynamic)) {
            Map<Integer, StoredFiles> formatted = quorum.format();
            quorum.start(formatted);
            int steps = work(quorum, Integer.MAX_VALUE);
            List<Stop> stops = stops(steps, isDynamic);
            for (Stop stop : stops) {
                quorum.start(formatted);
                assertThat(work(quorum, stop.step)).isEqualTo(stop.step);
                stop(quorum, stop);
                restartEachPair(quorum, stop);
            }
            System.out.printf("%d steps, %d stops, %d different restarts%n", steps, stops.size(), tried.size());
        }
    }

    @ParameterizedTest(name = "dynamic: {0}, SIGKILL: {1}")
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aLeaderOrFollowerReturnsWithoutItsQuorumStateWhileTheOthersRun(
            boolean isDynamic, boolean kills, @TempDir Path directory) {
        try (SteppedQuorum quorum = new SteppedQuorum(directory, isDynamic)) {
            Map<Integer, StoredFiles> formatted = quorum.format();
            for (int id : IDS) {
                quorum.start(formatted);
                work(quorum, Integer.MAX_VALUE);
                SteppedController old = quorum.controller(id);
                signal(old, kills);
                quorum.stepUntil("its end", () -> old.left().isPresent());

                quorum.start(id, old.left().orElseThrow().without("quorum-state"));

                assertCommits(quorum, IDS, TOPICS);
            }
        }
    }

    private static void signal(SteppedController controller, boolean kills) {
        if (kills) {
            controller.kill();
        } else {
            controller.terminate();
        }
    }

    private static List<Stop> stops(int steps, boolean isDynamic) {
        List<Stop> stops = new ArrayList<>();
        int ways = 2 * ORDERS.size();
        for (int step = 0; step <= steps; step++) {
            for (int way = 0; way < ways; way++) {
                if (ALL || (step % 2 == (isDynamic ? 1 : 0) && way == step / 2 % ways)) {
                    stops.add(new Stop(step, way % 2 == 1, ORDERS.get(way / 2)));
                }
            }
        }
        return stops;
    }

    /** Returns the number of steps, which is less than the limit if the work is done. */
    private static int work(SteppedQuorum quorum, int maxSteps) {
        int steps = 0;
        int appended = 0;
        boolean hasResigned = false;
        for (int turns = 0;
                steps < maxSteps
                        && !IDS.stream()
                                .allMatch(
                                        id -> quorum.controller(id).committed().equals(TOPICS));
                turns++) {
            assertThat(turns).as("steps of the work").isLessThan(SteppedQuorum.MAX_STEPS);
            SteppedController leader = quorum.leader().orElse(null);
            if (leader != null && appended == (hasResigned ? 1 : 0)) {
                leader.append(TOPICS.get(appended++));
            } else if (leader != null && !hasResigned && !leader.committed().isEmpty()) {
                leader.resign();
                quorum.stepUntil("the resignation", () -> !leader.leads());
                hasResigned = true;
            }
            steps += quorum.step() ? 1 : 0;
        }
        return steps;
    }

    private static void stop(SteppedQuorum quorum, Stop stop) {
        for (int id : stop.order.isEmpty() ? IDS : stop.order) {
            signal(quorum.controller(id), stop.kills);
            for (int step = 0; step < STEPS_BETWEEN && !stop.order.isEmpty(); step++) {
                quorum.step();
            }
        }
        quorum.stepUntil(
                "all have ended",
                () -> IDS.stream().allMatch(id -> quorum.controller(id).left().isPresent()));
    }

    private void restartEachPair(SteppedQuorum quorum, Stop stop) {
        List<String> committed = List.copyOf(quorum.committed());
        Map<Integer, StoredFiles> left = new TreeMap<>();
        IDS.forEach(id -> left.put(id, quorum.controller(id).left().orElseThrow()));
        for (int one : IDS) {
            int other = one % IDS.size() + 1;
            for (List<Integer> forgetful :
                    List.of(List.<Integer>of(), List.of(one), List.of(other), List.of(one, other))) {
                Map<Integer, StoredFiles> pair = new TreeMap<>(left);
                pair.keySet().retainAll(List.of(one, other));
                pair.replaceAll((id, files) -> forgetful.contains(id) ? files.without("quorum-state") : files);
                try {
                    if (tried.add(new Restart(pair, committed))) {
                        quorum.start(pair);
                        assertCommits(quorum, List.of(one, other), committed);
                    }
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(
                            stop + ", then " + pair.keySet() + " without the quorum-state of " + forgetful + ": " + e,
                            e);
                }
            }
        }
    }

    private static void assertCommits(SteppedQuorum quorum, List<Integer> ids, List<String> committed) {
        quorum.stepUntil("an election", () -> quorum.leader().isPresent());
        quorum.leader().orElseThrow().append("last");
        for (int id : ids) {
            List<String> topics = quorum.controller(id).committed();
            quorum.stepUntil("a commit", () -> topics.contains("last"));
            assertThat(topics.stream().limit(committed.size())).containsExactlyElementsOf(committed);
        }
    }
}
