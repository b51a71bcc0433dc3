package io.highwater.broker.coordinator.txn;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;

/**
 * Writes the end of a transaction to those of its partitions that this broker leads. For the offsets that it commits,
 * the group coordinator does so. Any thread.
 */
public final class MarkerWriter {
    private final Partitions partitions;
    private final GroupCoordination groups;
    private final int timeoutMs;

    /** @param timeoutMs how long a marker may wait for the other replicas */
    public MarkerWriter(Partitions partitions, GroupCoordination groups, int timeoutMs) {
        this.partitions = partitions;
        this.groups = groups;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Writes to the partitions that the marker names. Completes when all have it, or cannot have it; never fails.
     *
     * @return the error of each partition
     */
    public Future<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker) {
        List<Future<Errors>> written = new ArrayList<>();
        for (TopicPartition partition : marker.partitions()) {
            written.add(
                    partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                            ? writeOffsets(partition, marker)
                            : writeRecords(partition, marker));
        }
        return Future.all(written).map(all -> {
            Map<TopicPartition, Errors> errors = new HashMap<>();
            for (int i = 0; i < written.size(); i++) {
                errors.put(marker.partitions().get(i), written.get(i).result());
            }
            return errors;
        });
    }

    private Future<Errors> writeRecords(TopicPartition name, TxnMarkerEntry marker) {
        PartitionLookup lookup = partitions.lookup(name.topic(), name.partition());
        Partition partition = lookup.partition();
        if (partition == null) {
            return Future.succeededFuture(lookup.error());
        }
        ControlRecordType outcome = marker.transactionResult() == TransactionResult.COMMIT
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT;
        MemoryRecords record = MemoryRecords.withEndTransactionMarker(
                marker.producerId(),
                marker.producerEpoch(),
                new EndTransactionMarker(outcome, marker.coordinatorEpoch()));
        return partition
                .leaderSide()
                .endTransaction(record, marker.transactionVersion(), timeoutMs)
                .map(appended -> appended.error());
    }

    private Future<Errors> writeOffsets(TopicPartition partition, TxnMarkerEntry marker) {
        CompletableFuture<Errors> written = groups.completeTransaction(partition, marker)
                .handle((done, failure) -> failure == null ? Errors.NONE : errorOf(failure));
        return Future.fromCompletionStage(written);
    }

    /** In the words of a partition: the sender looks for its leader. */
    private static Errors errorOf(Throwable failure) {
        Errors error = Errors.forException(failure instanceof CompletionException ? failure.getCause() : failure);
        return switch (error) {
            case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE ->
                Errors.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }
}
