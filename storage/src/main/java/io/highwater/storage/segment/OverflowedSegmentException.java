package io.highwater.storage.segment;

import java.io.IOException;

/**
 * A segment contains an offset that is too far from its base offset for the indexes. Very old releases of Kafka could
 * write such segments.
 */
public final class OverflowedSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Segment segment;

    /** The offset is too far from the segment's base offset. */
    public OverflowedSegmentException(Segment segment, long offset) {
        super("offset " + offset + " is too far from the base offset of " + segment.path());
        this.segment = segment;
    }

    public Segment segment() {
        return segment;
    }
}
