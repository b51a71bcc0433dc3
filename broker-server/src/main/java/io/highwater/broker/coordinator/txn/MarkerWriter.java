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
import java.util.Optional;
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
    private final Outcomes outcomes;
    private final int timeoutMs;

    /** Tells how a transaction has ended that lacks its marker. */
    @FunctionalInterface
    public interface Outcomes {
        /** Empty if no coordinator has recorded that; then none will commit it. Fails unless all of them answer. */
        Future<Optional<TransactionResult>> of(Partition partition, ActiveProducer open);
    }

    /** @param timeoutMs how long a marker may wait for the other replicas */
    public MarkerWriter(Partitions partitions, GroupCoordination groups, Outcomes outcomes, int timeoutMs) {
        this.outcomes = outcomes;
        this.partitions = partitions;
        this.groups = groups;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Writes to the partitions that the marker names. Completes when all have it, or cannot have it; never fails.
     *
     * @param timeMs of the markers, or {@link MarkerTimeField#NONE}
     * @return the error of each partition
     */
    public Future<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker, long timeMs) {
        List<Future<Errors>> written = new ArrayList<>();
        for (TopicPartition partition : marker.partitions()) {
            // The records of a transaction have its marker's epoch, or the one before. Older ones belong to another.
            written.add(endOlder(partition, marker.producerId(), marker.producerEpoch() - 1)
                    .compose(error ->
                            error == Errors.NONE ? write(partition, marker, timeMs) : Future.succeededFuture(error)));
        }
        return Future.all(written).map(all -> {
            Map<TopicPartition, Errors> errors = new HashMap<>();
            for (int i = 0; i < written.size(); i++) {
                errors.put(marker.partitions().get(i), written.get(i).result());
            }
            return errors;
        });
    }

    /**
     * Ends a producer's open transaction if it is of an epoch below this one. The marker has the old epoch, so it
     * cannot end a newer transaction, however late it comes.
     */
    Future<Errors> endOlder(TopicPartition name, long producerId, int epoch) {
        Partition partition = partitions.lookup(name.topic(), name.partition()).partition();
        ActiveProducer open = partition == null ? null : partition.producers().openTransaction(producerId);
        if (partition == null
                || open == null
                || open.producerEpoch() >= epoch
                || !partition.role().leading()) {
            return Future.succeededFuture(Errors.NONE);
        }
        return outcomes.of(partition, open)
                .compose(outcome -> end(name, open, open.producerEpoch(), outcome))
                .map(error -> error == Errors.INVALID_PRODUCER_EPOCH ? Errors.NONE : error)
                .otherwise(Errors.NOT_ENOUGH_REPLICAS); // after which Kafka's coordinators send a marker again too
    }

    /**
     * Ends a transaction, unless its producer has written since it was seen like this. Under the older protocol those
     * records may be of a new transaction. Without a recorded outcome, the producer may still be in it: the marker then
     * has the next epoch, so that later records are refused.
     */
    Future<Errors> endOrphan(Partition partition, ActiveProducer seen) {
        return outcomes.of(partition, seen).compose(outcome -> {
            short epoch = (short) Math.min(seen.producerEpoch() + (outcome.isPresent() ? 0 : 1), Short.MAX_VALUE);
            return partition.producers().condemn(seen)
                    ? end(partition.topicPartition(), seen, epoch, outcome)
                    : Future.succeededFuture(Errors.NONE);
        });
    }

    private Future<Errors> end(
            TopicPartition name, ActiveProducer open, short markerEpoch, Optional<TransactionResult> recorded) {
        TransactionResult outcome = recorded.orElse(TransactionResult.ABORT);
        TxnMarkerEntry marker = new TxnMarkerEntry(
                open.producerId(), markerEpoch, Math.max(0, open.coordinatorEpoch()), outcome, List.of(name), (short)
                        0);
        return write(name, marker, MarkerTimeField.NONE).onSuccess(error -> {
            if (error == Errors.NONE) {
                LOG.warn(
                        "[{}] The transaction of producer {} from offset {} is {}, because {}. A power loss can"
                                + " leave such a transaction",
                        name,
                        open.producerId(),
                        open.openTransactionFirstOffset(),
                        outcome == TransactionResult.COMMIT ? "committed" : "aborted",
                        recorded.isPresent() ? "its coordinator has recorded that" : "no coordinator knows it");
            }
        });
    }

    private Future<Errors> write(TopicPartition name, TxnMarkerEntry marker, long timeMs) {
        return name.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                ? writeOffsets(name, marker)
                : writeRecords(name, marker, timeMs);
    }

    private Future<Errors> writeRecords(TopicPartition name, TxnMarkerEntry marker, long timeMs) {
        PartitionLookup lookup = partitions.lookup(name.topic(), name.partition());
        Partition partition = lookup.partition();
        if (partition == null) {
            return Future.succeededFuture(lookup.error());
        }
        ControlRecordType outcome = marker.transactionResult() == TransactionResult.COMMIT
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT;
        MemoryRecords record = MemoryRecords.withEndTransactionMarker(
                timeMs == MarkerTimeField.NONE ? partitions.clock().wallMs() : timeMs,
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
