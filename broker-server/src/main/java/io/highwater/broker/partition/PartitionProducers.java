package io.highwater.broker.partition;

import io.highwater.scheduling.Clock;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.log.ProducerQueries;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.producer.VerificationGuards;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica knows of the idempotent and transactional producers that write to it. While its log is truncated or
 * closed, it knows none. Any thread.
 */
public final class PartitionProducers {
    private final PartitionLock lock;
    private final SharedLog shared;
    private final Clock clock;

    PartitionProducers(PartitionLock lock, SharedLog shared, Clock clock) {
        this.lock = lock;
        this.shared = shared;
        this.clock = clock;
    }

    /** All that it knows. */
    public List<ActiveProducer> active() {
        return lock.askProducers(List.of(), ProducerQueries::active);
    }

    /** Whether the producer is among the {@link #active} ones. */
    public boolean knows(long producerId) {
        return lock.askProducers(false, producers -> producers.knows(producerId));
    }

    /** The same, unless it is only known from markers. */
    public boolean hasRecordsOf(long producerId) {
        return lock.askProducers(false, producers -> producers.hasRecordsOf(producerId));
    }

    /** Forgets the producers that are only known from markers. */
    public void forgetThoseWithoutRecords() {
        lock.maintainLog((log, role) -> {
            log.producers().removeThoseWithoutRecords();
            return Completions.NOTHING;
        });
    }

    /** The open transaction that holds back the last stable offset; null if there is none. */
    public @Nullable OpenTransaction oldestTransaction() {
        long wallMs = clock.wallMs();
        return lock.findInProducers(producers -> producers.oldestTransaction(wallMs));
    }

    /**
     * A producer wants to write in a transaction: the guard to write with, see {@link VerificationGuards}. If it is not
     * NONE, the transaction's coordinator has to be asked first.
     *
     * @param adds whether the question adds the partition to the transaction
     */
    public long beginVerification(long producerId, short epoch, int sequence, boolean adds) {
        long wallMs = clock.wallMs();
        return lock.changeLog(
                VerificationGuards.NONE,
                (log, role, nowMs) ->
                        Changed.only(log.producers().beginVerification(producerId, epoch, sequence, adds, wallMs)));
    }

    /** The write of one {@link #beginVerification} is over, whatever became of it. */
    public void endVerification(long producerId, long guard) {
        lock.maintainLog((log, role) -> {
            log.producers().endVerification(producerId, guard);
            return Completions.NOTHING;
        });
    }

    /** The producers that have a transaction open. None while damaged records may hide a marker. */
    public List<ActiveProducer> openTransactions() {
        return mayTellTransactions() ? lock.askProducers(List.of(), ProducerQueries::inTransactions) : List.of();
    }

    /** One of the {@link #openTransactions}, or null. */
    public @Nullable ActiveProducer openTransaction(long producerId) {
        return mayTellTransactions() ? lock.findInProducers(producers -> producers.inTransaction(producerId)) : null;
    }

    /** For one of the {@link #openTransactions}; see {@link io.highwater.storage.producer.ProducerStates#condemn}. */
    public boolean condemn(ActiveProducer seen) {
        return mayTellTransactions()
                && lock.changeLog(
                        false,
                        (log, role, nowMs) -> Changed.only(log.producers().condemn(seen)));
    }

    private boolean mayTellTransactions() {
        return shared.mayHaveTransactions()
                && shared.damage().list().stream()
                        .noneMatch(damage -> damage.kind() == Damage.Kind.RECORDS && !damage.isEmpty());
    }
}
