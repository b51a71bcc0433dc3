package io.highwater.storage.log;

import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.producer.ProducerStates;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What others may ask and tell the producer state of a log. <em>Owner</em> is meant as in {@link PartitionLog}. */
public final class LogProducers {
    private final ProducerStates states;

    LogProducers(ProducerStates states) {
        this.states = states;
    }

    /** Owner. Number of known idempotent producers. */
    public int count() {
        return states.producerCount();
    }

    /** Owner. Whether the producer is among the {@link #active} ones. */
    public boolean knows(long producerId) {
        return states.knows(producerId);
    }

    /** Owner. The known producers of this partition. */
    public List<ActiveProducer> active() {
        return states.producers();
    }

    /** Any thread. False if no transaction is open. */
    public boolean mayHaveTransactions() {
        return states.firstUnstableOffset() != ProducerStates.ALL_STABLE;
    }

    /** Owner. See {@link ProducerStates#inTransaction}. */
    public @Nullable ActiveProducer inTransaction(long producerId) {
        return states.inTransaction(producerId);
    }

    /** Owner. See {@link ProducerStates#condemn}. */
    public boolean condemn(ActiveProducer seen) {
        return states.condemn(seen);
    }

    /** Owner. See {@link ProducerStates#inTransactions}. */
    public List<ActiveProducer> inTransactions() {
        return states.inTransactions();
    }

    /** Owner. See {@link ProducerStates#beginVerification}. */
    public long beginVerification(long producerId, short epoch, int sequence, boolean adds, long nowMs) {
        return states.beginVerification(producerId, epoch, sequence, adds, nowMs);
    }

    /** Owner. See {@link ProducerStates#endVerification}. */
    public void endVerification(long producerId, long guard) {
        states.endVerification(producerId, guard);
    }

    /** Owner. See {@link ProducerStates#weight}. */
    public int weight() {
        return states.weight();
    }

    /** Owner. See {@link ProducerStates#hasRecordsOf}. */
    public boolean hasRecordsOf(long producerId) {
        return states.hasRecordsOf(producerId);
    }

    /** Owner. See {@link ProducerStates#removeThoseWithoutRecords}. */
    public void removeThoseWithoutRecords() {
        states.removeThoseWithoutRecords();
    }

    /** Owner. See {@link ProducerStates#oldestTransaction}. */
    public @Nullable OpenTransaction oldestTransaction(long nowMs) {
        return states.oldestTransaction(nowMs);
    }

    /** Owner. The last batch of each producer, by producer id; a copy. */
    public Map<Long, LastBatch> lastBatches() {
        return states.lastBatches();
    }

    /** Any thread. {@code producer.id.expiration.ms} has changed. */
    public void expireAfter(long idleMs) {
        states.expireAfter(idleMs);
    }

    /** Owner. Removes producers that have written nothing for {@code producer.id.expiration.ms}. */
    public void removeExpired(long nowMs) {
        states.removeExpired(nowMs);
    }
}
