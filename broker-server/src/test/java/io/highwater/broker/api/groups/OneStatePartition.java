package io.highwater.broker.api.groups;

import io.highwater.coordination.runtime.StateTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** A state topic of one partition. It takes everything, commits it at once and is never read back. */
public final class OneStatePartition implements StateTopic {
    private final List<CommitListener> listeners = new ArrayList<>();
    private long endOffset;

    @Override
    public synchronized long append(
            int partition, int leaderEpoch, MemoryRecords batch, long guard, short transactionVersion) {
        for (MutableRecordBatch part : batch.batches()) {
            endOffset += part.lastOffset() - part.baseOffset() + 1;
        }
        listeners.forEach(listener -> listener.onCommitted(partition, endOffset));
        return endOffset;
    }

    @Override
    public CompletableFuture<Long> verifyTransaction(
            int partition, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        return CompletableFuture.completedFuture(1L);
    }

    @Override
    public MemoryRecords read(int partition, int leaderEpoch, long offset, int maxBytes) {
        return MemoryRecords.EMPTY;
    }

    @Override
    public synchronized Extent extent(int partition, int leaderEpoch) {
        return new Extent(0, endOffset, endOffset);
    }

    @Override
    public CompletableFuture<Void> deleteRecords(int partition, int leaderEpoch, long beforeOffset) {
        throw new UnsupportedOperationException("only the share coordinator deletes records");
    }

    @Override
    public int maxBatchBytes(int partition) {
        return 1_048_588;
    }

    @Override
    public synchronized void listen(int partition, int leaderEpoch, CommitListener listener) {
        listeners.add(listener);
        listener.onCommitted(partition, endOffset);
    }

    @Override
    public synchronized void unlisten(int partition, CommitListener listener) {
        listeners.remove(listener);
    }
}
