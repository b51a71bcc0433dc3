package io.highwater.benchmark.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Lets two clusters take turns: first to warm up, then to be measured. A round is one turn of each. A phase ends when
 * it has had both its rounds and its seconds. After a warm-up that has seconds, a measurement in which the JIT
 * compilers were busy counts as more warm-up, and is repeated.
 *
 * @param maxMeasurements after so many, figures are given with a mark
 */
public record Alternation(int warmUpRounds, double warmUpSeconds, int rounds, double seconds, int maxMeasurements) {
    public Alternation(int warmUpRounds, double warmUpSeconds, int rounds, double seconds) {
        this(warmUpRounds, warmUpSeconds, rounds, seconds, 12);
    }

    public record Rounds(List<Turn> baseline, List<Turn> highwater) {}

    public interface RoundListener {
        void onRound(String phase, int percentDone);
    }

    public Rounds run(Callable<Turn> baseline, Callable<Turn> highwater, RoundListener listener) throws Exception {
        List<List<Turn>> turns = run(List.of(baseline, highwater), listener);
        return new Rounds(turns.get(0), turns.get(1));
    }

    /** The measured turns of one cluster, without another. */
    public List<Turn> alone(Callable<Turn> highwater, RoundListener listener) throws Exception {
        return run(List.of(highwater), listener).get(0);
    }

    /** The measured turns of each of the clusters. */
    public List<List<Turn>> run(List<Callable<Turn>> clusters, RoundListener listener) throws Exception {
        phase(true, clusters, listener);
        List<List<Turn>> turns = phase(false, clusters, listener);
        int max = warmUpSeconds > 0 ? maxMeasurements : 1;
        for (int done = 1; done < max && !turns.stream().allMatch(Turn::areWarm); done++) {
            turns = phase(false, clusters, listener);
        }
        return turns;
    }

    private List<List<Turn>> phase(boolean warmUp, List<Callable<Turn>> clusters, RoundListener listener)
            throws Exception {
        List<List<Turn>> result =
                clusters.stream().<List<Turn>>map(cluster -> new ArrayList<>()).toList();
        long startNanos = System.nanoTime();
        for (int round = 0; ; round++) {
            double elapsed = (System.nanoTime() - startNanos) / 1e9;
            double done = Math.min(
                    share(round, warmUp ? warmUpRounds : rounds), share(elapsed, warmUp ? warmUpSeconds : seconds));
            if (done >= 1) {
                return result;
            }
            listener.onRound(warmUp ? "warming up" : "measuring", (int) Math.min(99, done * 100));
            // The order changes, so that a machine that gets steadily faster or slower favours neither.
            for (int turn = 0; turn < clusters.size(); turn++) {
                int next = (round + turn) % clusters.size();
                result.get(next).add(clusters.get(next).call());
            }
        }
    }

    private static double share(double part, double whole) {
        return whole == 0 ? 1 : part / whole;
    }
}
