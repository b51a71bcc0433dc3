package io.highwater.broker.coordinator.txn;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Retry;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;

/** Asks the coordinators of transactions, here or on other brokers. Any thread. */
public final class CoordinatorClient implements TransactionVerifier {
    /** With which brokers ask each other; the coordinator here is asked in the same way. */
    private static final short VERSION = 5;

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Supplier<TransactionCoordination> here;
    private final PeerRequests brokers;
    private final Retry retry;

    /**
     * Has no state of its own.
     *
     * @param here the coordinator on this broker, which is created later
     * @param retry asks again while the transaction before this one still ends
     */
    public CoordinatorClient(
            int nodeId,
            Supplier<ClusterImage> image,
            Supplier<TransactionCoordination> here,
            PeerRequests brokers,
            Retry retry) {
        this.nodeId = nodeId;
        this.image = image;
        this.here = here;
        this.brokers = brokers;
        this.retry = retry;
    }

    @Override
    public Future<Map<TopicPartition, Errors>> ask(
            String transactionalId,
            long producerId,
            short producerEpoch,
            List<TopicPartition> partitions,
            boolean adds) {
        AddPartitionsToTxnTransaction question = new AddPartitionsToTxnTransaction()
                .setTransactionalId(transactionalId)
                .setProducerId(producerId)
                .setProducerEpoch(producerEpoch)
                .setVerifyOnly(!adds);
        partitions.forEach(partition -> add(question, partition));
        return Future.fromCompletionStage(retry.untilAsync(
                retry.clock(),
                () -> askOnce(question, partitions).toCompletionStage(),
                errors -> !adds || !errors.containsValue(Errors.CONCURRENT_TRANSACTIONS)));
    }

    private static void add(AddPartitionsToTxnTransaction question, TopicPartition partition) {
        AddPartitionsToTxnTopic topic = question.topics().find(partition.topic());
        if (topic == null) {
            topic = new AddPartitionsToTxnTopic().setName(partition.topic());
            question.topics().add(topic);
        }
        topic.partitions().add(partition.partition());
    }

    private Future<Map<TopicPartition, Errors>> askOnce(
            AddPartitionsToTxnTransaction question, List<TopicPartition> partitions) {
        int coordinator = coordinatorOf(question.transactionalId());
        if (coordinator < 0) {
            return Future.succeededFuture(all(partitions, Errors.COORDINATOR_NOT_AVAILABLE));
        }
        if (coordinator == nodeId) {
            return Future.fromCompletionStage(here.get().addPartitions(question, VERSION));
        }
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
        request.transactions().add(question.duplicate());
        return brokers.send(coordinator, PeerRequest.of(request, AddPartitionsToTxnResponseData.class))
                .map(answer -> errorsIn(answer, question.transactionalId(), partitions))
                .otherwise(failure -> all(partitions, Errors.NETWORK_EXCEPTION));
    }

    /** Node id of the broker that coordinates an id, -1 if there is none at the moment. */
    private int coordinatorOf(String transactionalId) {
        TopicView topic = image.get().topic(Topic.TRANSACTION_STATE_TOPIC_NAME);
        PartitionView partition = topic == null
                ? null
                : topic.partition(StateTopic.partitionFor(
                        transactionalId, topic.partitions().size()));
        return partition == null ? -1 : partition.leader();
    }

    private static Map<TopicPartition, Errors> errorsIn(
            AddPartitionsToTxnResponseData response, String transactionalId, List<TopicPartition> partitions) {
        if (response.errorCode() != Errors.NONE.code()) {
            return all(partitions, Errors.forCode(response.errorCode()));
        }
        return AddPartitionsToTxnResponse.errorsForTransaction(
                new AddPartitionsToTxnResponse(response).getTransactionTopicResults(transactionalId));
    }

    private static Map<TopicPartition, Errors> all(List<TopicPartition> partitions, Errors error) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, error));
        return errors;
    }
}
