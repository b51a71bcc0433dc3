package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.coordinator.txn.TransactionLevel;
import io.highwater.broker.coordinator.txn.TransactionVerifier;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.storage.producer.VerificationGuards;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Finds out before a transactional Produce is written whether its partitions are in the transaction. Only the first
 * batch of a transaction in a partition needs a question to the coordinator. From v12 on the question adds the
 * partition; before, the client has done so.
 */
final class TransactionCheck {
    private final Partitions partitions;
    private final TransactionVerifier coordinators;
    private final BooleanSupplier verifies;

    /** @param verifies {@code transaction.partition.verification.enable}, for partitions that the client has added */
    TransactionCheck(Partitions partitions, TransactionVerifier coordinators, BooleanSupplier verifies) {
        this.partitions = partitions;
        this.coordinators = coordinators;
        this.verifies = verifies;
    }

    /**
     * What to write with, or why not to write.
     *
     * @param guards by partition, see {@link VerificationGuards}
     * @param errors by partition
     * @param end to be run once, when all batches are written or refused
     */
    record Result(Map<TopicPartition, Long> guards, Map<TopicPartition, Errors> errors, Runnable end) {
        static final Result NOTHING = new Result(Map.of(), Map.of(), () -> {});

        long guard(TopicPartition partition) {
            return guards.getOrDefault(partition, VerificationGuards.NONE);
        }
        /** A partition that was not led here during the check has no guard, so the client has to send its batch again. */
        Errors error(TopicPartition partition, MemoryRecords batch) {
            boolean isUnchecked = ProducedBatch.isTransactional(batch) && !guards.containsKey(partition);
            return errors.getOrDefault(partition, isUnchecked ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.NONE);
        }
    }

    /** The producer that all batches of a request belong to. */
    private record Producer(long id, short epoch) {
        static Producer of(MemoryRecords records) {
            return new Producer(ProducedBatch.producerId(records), ProducedBatch.producerEpoch(records));
        }
    }

    /** Never fails. */
    Future<Result> check(ApiRequest request, ProduceRequestData body, ProduceAccess access) {
        TransactionLevel level = TransactionLevel.ofProduce(request.version());
        boolean adds = level.adds();
        Map<TopicPartition, Long> guards = new HashMap<>();
        Map<TopicPartition, Errors> errors = new HashMap<>();
        Map<TopicPartition, Partition> unknown = new LinkedHashMap<>();
        Producer producer = null;
        for (TopicProduceData topic : body.topicData()) {
            if (access.error(topic) != Errors.NONE) {
                continue;
            }
            for (PartitionProduceData sent : topic.partitionData()) {
                Partition partition = partitions
                        .lookup(topic.name(), topic.topicId(), sent.index())
                        .partition();
                if (partition == null
                        || !partition.role().leading()
                        || !(sent.records() instanceof MemoryRecords records)
                        || !ProducedBatch.isTransactional(records)) {
                    continue;
                }
                TopicPartition name = partition.topicPartition();
                Producer its = Producer.of(records);
                producer = producer == null ? its : producer;
                if (body.transactionalId() == null) {
                    errors.put(name, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
                } else if (!its.equals(producer)) {
                    errors.put(name, Errors.INVALID_PRODUCER_ID_MAPPING);
                } else if (!adds && !verifies.getAsBoolean()) {
                    guards.put(name, VerificationGuards.ANY);
                } else if (!unknown.containsKey(name)) {
                    long guard = partition
                            .producers()
                            .beginVerification(its.id(), its.epoch(), ProducedBatch.baseSequence(records), adds);
                    guards.put(name, guard);
                    if (guard != VerificationGuards.NONE) {
                        unknown.put(name, partition);
                    }
                }
            }
        }
        if (producer == null || unknown.isEmpty()) {
            return Future.succeededFuture(new Result(guards, errors, () -> {}));
        }
        long producerId = producer.id();
        return coordinators
                .ask(body.transactionalId(), producerId, producer.epoch(), List.copyOf(unknown.keySet()), adds)
                .map(answer -> {
                    unknown.keySet().forEach(name -> errors.put(name, asRetriable(level.errorOf(name, answer), adds)));
                    return new Result(
                            guards,
                            errors,
                            () -> unknown.forEach((name, partition) -> partition
                                    .producers()
                                    .endVerification(producerId, Objects.requireNonNull(guards.get(name)))));
                });
    }

    /** A coordinator that cannot be asked is like a replica that is missing: the client sends its records again. */
    private static Errors asRetriable(Errors error, boolean adds) {
        return switch (error) {
            case CONCURRENT_TRANSACTIONS -> adds ? error : Errors.NOT_ENOUGH_REPLICAS;
            case NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR ->
                Errors.NOT_ENOUGH_REPLICAS;
            default -> error;
        };
    }
}
