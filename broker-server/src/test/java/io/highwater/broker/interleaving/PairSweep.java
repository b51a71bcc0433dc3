package io.highwater.broker.interleaving;

import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.scenario.Fixture;
import io.highwater.broker.interleaving.scenario.Operation;
import io.highwater.broker.interleaving.scenario.Scenario;
import io.highwater.broker.interleaving.schedule.Scheduler;
import io.highwater.broker.interleaving.schedule.Stop;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.storage.dir.FileTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the stops for two operations, and runs each schedule on a new fixture. */
final class PairSweep<F extends Fixture> {
    private static final int STOPS_IN_SLICE = 5;

    /** A first use initializes classes and fills caches, and so visits places that later ones do not. */
    private static final Set<String> WARM = new HashSet<>();

    record Report(int runs, int skipped, int missed, List<String> failures) {}

    private final Scenario<F> scenario;
    private final Operation<F> first;
    private final Operation<F> second;
    private final SweepOptions options;
    private final Path home;
    private final Random random;
    private final Predicate<String> isWanted;

    /** By the text of the fault without its numbers. */
    private final Map<String, String> failures = new LinkedHashMap<>();

    private int runs;
    private int skipped;
    private int missed;

    PairSweep(Scenario<F> scenario, Operation<F> first, Operation<F> second, SweepOptions options, Path home) {
        this.scenario = scenario;
        this.first = first;
        this.second = second;
        this.options = options;
        this.home = home;
        this.random = new Random(Objects.hash(options.seed(), scenario.name(), first.name(), second.name()));
        this.isWanted = Pattern.compile(scenario.places())
                .asMatchPredicate()
                .and(Pattern.compile(options.places()).asMatchPredicate());
    }

    Report sweep() throws Exception {
        if (WARM.addAll(List.of(scenario.name() + first.name(), scenario.name() + second.name()))) {
            run(List.of());
        }
        if (options.stops().isEmpty()) {
            addStop(List.of(), run(List.of()).lastTurn());
        } else if (!run(options.stops()).hasReachedStops()) {
            fail("the stops are not reached", options.stops());
        }
        return new Report(runs, skipped, missed, List.copyOf(failures.values()));
    }

    /** Tries one more stop, in the turn that follows the earlier ones. */
    private void addStop(List<Stop> earlier, List<String> turn) throws Exception {
        int coveredUpTo = -1;
        for (Map.Entry<Integer, Stop> next : choose(stopsIn(turn), earlier.isEmpty())) {
            if (next.getKey() <= coveredUpTo) {
                skipped++;
                continue;
            }
            List<Stop> stops =
                    Stream.concat(earlier.stream(), Stream.of(next.getValue())).toList();
            Scheduler.Result result = run(stops);
            missed += result.hasReachedStops() ? 0 : 1;
            if (stops.size() < scenario.switches()) {
                addStop(stops, result.lastTurn());
            } else {
                coveredUpTo = next.getKey() + result.equivalent();
            }
        }
    }

    /** With their positions in the turn. */
    private List<Map.Entry<Integer, Stop>> stopsIn(List<String> turn) {
        Map<String, List<Integer>> positions = new LinkedHashMap<>();
        for (int i = 0; i < turn.size(); i++) {
            positions.computeIfAbsent(turn.get(i), none -> new ArrayList<>()).add(i);
        }
        List<Map.Entry<Integer, Stop>> stops = new ArrayList<>();
        positions.forEach((place, visits) -> {
            int count = isWanted.test(place) ? Math.min(options.visits(), visits.size()) : 0;
            for (int i = 0; i < count; i++) {
                int visit = i * (visits.size() - 1) / Math.max(1, count - 1);
                stops.add(Map.entry(visits.get(visit), new Stop(place, visit + 1)));
            }
        });
        return stops;
    }

    private List<Map.Entry<Integer, Stop>> choose(List<Map.Entry<Integer, Stop>> stops, boolean isFirst) {
        Collections.shuffle(stops, random);
        long count = options.share() == 0
                ? STOPS_IN_SLICE
                : (long) Math.ceil(stops.size() * (isFirst ? options.share() : 1));
        return stops.stream().limit(count).sorted(Map.Entry.comparingByKey()).toList();
    }

    private Scheduler.Result run(List<Stop> stops) throws Exception {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        Tasks.reset();
        F fixture = scenario.fixtures().open(home);
        first.preparation().on(fixture);
        second.preparation().on(fixture);
        Tasks.finish();
        Scheduler.Result result = Scheduler.run(
                () -> Faults.guard(() -> first.action().on(fixture)),
                () -> Faults.guard(() -> second.action().on(fixture)),
                stops,
                Faults::add);
        Faults.guard(fixture::judge);
        Faults.guard(fixture::close);
        FileTree.delete(home);
        Faults.take().forEach(fault -> fail(fault, stops));
        runs++;
        return result;
    }

    private void fail(String fault, List<Stop> stops) {
        failures.putIfAbsent(
                fault.replaceAll("\\d+", ""),
                "%s: %s, stopped at %s for %s: %s%n    repeat with %s"
                        .formatted(
                                scenario.name(),
                                first.name(),
                                stops,
                                second.name(),
                                fault,
                                SweepOptions.toRepeat(scenario.name(), first.name(), second.name(), stops)));
    }
}
