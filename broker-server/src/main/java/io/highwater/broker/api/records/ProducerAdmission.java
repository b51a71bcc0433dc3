package io.highwater.broker.api.records;

import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Partition;
import io.highwater.coordination.txn.TransactionCoordination;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new producers and transactional ids while the {@link StateLimit} has no room for them. An idempotent producer
 * gets its id from any broker, and costs nothing until it writes, so its records are refused. Any thread. Hot.
 */
final class ProducerAdmission {
    private static final int MAX_WRITING = 10_000;

    private final StateLimit limit;

    /** Known producers that have written at the limit, latest last. They may use more partitions. Guarded by this. */
    private final Set<Long> writing = new LinkedHashSet<>();

    ProducerAdmission(StateLimit limit) {
        this.limit = limit;
    }

    /** Why the batch is refused, or null. A transaction is never refused halfway. */
    @Nullable
    String refusal(Partition partition, MemoryRecords batch) {
        if (!limit.isFull(StateKind.PRODUCERS)
                || !ProducedBatch.hasProducer(batch)
                || ProducedBatch.isTransactional(batch)) {
            return null;
        }
        long id = ProducedBatch.producerId(batch);
        return admit(id, partition.knowsProducer(id)) || !partition.role().leading()
                ? null
                : limit.refuse(StateKind.PRODUCERS);
    }

    InitProducerIdHandler.Coordinator before(TransactionCoordination coordinator) {
        return (request, version) -> {
            if (!limit.isFull(StateKind.TRANSACTIONAL_IDS) && !limit.isFull(StateKind.PRODUCERS)) {
                return coordinator.initProducerId(request, version);
            }
            return coordinator.describe(request.transactionalId()).thenCompose(found -> {
                if (found.errorCode() != Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) {
                    return coordinator.initProducerId(request, version);
                }
                limit.refuse(StateKind.TRANSACTIONAL_IDS);
                return CompletableFuture.completedFuture(InitProducerIdHandler.refused(StateLimit.ERROR));
            });
        };
    }

    private synchronized boolean admit(long id, boolean isKnown) {
        if (!isKnown) {
            return writing.contains(id) && limit.mayExistingGrow();
        }
        writing.remove(id);
        writing.add(id);
        if (writing.size() > MAX_WRITING) {
            writing.remove(writing.iterator().next());
        }
        return true;
    }
}
