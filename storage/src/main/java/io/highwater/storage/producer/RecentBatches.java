package io.highwater.storage.producer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Collects the recent batches of producers from the end of a log, because a snapshot has only the last one. */
public final class RecentBatches {
    private final Map<ProducerIdAndEpoch, Deque<AppendedBatch>> found = new HashMap<>();

    /** Called for the log's batches in order, up to the end offset of the producers' state. */
    public void onBatch(RecordBatch batch) {
        if (!batch.hasProducerId() || batch.isControlBatch()) {
            return;
        }
        Deque<AppendedBatch> recent = found.computeIfAbsent(
                new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch()), producer -> new ArrayDeque<>());
        recent.add(AppendedBatch.of(ProducerBatch.of(batch)));
        if (recent.size() > ProducerState.MAX_BATCHES) {
            recent.remove();
        }
    }

    void addTo(Map<Long, ProducerState> producers) {
        found.forEach((producer, recent) -> {
            ProducerState state = producers.get(producer.id());
            if (state != null && state.epoch == producer.epoch()) {
                state.restore(recent);
            }
        });
    }

    private record ProducerIdAndEpoch(long id, short epoch) {}
}
