package io.highwater.coordination.delivery;

/** The same answer of a member for consecutive offsets, both inclusive. */
public record Acknowledgement(long firstOffset, long lastOffset, AcknowledgeType type) {}
