package io.highwater.itests.lifecycle;

import io.highwater.itests.lifecycle.History.Failure;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds a shorter history that still fails, by removing steps. */
final class Shrinker {
    /** Runs of each shorter history, because a failure may depend on the timing of threads. */
    private static final int ATTEMPTS = 2;

    private final long deadlineNanos;
    private History shortest;
    private Failure failure;

    /** @param atMost time limit for all runs; a run that has begun is not interrupted */
    Shrinker(History failing, Failure failure, Duration atMost) {
        this.deadlineNanos = System.nanoTime() + atMost.toNanos();
        this.shortest = failing;
        this.failure = failure;
    }

    /** Removes parts of the history, first large ones and in the end single steps. */
    void run() {
        if (failure.step() < shortest.steps().size()) {
            shortest = shortest.with(shortest.steps().subList(0, failure.step() + 1));
        }
        for (int length = shortest.steps().size() / 2; length > 0; length /= 2) {
            // From the end on, because the steps before the failure are the most important.
            for (int from = shortest.steps().size() - length; from > -length; from -= length) {
                if (System.nanoTime() > deadlineNanos) {
                    return;
                }
                tryWithout(Math.max(0, from), from + length);
            }
        }
    }

    private void tryWithout(int from, int to) {
        List<Step> fewer = new ArrayList<>(shortest.steps());
        // Later steps need the state topics that AgedLogs creates.
        if (!fewer.subList(from, Math.min(to, fewer.size())).removeIf(step -> !(step instanceof AgedLogs))) {
            return;
        }
        History candidate = shortest.with(fewer);
        for (int i = 0; i < ATTEMPTS; i++) {
            Failure again = candidate.run();
            if (again != null) {
                shortest = candidate;
                failure = again;
                return;
            }
        }
    }

    /** The shortest history, and how it fails. */
    @Override
    public String toString() {
        StringWriter text = new StringWriter();
        text.append(shortest.toString()).append('\n');
        failure.cause().printStackTrace(new PrintWriter(text, true));
        return text.toString();
    }
}
