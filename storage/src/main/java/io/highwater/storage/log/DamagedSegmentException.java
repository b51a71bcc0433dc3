package io.highwater.storage.log;

import io.highwater.storage.segment.SegmentCondition;
import java.io.IOException;

/** The batches of a segment cannot be read, because they or the segment's index are damaged. */
final class DamagedSegmentException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long baseOffset;

    DamagedSegmentException(SegmentCondition segment, RuntimeException cause) {
        super("the batches of " + segment.path() + " cannot be read: " + cause.getMessage(), cause);
        this.baseOffset = segment.baseOffset();
    }

    long baseOffset() {
        return baseOffset;
    }
}
