package io.highwater.broker.inspection.journal;

import org.jspecify.annotations.Nullable;

/**
 * How often and how long one replica was out of the ISR of its partition.
 *
 * @param topic its topic
 * @param partition its partition
 * @param broker the broker of the replica
 * @param timesRemoved how often it was removed from the ISR
 * @param totalMsOut the total time out of the ISR, including the current absence
 * @param outSinceWallMs when it was last removed, in milliseconds since 1970; null while it is in the ISR
 * @param lastReason why it was last removed; null if unknown
 * @param fromItsLeader whether the leader gave the reason; otherwise it was derived from the metadata
 */
public record IsrChange(
        String topic,
        int partition,
        int broker,
        int timesRemoved,
        long totalMsOut,
        @Nullable Long outSinceWallMs,
        @Nullable String lastReason,
        boolean fromItsLeader) {}
