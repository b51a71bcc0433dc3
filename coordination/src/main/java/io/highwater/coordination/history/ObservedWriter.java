package io.highwater.coordination.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Shows the history the records that the coordinator has written. */
record ObservedWriter(PartitionWriter writer, GroupHistory history) implements PartitionWriter {
    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();

    @Override
    public long append(
            TopicPartition partition, VerificationGuard guard, MemoryRecords batch, short transactionVersion) {
        long endOffset = writer.append(partition, guard, batch, transactionVersion);
        history.onWritten(partition.partition(), () -> decode(batch));
        return endOffset;
    }

    /** A key begins with the type of its record. Transactions write only offsets. */
    private static List<CoordinatorRecord> decode(MemoryRecords written) {
        List<CoordinatorRecord> records = new ArrayList<>();
        for (RecordBatch batch : written.batches()) {
            if (!batch.isTransactional()) {
                for (Record record : batch) {
                    ByteBuffer key = record.key();
                    if (TrackedPartition.looksAt(key.getShort(key.position()))) {
                        records.add(SERDE.deserialize(key, record.value()));
                    }
                }
            }
        }
        return records;
    }

    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        writer.registerListener(partition, listener);
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        writer.deregisterListener(partition, listener);
    }

    @Override
    public LogConfig config(TopicPartition partition) {
        return writer.config(partition);
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        return writer.maybeStartTransactionVerification(
                partition, transactionalId, producerId, producerEpoch, apiVersion);
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long beforeOffset) {
        return writer.deleteRecords(partition, beforeOffset);
    }
}
