package io.highwater.storage.repair;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Has the batches that a segment lacks. */
public interface BatchSource {
    /** Gives all of a hole to the target, in order. The batches may end early if compaction has removed the rest. */
    void fill(Hole hole, Target target) throws IOException;

    /** Where they go. */
    interface Target {
        /** Whole, checked batches. */
        void onBatches(ByteBuffer batches) throws IOException;

        /** Offsets whose loss was accepted. */
        void onLoss(Hole lost) throws IOException;

        /** Offsets that the source lacks, and that must not be given up. */
        void onMissing(Hole missing);
    }
}
