package io.highwater.coordination.delivery;

/** Consecutive offsets, both inclusive, as the share coordinator stores them. */
public record StateBatch(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {}
