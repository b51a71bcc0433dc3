package io.highwater.broker.coordinator.txn;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.storage.producer.ActiveProducer;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the end of a transaction to those of its partitions that this broker leads. For the offsets that it commits,
 * the group coordinator does so. Any thread.
 */
public final class MarkerWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerWriter.class);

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
                    marker.transactionResult() == TransactionResult.COMMIT
                            ? commit(partition, marker)
                            : write(partition, marker));
        }
        return Future.all(written).map(all -> {
            Map<TopicPartition, Errors> errors = new HashMap<>();
            for (int i = 0; i < written.size(); i++) {
                errors.put(marker.partitions().get(i), written.get(i).result());
            }
            return errors;
        });
    }

    /** The records of a transaction have its marker's epoch, or the one before. Older ones belong to another. */
    private Future<Errors> commit(TopicPartition name, TxnMarkerEntry marker) {
        return abortOlder(name, marker.producerId(), marker.producerEpoch() - 1)
                .compose(error -> error == Errors.NONE ? write(name, marker) : Future.succeededFuture(error));
    }

    /**
     * Aborts a producer's open transaction if it is of an epoch below this one. The marker has the old epoch, so it
     * cannot end a newer transaction, however late it comes.
     */
    Future<Errors> abortOlder(TopicPartition name, long producerId, int epoch) {
        ActiveProducer open = find(name, producerId);
        if (open == null || open.producerEpoch() >= epoch) {
            return Future.succeededFuture(Errors.NONE);
        }
        return abort(name, open, open.producerEpoch(), "its producer has gone on to a later one")
                .map(error -> error == Errors.INVALID_PRODUCER_EPOCH ? Errors.NONE : error);
    }

    /**
     * Aborts a transaction, unless its producer has written since it was seen like this. Under the older protocol those
     * records may be of a new transaction. The marker has the next epoch, so that later ones are refused.
     */
    Future<Errors> abortOrphan(Partition partition, ActiveProducer seen) {
        if (!partition.leaderSide().condemn(seen)) {
            return Future.succeededFuture(Errors.NONE);
        }
        short epoch = (short) Math.min(seen.producerEpoch() + 1, Short.MAX_VALUE);
        return abort(partition.topicPartition(), seen, epoch, "no coordinator knows it");
    }

    private @Nullable ActiveProducer find(TopicPartition name, long producerId) {
        Partition partition = partitions.lookup(name.topic(), name.partition()).partition();
        return partition == null ? null : partition.leaderSide().openTransaction(producerId);
    }

    private Future<Errors> abort(TopicPartition name, ActiveProducer open, short markerEpoch, String cause) {
        TxnMarkerEntry marker = new TxnMarkerEntry(
                open.producerId(),
                markerEpoch,
                Math.max(0, open.coordinatorEpoch()),
                TransactionResult.ABORT,
                List.of(name),
                (short) 0);
        return write(name, marker).onSuccess(error -> {
            if (error == Errors.NONE) {
                LOG.warn(
                        "[{}] The transaction of producer {} from offset {} is aborted, because {}. A power loss can"
                                + " leave such a transaction",
                        name,
                        open.producerId(),
                        open.openTransactionFirstOffset(),
                        cause);
            }
        });
    }

    private Future<Errors> write(TopicPartition name, TxnMarkerEntry marker) {
        return name.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                ? writeOffsets(name, marker)
                : writeRecords(name, marker);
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
