package io.highwater.cli.copy;

import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a copy that follows has last done with a topic.
 *
 * @param signature what the clusters showed then; null if it has stopped before its first opening
 * @param atMs of the monotonic clock
 * @param job the newest, which may have ended; null if it has never had one
 * @param reason why it has stopped, or else empty
 */
record Followed(
        State state,
        Sides.@Nullable Signature signature,
        long atMs,
        @Nullable TopicJob job,
        String reason) {
    enum State {
        COPYING,
        /** A partition had no leader when the topic was to be opened. */
        WAITING,
        STOPPED,
        /** A cut-over has taken the topic over. */
        CUTTING_OVER,
        CUT_OVER
    }

    /** Empty unless each partition of the source has just named its end. */
    OptionalLong lagOffsets() {
        long nowMs = Clock.SYSTEM.wallMs();
        List<Lag> lags = lags();
        return state == State.COPYING && lags.stream().allMatch(lag -> lag.isKnownAt(nowMs))
                ? OptionalLong.of(lags.stream().mapToLong(Lag::offsets).sum())
                : OptionalLong.empty();
    }

    /** Since the target last had all that the source had. Empty if the topic was never opened, or is cut over. */
    OptionalLong lagMs() {
        long nowMs = Clock.SYSTEM.wallMs();
        return lags().stream().mapToLong(lag -> nowMs - lag.wholeAtMs()).max();
    }

    private List<Lag> lags() {
        return job == null || state == State.CUT_OVER
                ? List.of()
                : job.flows.stream().map(flow -> flow.lag).toList();
    }
}
