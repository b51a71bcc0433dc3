package io.highwater.coordination.delivery;

import java.util.List;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/** Stores the state of one share partition, and merges updates with the code of Kafka's share coordinator. */
final class SimulatedCoordinator {
    private int leaderEpoch;
    private long startOffset;
    private List<PersisterStateBatch> batches = List.of();

    InFlightRecords read(int epoch, DeliveryLimits limits) {
        leaderEpoch = epoch;
        List<StateBatch> stored = batches.stream()
                .map(batch -> new StateBatch(
                        batch.firstOffset(),
                        batch.lastOffset(),
                        RecordState.of(batch.deliveryState()),
                        batch.deliveryCount()))
                .toList();
        return new InFlightRecords(startOffset, stored, limits);
    }

    /** False if the writer is fenced. */
    boolean write(int epoch, StateUpdate update) {
        if (epoch < leaderEpoch) {
            return false;
        }
        startOffset = Math.max(startOffset, update.startOffset());
        List<PersisterStateBatch> added = update.batches().stream()
                .map(batch -> new PersisterStateBatch(
                        batch.firstOffset(), batch.lastOffset(), batch.state().id(), (short) batch.deliveryCount()))
                .toList();
        batches = new PersisterStateBatchCombiner(batches, added, startOffset).combineStateBatches();
        return true;
    }

    long startOffset() {
        return startOffset;
    }
}
