package io.highwater.coordination.txn;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.jspecify.annotations.Nullable;

/**
 * The state of one transactional id: its last record in the log. Immutable; each transition gives the record of the
 * next state, and only its replay makes it the state of the id.
 */
final class TransactionState {
    /** From this version of a client's transactions on, each end of a transaction gives the producer a new epoch. */
    static final short BUMPS_EPOCH = 2;

    private static final long NO_PRODUCER = -1;
    private static final long NOT_STARTED = -1;

    private final TransactionLogValue value;
    private final Set<TopicPartition> partitions;

    TransactionState(TransactionLogValue value) {
        this.value = value;
        this.partitions = partitionsOf(value.transactionPartitions());
    }

    private static Set<TopicPartition> partitionsOf(@Nullable List<PartitionsSchema> topics) {
        Set<TopicPartition> partitions = new HashSet<>();
        if (topics != null) {
            topics.forEach(topic ->
                    topic.partitionIds().forEach(index -> partitions.add(new TopicPartition(topic.topic(), index))));
        }
        return partitions.isEmpty() ? Set.of() : partitions;
    }

    // -- what it says

    TransactionStatus status() {
        return TransactionStatus.of(value.transactionStatus());
    }

    /** The valid producer; while the transaction is prepared, the one of its markers. */
    Producer producer() {
        return new Producer(value.producerId(), value.producerEpoch());
    }

    /** The producer id before the last transition. */
    long previousProducerId() {
        return value.previousProducerId();
    }

    Set<TopicPartition> partitions() {
        return partitions;
    }

    int timeoutMs() {
        return value.transactionTimeoutMs();
    }

    /** When its transaction began; -1 if the id had none. */
    long startedAtMs() {
        return value.transactionStartTimestampMs();
    }

    long updatedAtMs() {
        return value.transactionLastUpdateTimestampMs();
    }

    /** Version of the rules by which the client ends the present transaction, or ended the last one. */
    short clientVersion() {
        return value.clientTransactionVersion();
    }

    /** Whether that producer has the new producer id from EndTxn, which is valid once the markers are written. */
    boolean isNext(Producer producer) {
        return value.nextProducerId() != NO_PRODUCER && status().isPrepared() && producer.equals(afterCompletion());
    }

    /** Whether that producer may write in a transaction now; else the error. */
    Errors mayWrite(Producer producer) {
        if (isNext(producer)) {
            return Errors.CONCURRENT_TRANSACTIONS;
        }
        if (producer.id() != producer().id()) {
            return Errors.INVALID_PRODUCER_ID_MAPPING;
        }
        if (producer.epoch() != producer().epoch()) {
            return Errors.PRODUCER_FENCED;
        }
        return status().isPrepared() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE;
    }

    boolean hasTimedOut(long nowMs) {
        return status() == TransactionStatus.ONGOING
                && timeoutMs() != Integer.MAX_VALUE // a transaction of two phases, which waits for its own coordinator
                && startedAtMs() + timeoutMs() < nowMs;
    }

    boolean hasExpired(long nowMs, long expirationMs) {
        return (status() == TransactionStatus.EMPTY || status().isComplete()) && updatedAtMs() + expirationMs <= nowMs;
    }

    /** Whether both stand for one and the same record, not only for equal ones. */
    @SuppressWarnings("ReferenceEquality") // two transactions of an old client can have equal records
    boolean isSameRecordAs(TransactionState other) {
        return value == other.value;
    }

    // -- transitions

    /** A producer takes the id. */
    static TransactionLogValue created(Producer producer, int timeoutMs, long nowMs) {
        return new TransactionLogValue()
                .setProducerId(producer.id())
                .setPreviousProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setTransactionTimeoutMs(timeoutMs)
                .setTransactionStatus(TransactionStatus.EMPTY.number())
                .setTransactionPartitions(null)
                .setTransactionStartTimestampMs(NOT_STARTED)
                .setTransactionLastUpdateTimestampMs(nowMs);
    }

    /** A producer takes the id over, or goes on with it. */
    TransactionLogValue initialized(Producer producer, int timeoutMs, long nowMs) {
        return next(TransactionStatus.EMPTY, producer, nowMs)
                .setTransactionTimeoutMs(timeoutMs)
                .setTransactionPartitions(null)
                .setTransactionStartTimestampMs(NOT_STARTED);
    }

    /** The transaction writes to these partitions too; begins it if there is none. */
    TransactionLogValue with(Collection<TopicPartition> added, short newClientVersion, long nowMs) {
        Set<TopicPartition> all = new HashSet<>(partitions);
        all.addAll(added);
        return next(TransactionStatus.ONGOING, producer(), nowMs)
                .setTransactionPartitions(topicsOf(all))
                .setTransactionStartTimestampMs(status() == TransactionStatus.ONGOING ? startedAtMs() : nowMs)
                .setClientTransactionVersion(newClientVersion);
    }

    /** As if its record lacked these partitions. */
    TransactionState without(Set<TopicPartition> unused) {
        Set<TopicPartition> rest = new HashSet<>(partitions);
        rest.removeAll(unused);
        return new TransactionState(copy().setTransactionPartitions(topicsOf(rest)));
    }

    /**
     * The outcome is decided; the markers say so to the partitions.
     *
     * @param markers the producer that the markers name: no older epoch can write behind them
     * @param nextProducerId with which the client goes on, if no epoch is left for it
     */
    TransactionLogValue prepared(
            TransactionResult result,
            Producer markers,
            @Nullable Long nextProducerId,
            short newClientVersion,
            long nowMs) {
        return next(
                        result == TransactionResult.COMMIT
                                ? TransactionStatus.PREPARE_COMMIT
                                : TransactionStatus.PREPARE_ABORT,
                        markers,
                        nowMs)
                .setNextProducerId(nextProducerId == null ? NO_PRODUCER : nextProducerId)
                .setTransactionPartitions(topicsOf(partitions))
                .setTransactionStartTimestampMs(status() == TransactionStatus.ONGOING ? startedAtMs() : nowMs)
                .setClientTransactionVersion(newClientVersion);
    }

    /** All markers are written. */
    TransactionLogValue completed(long nowMs) {
        return next(
                        status() == TransactionStatus.PREPARE_COMMIT
                                ? TransactionStatus.COMPLETE_COMMIT
                                : TransactionStatus.COMPLETE_ABORT,
                        afterCompletion(),
                        nowMs)
                .setNextProducerId(NO_PRODUCER)
                .setTransactionPartitions(List.of());
    }

    /** The same again. */
    TransactionLogValue confirmed(long nowMs) {
        return next(status(), producer(), nowMs);
    }

    /** A record that changes nothing. */
    TransactionLogValue copy() {
        TransactionLogValue copy = value.duplicate();
        copy.unknownTaggedFields().addAll(value.unknownTaggedFields());
        return copy;
    }

    /** The producer that is valid once the markers are written. */
    Producer afterCompletion() {
        return value.nextProducerId() == NO_PRODUCER ? producer() : new Producer(value.nextProducerId(), (short) 0);
    }

    private TransactionLogValue next(TransactionStatus status, Producer producer, long nowMs) {
        return value.duplicate()
                .setPreviousProducerId(value.producerId())
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setTransactionStatus(status.number())
                .setTransactionLastUpdateTimestampMs(nowMs);
    }

    private static List<PartitionsSchema> topicsOf(Set<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        return topics.entrySet().stream()
                .map(topic -> new PartitionsSchema().setTopic(topic.getKey()).setPartitionIds(topic.getValue()))
                .toList();
    }
}
