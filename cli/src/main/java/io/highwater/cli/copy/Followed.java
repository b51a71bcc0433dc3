package io.highwater.cli.copy;

import io.highwater.scheduling.Clock;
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

    /** Since the target last had all that the source had. */
    long lagMs() {
        long nowMs = Clock.SYSTEM.wallMs();
        return job == null
                ? 0
                : job.flows.stream()
                        .mapToLong(flow -> nowMs - Math.max(flow.firstMs, flow.written.sinceMs()))
                        .max()
                        .orElse(0);
    }
}
