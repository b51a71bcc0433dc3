package io.highwater.benchmark.measure;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Finds the highest of some round rates that passes a trial: short trials estimate it, and long ones confirm it. */
public final class RateSearch {
    /** 0 stands for "not even the lowest", and is never tried. */
    static final List<Integer> RATES = Stream.concat(
                    Stream.of(0),
                    Stream.of(1, 10, 100, 1_000, 10_000)
                            .flatMap(scale ->
                                    Stream.of(100, 150, 200, 300, 400, 500, 700).map(rate -> rate * scale)))
            .toList();

    public interface Trial {
        boolean passes(int perSecond) throws IOException;
    }

    private RateSearch() {}

    /** By bisection. */
    public static int estimate(Trial trial) throws IOException {
        int passed = 0;
        int failed = RATES.size();
        while (failed - passed > 1) {
            int between = (passed + failed) / 2;
            if (passes(trial, between)) {
                passed = between;
            } else {
                failed = between;
            }
        }
        return RATES.get(passed);
    }

    /** Steps up or down from an earlier result, to a rate that passes while the next one fails. */
    public static int confirm(int estimate, Trial trial) throws IOException {
        int step = RATES.indexOf(estimate);
        if (passes(trial, step)) {
            while (step + 1 < RATES.size() && passes(trial, step + 1)) {
                step++;
            }
        } else {
            do {
                step--;
            } while (!passes(trial, step));
        }
        return RATES.get(step);
    }

    /** Tries twice, because one pause of the machine must not decide. */
    private static boolean passes(Trial trial, int step) throws IOException {
        boolean first = step == 0 || trial.passes(RATES.get(step));
        return first || trial.passes(RATES.get(step));
    }
}
