package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;

/** The clients of one scenario on one cluster. The constructor prepares; the cluster cleans up. */
public interface MeasuredLoad {
    /** Works for a moment. Nothing goes on afterwards, because then the other cluster is measured. */
    Turn turn() throws Exception;

    /** Fails unless the cluster has all that was sent. */
    void verify() throws Exception;

    static void expect(String what, long expected, long found) {
        if (found != expected) {
            throw new IllegalStateException(what + ": expected " + expected + ", found " + found);
        }
    }
}
