package io.highwater.coordination.delivery;

/** A cursor over consecutive batches of the log. The offsets between two of them have no records. */
public interface LogBatches {
    /** Moves to the first or next batch; false if there is none. */
    boolean next();

    long firstOffset();

    /** Inclusive. */
    long lastOffset();

    /** False for markers, empty batches, and aborted records that the group must not see. */
    boolean isDeliverable();
}
