package io.highwater.storage.producer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Batches of the log that the producers' state may not have seen. Collected in order, without the partition's lock. */
public final class MissedBatches {
    /** By producer id, its last ones. */
    final Map<Long, Deque<ProducerBatch>> batches = new HashMap<>();

    /** By producer id, its last one. */
    final Map<Long, TransactionMarker> markers = new HashMap<>();

    /** Keeps no reference to the batch. */
    public void add(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return;
        }
        if (batch.isControlBatch()) {
            TransactionMarker marker = TransactionMarker.of(batch);
            if (marker != null) {
                markers.put(batch.producerId(), marker);
            }
            return;
        }
        Deque<ProducerBatch> last = batches.computeIfAbsent(batch.producerId(), none -> new ArrayDeque<>());
        last.add(ProducerBatch.of(batch));
        if (last.size() > ProducerState.MAX_BATCHES) {
            last.remove();
        }
    }
}
