package io.highwater.broker.replicas.recovery;

import io.highwater.scheduling.Clock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Decides which suspicions are checked. Readers repeat their failures, so most reports are dropped. Any thread. */
final class SuspicionFilter {
    /** More are dropped; their readers will report them again. */
    static final int MAX_SUSPICIONS = 1_024;

    /** A segment is not checked again for ten times as long as its check took, and at least so long. */
    static final long MIN_PAUSE_MS = 1_000;

    private static final int PAUSE_FACTOR = 10;

    private final Clock clock;

    /** Until when reports are dropped. Guarded by this. */
    private final Map<Suspicion, Long> mutedUntilMs = new HashMap<>();

    /** @param failed whether a read has failed, and was not only repeated */
    record Suspicion(TopicPartition partition, long segmentBaseOffset, boolean failed) {}

    SuspicionFilter(Clock clock) {
        this.clock = clock;
    }

    /** Whether it is to be checked; then {@link #onChecked} must follow. */
    synchronized boolean admit(Suspicion suspicion) {
        long nowMs = clock.monotonicMs();
        if (mutedUntilMs.getOrDefault(suspicion, nowMs) > nowMs) {
            return false;
        }
        mutedUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        return mutedUntilMs.size() < MAX_SUSPICIONS && mutedUntilMs.put(suspicion, Long.MAX_VALUE) == null;
    }

    synchronized void onChecked(Suspicion suspicion, long durationMs) {
        mutedUntilMs.put(suspicion, clock.monotonicMs() + Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * durationMs));
    }
}
