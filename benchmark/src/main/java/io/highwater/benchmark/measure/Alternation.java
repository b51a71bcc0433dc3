package io.highwater.benchmark.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Lets two clusters take turns: first to warm up, then to be measured. A round is one turn of each. A phase ends when
 * it has had both its rounds and its seconds.
 */
public record Alternation(int warmUpRounds, double warmUpSeconds, int rounds, double seconds) {
    public record Rounds(List<Turn> baseline, List<Turn> highwater) {}

    public interface RoundListener {
        void onRound(String phase, int percentDone);
    }

    public Rounds run(Callable<Turn> baseline, Callable<Turn> highwater, RoundListener listener) throws Exception {
        phase(true, baseline, highwater, listener);
        return phase(false, baseline, highwater, listener);
    }

    private Rounds phase(boolean warmUp, Callable<Turn> baseline, Callable<Turn> highwater, RoundListener listener)
            throws Exception {
        Rounds result = new Rounds(new ArrayList<>(), new ArrayList<>());
        long startNanos = System.nanoTime();
        for (int round = 0; ; round++) {
            double elapsed = (System.nanoTime() - startNanos) / 1e9;
            double done = Math.min(
                    share(round, warmUp ? warmUpRounds : rounds), share(elapsed, warmUp ? warmUpSeconds : seconds));
            if (done >= 1) {
                return result;
            }
            listener.onRound(warmUp ? "warming up" : "measuring", (int) (done * 100));
            // The order changes, so that a machine that gets steadily faster or slower favours neither.
            if (round % 2 == 0) {
                result.baseline.add(baseline.call());
                result.highwater.add(highwater.call());
            } else {
                result.highwater.add(highwater.call());
                result.baseline.add(baseline.call());
            }
        }
    }

    private static double share(double part, double whole) {
        return whole == 0 ? 1 : part / whole;
    }
}
