package io.highwater.broker.partition;

import io.highwater.scheduling.Deadlines;
import org.apache.kafka.common.protocol.Errors;

/** A request that waits until a watermark of its partition has reached some offset, or until its timeout. */
abstract class AwaitedOffset extends Deadlines.Deadline {
    /** The watermark has to be at least this. */
    final long requiredOffset;

    AwaitedOffset(long requiredOffset) {
        this.requiredOffset = requiredOffset;
    }

    /**
     * Answers the request. Called once, by the thread that has removed it from its {@link OffsetQueue}, without the
     * partition's lock.
     */
    abstract void complete(Errors error);
}
