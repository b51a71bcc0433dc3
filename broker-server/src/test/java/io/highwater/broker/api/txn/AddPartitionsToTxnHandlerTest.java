package io.highwater.broker.api.txn;

import static io.highwater.broker.api.TestCluster.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Requests;
import io.highwater.broker.api.groups.CoordinatorTopics;
import io.highwater.broker.api.groups.OneStatePartition;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.coordination.txn.TransactionCoordination;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Over the real coordinator, and one partition of its state topic in memory. */
class AddPartitionsToTxnHandlerTest {
    private static final String ID = "transfers";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition SECRET = new TopicPartition("secret", 0);
    private static final TopicPartition NOTHING = new TopicPartition("nothing", 0);

    private final AtomicLong producerIds = new AtomicLong();
    private final TransactionCoordination transactions = new TransactionCoordination(
            Map.of(),
            new OneStatePartition(),
            marker -> CompletableFuture.completedFuture(Map.of()),
            producerIds::getAndIncrement,
            () -> (short) 2);
    private final ClusterImage image = new ImageBuilder()
            .topic(topic("orders", 1, 1))
            .topic(topic("secret", 1, 1))
            .topic(topic("__transaction_state", 1, 1))
            .build();
    private InitProducerIdResponseData producer = new InitProducerIdResponseData();

    @BeforeEach
    void lead() {
        CoordinatorTopics.publish(image, transactions);
        transactions.onElections(Map.of(0, 0));
        await().until(() -> {
            producer = transactions
                    .initProducerId(
                            new InitProducerIdRequestData()
                                    .setTransactionalId(ID)
                                    .setTransactionTimeoutMs(60_000),
                            (short) 5)
                    .join();
            return producer.errorCode() == Errors.NONE.code();
        });
    }

    @AfterEach
    void close() {
        transactions.close();
    }

    @Test
    void nothingIsAddedIfOnePartitionDoesNotExist() {
        assertThat(add(Authorizer.ALLOWS_EVERYTHING, ORDERS, NOTHING))
                .isEqualTo(Map.of(ORDERS, Errors.OPERATION_NOT_ATTEMPTED, NOTHING, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(state()).isEqualTo("Empty");

        assertThat(add(Authorizer.ALLOWS_EVERYTHING, ORDERS)).isEqualTo(Map.of(ORDERS, Errors.NONE));
        assertThat(state()).isEqualTo("Ongoing");
    }

    @Test
    void nothingIsAddedIfTheClientMayNotWriteToOnePartition() {
        Authorizer noSecrets = Requests.allowing(access -> !access.name().equals("secret"));

        assertThat(add(noSecrets, ORDERS, SECRET))
                .isEqualTo(Map.of(ORDERS, Errors.OPERATION_NOT_ATTEMPTED, SECRET, Errors.TOPIC_AUTHORIZATION_FAILED));
        assertThat(state()).isEqualTo("Empty");
    }

    private Map<TopicPartition, Errors> add(Authorizer authorizer, TopicPartition... partitions) {
        AddPartitionsToTxnRequestData body = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(ID)
                .setV3AndBelowProducerId(producer.producerId())
                .setV3AndBelowProducerEpoch(producer.producerEpoch());
        for (TopicPartition partition : partitions) {
            body.v3AndBelowTopics()
                    .add(new AddPartitionsToTxnTopic()
                            .setName(partition.topic())
                            .setPartitions(List.of(partition.partition())));
        }
        var answer = (AddPartitionsToTxnResponseData)
                Objects.requireNonNull(new AddPartitionsToTxnHandler(transactions, () -> image)
                        .handle(Requests.request(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, body, authorizer), body)
                        .await());
        return AddPartitionsToTxnResponse.errorsForTransaction(answer.resultsByTopicV3AndBelow());
    }

    private String state() {
        return transactions.describe(ID).join().transactionState();
    }
}
