package io.highwater.coordination.delivery;

/** Consecutive offsets, both inclusive, that a member has acquired. The first delivery has the count 1. */
public record AcquiredRange(long firstOffset, long lastOffset, int deliveryCount) {
    public long size() {
        return lastOffset - firstOffset + 1;
    }
}
