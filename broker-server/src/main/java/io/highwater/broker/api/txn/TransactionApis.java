package io.highwater.broker.api.txn;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.coordinator.txn.MarkerWriter;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.txn.TransactionCoordination;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** All handlers of this package on their way into a router. */
public final class TransactionApis {
    private TransactionApis() {}

    /**
     * Adds them.
     *
     * @param image the newest
     * @param markers writes to the partitions led here
     * @param createOffsetsTopic does not wait
     */
    public static void addTo(
            RequestRouter.Builder router,
            TransactionCoordination transactions,
            MarkerWriter markers,
            Supplier<ClusterImage> image,
            Runnable createOffsetsTopic) {
        PartitionsPerRequest named = new PartitionsPerRequest(image);
        router.handle(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        AddPartitionsToTxnRequestData.class,
                        named.limit(
                                AddPartitionsToTxnRequestData::v3AndBelowTopics, AddPartitionsToTxnTopic::partitions),
                        new AddPartitionsToTxnHandler(transactions, image))
                .handle(
                        ApiKeys.ADD_OFFSETS_TO_TXN,
                        AddOffsetsToTxnRequestData.class,
                        mayWrite(AddOffsetsToTxnRequestData::transactionalId)
                                .and(AccessRule.group(AclOperation.READ, AddOffsetsToTxnRequestData::groupId)),
                        addOffsets(transactions, image, createOffsetsTopic))
                .handle(
                        ApiKeys.END_TXN,
                        EndTxnRequestData.class,
                        mayWrite(EndTxnRequestData::transactionalId),
                        (request, body) -> answer(transactions.endTransaction(body, request.version())))
                .handle(
                        ApiKeys.WRITE_TXN_MARKERS,
                        WriteTxnMarkersRequestData.class,
                        AccessRule.<WriteTxnMarkersRequestData>cluster(AclOperation.ALTER)
                                .unlessOnCluster(AclOperation.CLUSTER_ACTION),
                        new WriteTxnMarkersHandler(markers))
                .handle(
                        ApiKeys.LIST_TRANSACTIONS,
                        ListTransactionsRequestData.class,
                        AccessRule.handlerAsks(),
                        (request, body) -> answer(transactions
                                .list(body)
                                .thenApplyAsync(
                                        all -> {
                                            all.transactionStates()
                                                    .removeIf(state -> !mayDescribe(request, state.transactionalId()));
                                            return all;
                                        },
                                        request.authorizerThreads())))
                .handle(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        DescribeTransactionsRequestData.class,
                        AccessRule.handlerAsks(),
                        new DescribeTransactionsHandler(transactions));
    }

    private static <Q extends ApiMessage> AccessRule<Q> mayWrite(Function<Q, String> transactionalId) {
        return AccessRule.all(body -> List.of(Access.toTransactions(AclOperation.WRITE, transactionalId.apply(body))));
    }

    /** For lists: what is not allowed is left out. */
    private static boolean mayDescribe(ApiRequest request, String transactionalId) {
        return request.wouldAllow(Access.toTransactions(AclOperation.DESCRIBE, transactionalId));
    }

    private static ApiHandler<AddOffsetsToTxnRequestData> addOffsets(
            TransactionCoordination transactions, Supplier<ClusterImage> image, Runnable createOffsetsTopic) {
        return (request, body) -> {
            var topic = image.get().topic(Topic.GROUP_METADATA_TOPIC_NAME);
            if (topic == null) {
                createOffsetsTopic.run(); // the client looks for the group's coordinator only after this request
                return Future.succeededFuture(
                        new AddOffsetsToTxnResponseData().setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
            }
            int partition =
                    StateTopic.partitionFor(body.groupId(), topic.partitions().size());
            return answer(transactions
                    .addOffsets(
                            body.transactionalId(),
                            body.producerId(),
                            body.producerEpoch(),
                            new TopicPartition(topic.name(), partition),
                            request.version())
                    .thenApply(error -> new AddOffsetsToTxnResponseData().setErrorCode(error.code())));
        };
    }

    static Future<@Nullable ApiMessage> answer(CompletionStage<? extends ApiMessage> answer) {
        return Future.fromCompletionStage(answer).map(message -> message);
    }
}
