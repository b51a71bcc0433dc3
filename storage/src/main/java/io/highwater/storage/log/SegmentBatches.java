package io.highwater.storage.log;

import io.highwater.storage.damage.SegmentBytes;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Calls a visitor for the batches of a segment, in order. */
final class SegmentBatches {
    private SegmentBatches() {}

    /**
     * Visits the batches from the one that contains {@code start} to {@code end} (exclusive).
     *
     * @throws DamagedSegmentException if a batch is damaged, and that is not known; known damage is skipped
     */
    static void forEach(SegmentLease segment, long start, long end, Consumer<RecordBatch> visitor) throws IOException {
        anyMatch(segment, start, end, batch -> {
            visitor.accept(batch);
            return false;
        });
    }

    /** As {@link #forEach}, but ends at the first batch that is wanted; returns whether there is one. */
    static boolean anyMatch(SegmentLease lease, long start, long end, Predicate<RecordBatch> wanted)
            throws IOException {
        try {
            if (lease.isDamaged()) {
                // While a log is opened, the ends of its segments may not be known yet.
                long endOffset = lease.endOffset() > lease.baseOffset() ? lease.endOffset() : SegmentWalk.UNKNOWN_END;
                SegmentBytes bytes = SegmentBytes.of(lease, lease.sizeBytes());
                return anyGoodMatch(
                        new SegmentWalk(bytes, lease.baseOffset(), endOffset, List.of()), start, end, wanted);
            }
            return lease.anyMatch(start, end, wanted);
        } catch (CorruptRecordException | InvalidRecordException e) {
            throw new DamagedSegmentException(lease.condition(), e);
        }
    }

    /** As {@link #anyMatch}, among the trustworthy batches of a walk. */
    static boolean anyGoodMatch(SegmentWalk walk, long start, long end, Predicate<RecordBatch> wanted)
            throws IOException {
        SegmentWalk.Visitor search = new SegmentWalk.Visitor() {
            private boolean found;

            @Override
            public void onBatch(StoredBatch batch) throws IOException {
                found = found
                        || (batch.endOffset() > start && batch.endOffset() <= end && wanted.test(walk.decode(batch)));
            }

            @Override
            public boolean isDone() {
                return found;
            }
        };
        walk.run(search);
        return search.isDone();
    }
}
