package io.highwater.cli.client;

import io.highwater.storage.producer.TransactionMarker;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Filters the batches of one fetch response as a consumer does. For one thread. */
public final class AbortedTransactions {
    private final Queue<AbortedTransaction> notReached =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> abortingProducers = new HashSet<>();

    public AbortedTransactions(FetchResponseData.PartitionData data) {
        if (data.abortedTransactions() != null) {
            notReached.addAll(data.abortedTransactions());
        }
    }

    /** False for a marker and for an aborted batch. Call it for each batch of the response, in their order. */
    public boolean isVisible(RecordBatch batch) {
        while (!notReached.isEmpty() && notReached.element().firstOffset() <= batch.lastOffset()) {
            abortingProducers.add(notReached.remove().producerId());
        }
        if (TransactionMarker.isAbort(batch)) {
            abortingProducers.remove(batch.producerId());
        }
        return !batch.isControlBatch() && !(batch.isTransactional() && abortingProducers.contains(batch.producerId()));
    }
}
