package io.highwater.coordination.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.jspecify.annotations.Nullable;

/** Writes what the library has decided, in the leader epoch in which it did. Called on the library's event threads. */
final class StateTopicWriter implements PartitionWriter {
    private static final long NO_GUARD = 0;

    private final StateTopic topic;
    private final LeaderTerms terms;
    private final StateLedger ledger;
    private final Map<Listener, StateTopic.CommitListener> listeners = new ConcurrentHashMap<>();

    /** The topic's own guard for each of the library's that is still in use. */
    private final Map<VerificationGuard, Long> guards = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile @Nullable LogConfig lastConfig;

    StateTopicWriter(StateTopic topic, LeaderTerms terms, StateLedger ledger) {
        this.ledger = ledger;
        this.topic = topic;
        this.terms = terms;
    }

    @Override
    public long append(
            TopicPartition partition, VerificationGuard guard, MemoryRecords batch, short transactionVersion) {
        int leaderEpoch = terms.writingEpoch(partition.partition());
        if (leaderEpoch == LeaderTerms.NONE) {
            throw new NotLeaderOrFollowerException("no longer leader of " + partition);
        }
        long ours = guards.getOrDefault(guard, NO_GUARD);
        long endOffset = topic.append(partition.partition(), leaderEpoch, batch, ours, transactionVersion);
        ledger.onWritten(partition.partition(), batch);
        return endOffset;
    }

    /**
     * The library asks for one value of it, once a batch; parsing a new one each time would cost more than the batch.
     */
    @Override
    public LogConfig config(TopicPartition partition) {
        int maxBatchBytes = topic.maxBatchBytes(partition.partition());
        LogConfig config = lastConfig;
        if (config == null || config.maxMessageSize() != maxBatchBytes) {
            config = new LogConfig(Map.of("max.message.bytes", maxBatchBytes));
            lastConfig = config;
        }
        return config;
    }

    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        StateTopic.CommitListener ours = new RisingHighWatermark(partition, listener);
        listeners.put(listener, ours);
        topic.listen(partition.partition(), terms.writingEpoch(partition.partition()), ours);
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        StateTopic.CommitListener ours = listeners.remove(listener);
        if (ours != null) {
            topic.unlisten(partition.partition(), ours);
        }
    }

    /** Offsets are committed in a transaction. */
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        return topic.verifyTransaction(partition.partition(), transactionalId, producerId, producerEpoch, apiVersion)
                .thenApply(number -> {
                    VerificationGuard guard = new VerificationGuard();
                    guards.put(guard, number);
                    return guard;
                });
    }

    /** Only the coordinator of share groups deletes records. */
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long beforeOffset) {
        return topic.deleteRecords(partition.partition(), terms.writingEpoch(partition.partition()), beforeOffset);
    }

    /** Passes on high watermarks that rise. The library breaks on one that falls, as when two calls overtake each other. */
    private static final class RisingHighWatermark implements StateTopic.CommitListener {
        private final TopicPartition partition;
        private final Listener listener;
        private long highest = -1;

        RisingHighWatermark(TopicPartition partition, Listener listener) {
            this.partition = partition;
            this.listener = listener;
        }

        @Override
        public synchronized void onCommitted(int number, long highWatermark) {
            if (highWatermark > highest) {
                highest = highWatermark;
                listener.onHighWatermarkUpdated(partition, highWatermark);
            }
        }
    }
}
