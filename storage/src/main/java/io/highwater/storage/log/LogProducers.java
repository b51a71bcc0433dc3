package io.highwater.storage.log;

import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.producer.ProducerStates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the owner of a {@link PartitionLog} may ask and tell the state of its producers. */
public final class LogProducers implements ProducerQueries {
    private final ProducerStates states;

    LogProducers(ProducerStates states) {
        this.states = states;
    }

    @Override
    public boolean knows(long producerId) {
        return states.knows(producerId);
    }

    @Override
    public List<ActiveProducer> active() {
        return states.producers();
    }

    @Override
    public @Nullable ActiveProducer inTransaction(long producerId) {
        return states.inTransaction(producerId);
    }

    /** See {@link ProducerStates#condemn}. */
    public boolean condemn(ActiveProducer seen) {
        return states.condemn(seen);
    }

    @Override
    public List<ActiveProducer> inTransactions() {
        return states.inTransactions();
    }

    /** See {@link ProducerStates#beginVerification}. */
    public long beginVerification(long producerId, short epoch, int sequence, boolean adds, long nowMs) {
        return states.beginVerification(producerId, epoch, sequence, adds, nowMs);
    }

    /** See {@link ProducerStates#endVerification}. */
    public void endVerification(long producerId, long guard) {
        states.endVerification(producerId, guard);
    }

    @Override
    public boolean hasRecordsOf(long producerId) {
        return states.hasRecordsOf(producerId);
    }

    /** See {@link ProducerStates#removeThoseWithoutRecords}. */
    public void removeThoseWithoutRecords() {
        states.removeThoseWithoutRecords();
    }

    @Override
    public @Nullable OpenTransaction oldestTransaction(long nowMs) {
        return states.oldestTransaction(nowMs);
    }

    @Override
    public Map<Long, LastBatch> lastBatches() {
        return states.lastBatches();
    }

    /** Removes producers that have written nothing for {@code producer.id.expiration.ms}. */
    public void removeExpired(long nowMs) {
        states.removeExpired(nowMs);
    }
}
