package io.highwater.coordination.delivery;

/**
 * Consecutive offsets, both inclusive, for the dead-letter queue.
 *
 * @param rejected by a member; otherwise they were delivered too often
 */
public record DeadLetters(long firstOffset, long lastOffset, int deliveryCount, boolean rejected) {}
