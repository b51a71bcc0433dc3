package io.highwater.broker.interleaving.judge;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** A record as a reader gets it. Its value begins with the {@link Fate} that its writer has in mind for it. */
public record SeenRecord(long offset, int leaderEpoch, String value) {
    /** What a {@code read_committed} consumer does with a record once it is committed. */
    public enum Fate {
        /** Gets it. */
        KEPT,
        /** Gets it, unless compaction has removed it. */
        REPLACED,
        /** Never gets it. */
        ABORTED
    }

    /** Without the markers. */
    public static List<SeenRecord> of(Iterable<? extends RecordBatch> batches) {
        List<SeenRecord> seen = new ArrayList<>();
        for (RecordBatch batch : batches) {
            for (Record record : batch.isControlBatch() ? List.<Record>of() : batch) {
                seen.add(new SeenRecord(record.offset(), batch.partitionLeaderEpoch(), Utils.utf8(record.value())));
            }
        }
        return seen;
    }

    public boolean isAborted() {
        return value.startsWith(Fate.ABORTED.name());
    }
}
