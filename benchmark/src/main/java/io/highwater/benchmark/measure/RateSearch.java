package io.highwater.benchmark.measure;

import java.io.IOException;

/** Finds the highest rate that passes a trial, to within a fifth, with about a dozen trials. */
public final class RateSearch {
    static final int MIN = 100;
    static final int MAX = MIN << 14;

    private static final int STEP = 4;
    private static final int BISECTIONS = 3;

    public interface Trial {
        boolean passes(int perSecond) throws IOException;
    }

    private RateSearch() {}

    /** Returns 0 if not even the lowest rate passes. */
    public static int highest(Trial trial) throws IOException {
        int passed = 0;
        int failed = MIN;
        while (passed < MAX && passesOnce(trial, failed)) {
            passed = failed;
            failed *= STEP;
        }
        for (int i = 0; i < BISECTIONS && passed > 0 && passed < MAX; i++) {
            int between = (int) Math.sqrt((double) passed * failed);
            if (passesOnce(trial, between)) {
                passed = between;
            } else {
                failed = between;
            }
        }
        return passed;
    }

    /** One pause of the machine must not end the search. */
    private static boolean passesOnce(Trial trial, int perSecond) throws IOException {
        boolean first = trial.passes(perSecond);
        return first || trial.passes(perSecond);
    }
}
