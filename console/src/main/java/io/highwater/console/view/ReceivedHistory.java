package io.highwater.console.view;

import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.BrokerHistory.Lag;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.broker.observe.history.History;
import io.highwater.broker.observe.status.CommitMarks;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A broker's history on the wall clock of this node. As in Prometheus, the value at a time is the last one before it,
 * unless that is too old.
 *
 * @param wallMs when it arrived
 */
record ReceivedHistory(BrokerHistory history, long wallMs) {
    /** A sample counts for a step if it was taken up to so much later. */
    static final long GRACE_MS = 2_000;

    private static final long SAMPLE_HOLDS_MS = History.STEP_MS * 3 / 2;
    private static final long LAG_HOLDS_MS = CommitMarks.PERIOD_MS + History.STEP_MS;

    long toWallMs(long atMs) {
        return wallMs - (history.nowMs() - atMs);
    }

    @Nullable
    Sample sampleAt(long stepWallMs) {
        return last(history.samples(), Sample::atMs, stepWallMs + GRACE_MS, SAMPLE_HOLDS_MS);
    }

    /** Its time is on the wall clock. */
    @Nullable
    Lag lagAt(long stepWallMs) {
        Lag lag = last(history.lags(), Lag::atMs, stepWallMs + GRACE_MS, LAG_HOLDS_MS);
        return lag == null ? null : new Lag(toWallMs(lag.atMs()), lag.records());
    }

    private <T> @Nullable T last(List<T> all, ToLongFunction<T> atMs, long untilWallMs, long holdsMs) {
        for (int i = all.size() - 1; i >= 0; i--) {
            long ageMs = untilWallMs - toWallMs(atMs.applyAsLong(all.get(i)));
            if (ageMs >= 0) {
                return ageMs <= holdsMs ? all.get(i) : null;
            }
        }
        return null;
    }
}
