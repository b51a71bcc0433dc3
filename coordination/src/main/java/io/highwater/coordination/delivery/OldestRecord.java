package io.highwater.coordination.delivery;

import org.jspecify.annotations.Nullable;

/**
 * The record at the start offset, which the group has to finish before it can move on.
 *
 * @param member that holds it; null if none does
 */
public record OldestRecord(
        long offset,
        RecordState state,
        int deliveryCount,
        @Nullable String member) {}
