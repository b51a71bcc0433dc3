package io.highwater.replication;

import org.jspecify.annotations.Nullable;

/** How many offsets a follower was behind at two earlier fetches. Only for reports: no rule reads it. */
record LagMarks(long olderLag, long olderAtMs, long newerLag, long newerAtMs) {
    /** Long enough for the bursts in which a throttle sends. */
    private static final long SPAN_MS = 30_000;

    private static final long MIN_SPAN_MS = 1_000;

    /** After one more fetch. They begin again if the follower has been away. */
    static LagMarks next(@Nullable LagMarks last, long lag, long nowMs) {
        if (last == null || nowMs - last.newerAtMs > 2 * SPAN_MS) {
            return new LagMarks(lag, nowMs, lag, nowMs);
        }
        return nowMs - last.newerAtMs < SPAN_MS ? last : new LagMarks(last.newerLag, last.newerAtMs, lag, nowMs);
    }

    FollowerView.@Nullable Trend trend(long lag, long nowMs) {
        return lag == 0 || nowMs - olderAtMs < MIN_SPAN_MS
                ? null
                : new FollowerView.Trend(olderLag - lag, nowMs - olderAtMs);
    }
}
