package io.highwater.broker.api.records;

import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.coordinator.txn.TransactionVerifier;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.UnconfirmedWrites;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;

/** All handlers of this package on their way into a router. */
public final class RecordsApis {
    private RecordsApis() {}

    /**
     * What producers with transactions need.
     *
     * @param coordination the transactional ids that are coordinated here
     * @param verifier asks the coordinators of others
     * @param verifies {@code transaction.partition.verification.enable}
     */
    public record TransactionServices(
            TransactionCoordination coordination, TransactionVerifier verifier, BooleanSupplier verifies) {}

    /**
     * Adds them.
     *
     * @param image the newest
     * @param batchWorkers check records that take long
     */
    public static void addTo(
            RequestRouter.Builder router,
            Partitions partitions,
            Supplier<ClusterImage> image,
            DiskWorkers disk,
            LongWork longWork,
            Executor batchWorkers,
            ProducerIds producerIds,
            StateLimit limit,
            TransactionServices transactions,
            Supplier<HealthAnswer> health,
            UnconfirmedWrites unconfirmed,
            Clock clock) {
        PartitionsPerRequest named = new PartitionsPerRequest(image);
        ProducerAdmission admission = new ProducerAdmission(limit, partitions::hosted, clock::monotonicMs);
        AwaitingMoves moves = new AwaitingMoves(partitions.movePauses(), partitions.parked(), batchWorkers);
        router.handle(
                        ApiKeys.PRODUCE,
                        ProduceRequestData.class,
                        named.limit(ProduceRequestData::topicData, TopicProduceData::partitionData)
                                .and(AccessRule.all(RecordsApis::transactions)), // the handler checks the topics
                        moves.before(
                                NamedPartitions::ofProduce,
                                new ProduceHandler(
                                        partitions,
                                        image,
                                        batchWorkers,
                                        new TransactionCheck(
                                                partitions, transactions.verifier(), transactions.verifies()),
                                        admission,
                                        unconfirmed)))
                .handle(
                        ApiKeys.LIST_OFFSETS,
                        ListOffsetsRequestData.class,
                        named.limit(ListOffsetsRequestData::topics, ListOffsetsTopic::partitions)
                                .and(AccessRule.each(
                                        ListOffsetsRequestData::topics,
                                        topic -> Access.toTopic(AclOperation.DESCRIBE, topic.name()),
                                        ListOffsetsResponseData::topics)),
                        moves.before(
                                NamedPartitions::ofListOffsets, new ListOffsetsHandler(partitions, disk, longWork)))
                .handle(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        OffsetForLeaderEpochRequestData.class,
                        named.limit(OffsetForLeaderEpochRequestData::topics, OffsetForLeaderTopic::partitions)
                                .and(AccessRule.each(
                                                OffsetForLeaderEpochRequestData::topics,
                                                (OffsetForLeaderTopic topic) ->
                                                        Access.toTopic(AclOperation.DESCRIBE, topic.topic()),
                                                OffsetForLeaderEpochResponseData::topics)
                                        .unlessOnCluster(AclOperation.CLUSTER_ACTION)),
                        moves.before(
                                NamedPartitions::ofOffsetForLeaderEpoch,
                                new OffsetForLeaderEpochHandler(partitions, disk)))
                .handle(
                        ApiKeys.DELETE_RECORDS,
                        DeleteRecordsRequestData.class,
                        named.limit(DeleteRecordsRequestData::topics, DeleteRecordsTopic::partitions)
                                .and(AccessRule.each(
                                        DeleteRecordsRequestData::topics,
                                        topic -> Access.toTopic(AclOperation.DELETE, topic.name()),
                                        DeleteRecordsResponseData::topics)),
                        moves.before(NamedPartitions::ofDeleteRecords, new DeleteRecordsHandler(partitions)))
                .handle(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        DescribeProducersRequestData.class,
                        named.limit(DescribeProducersRequestData::topics, TopicRequest::partitionIndexes)
                                .and(AccessRule.each(
                                        DescribeProducersRequestData::topics,
                                        topic -> Access.toTopic(AclOperation.READ, topic.name()),
                                        DescribeProducersResponseData::topics)),
                        moves.before(
                                NamedPartitions::ofDescribeProducers, new DescribeProducersHandler(partitions, disk)))
                .handle(
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        DescribeLogDirsRequestData.class,
                        DescribeLogDirsHandler.access(),
                        new DescribeLogDirsHandler(partitions, disk, image, health))
                .handle(
                        ApiKeys.ALTER_REPLICA_LOG_DIRS,
                        AlterReplicaLogDirsRequestData.class,
                        named.limit(RecordsApis::topicsOf, AlterReplicaLogDirTopic::partitions)
                                .and(AccessRule.cluster(AclOperation.ALTER)),
                        new AlterReplicaLogDirsHandler(partitions, disk))
                .handle(
                        ApiKeys.INIT_PRODUCER_ID,
                        InitProducerIdRequestData.class,
                        AccessRule.handlerAsks(),
                        new InitProducerIdHandler(
                                producerIds,
                                admission.before(transactions.coordination()),
                                task -> disk.after(
                                        InitProducerIdHandler.LONGEST_WAIT_MS, "a wait for a producer id", task::run)));
    }

    private static List<Access> transactions(ProduceRequestData body) {
        String id = Objects.requireNonNullElse(body.transactionalId(), "");
        return ProducedBatch.isTransactional(body) ? List.of(Access.toTransactions(AclOperation.WRITE, id)) : List.of();
    }

    private static List<AlterReplicaLogDirTopic> topicsOf(AlterReplicaLogDirsRequestData body) {
        return body.dirs().stream()
                .flatMap(directory -> directory.topics().stream())
                .toList();
    }
}
