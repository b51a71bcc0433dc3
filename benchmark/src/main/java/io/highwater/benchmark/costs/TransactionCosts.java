package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;
import static io.highwater.benchmark.costs.CostRequests.byPartition;
import static io.highwater.benchmark.costs.CostRequests.initProducerId;
import static io.highwater.benchmark.costs.CostStage.GROUPS;
import static io.highwater.benchmark.costs.CostStage.TWO_NODES;
import static io.highwater.benchmark.costs.Operation.repeated;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;

import io.highwater.benchmark.costs.CostClient.Topic;
import io.highwater.benchmark.costs.CostConnection.Request;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** The rows of transactions. */
final class TransactionCosts {
    private static final String GROUP = "transactional";

    /** The last version of the transactional requests that a client sends with the protocol before Kafka 4.0. */
    private static final int OLDER_VERSION = 3;

    static final List<Cost> ROWS = List.of(
            GROUPS.row(
                    "transaction",
                    "a transaction with records and offsets of %s partitions",
                    10,
                    TransactionCosts::transaction,
                    END_TXN,
                    TXN_OFFSET_COMMIT),
            GROUPS.row(
                    "older-transaction",
                    "a new producer adds %s partitions and a group to a transaction, and aborts",
                    10,
                    TransactionCosts::older,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN),
            GROUPS.row(
                    "list-transactions",
                    "list and describe %s transactional ids",
                    200,
                    (client, count) -> client.asking(new ListTransactionsRequestData(), describe(ids(client, count))),
                    LIST_TRANSACTIONS,
                    DESCRIBE_TRANSACTIONS),
            TWO_NODES.row("load-transactions", "a new coordinator loads %s transactional ids", 200, (client, count) -> {
                var question = describe(ids(client, count).subList(0, 1));
                return GroupCosts.loading(client, CoordinatorType.TRANSACTION, "__transaction_state", question);
            }));

    private TransactionCosts() {}

    private static Operation transaction(CostClient client, int partitions) throws Exception {
        Topic topic = client.topic(partitions, Map.of());
        var producer =
                client.cluster().clients().producer(Map.of("transactional.id", topic.name(), "retry.backoff.ms", 1));
        producer.initTransactions();
        ConsumerGroupMetadata group =
                client.cluster().clients().consumer(Map.of("group.id", GROUP)).groupMetadata();
        return repeated(() -> {
            producer.beginTransaction();
            topic.each(index -> producer.send(new ProducerRecord<>(topic.name(), index, null, new byte[100])));
            producer.sendOffsetsToTransaction(byPartition(topic, new OffsetAndMetadata(1)), group);
            producer.commitTransaction();
        });
    }

    private static Operation older(CostClient client, int partitions) throws Exception {
        Topic topic = client.topic(partitions, Map.of());
        String id = topic.name();
        client.coordinator(CoordinatorType.GROUP, GROUP);
        CostConnection node = client.node(client.coordinator(CoordinatorType.TRANSACTION, id));
        return repeated(() -> {
            var producer = ((InitProducerIdResponse) node.ask(initProducerId(id))).data();
            var add = new AddPartitionsToTxnRequestData()
                    .setV3AndBelowTransactionalId(id)
                    .setV3AndBelowProducerId(producer.producerId())
                    .setV3AndBelowProducerEpoch(producer.producerEpoch());
            add.v3AndBelowTopics()
                    .add(new AddPartitionsToTxnTopic().setName(topic.name()).setPartitions(topic.each(index -> index)));
            var addGroup = new AddOffsetsToTxnRequestData()
                    .setTransactionalId(id)
                    .setGroupId(GROUP)
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch());
            var abort = new EndTxnRequestData()
                    .setTransactionalId(id)
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch());
            for (ApiMessage request : List.of(add, addGroup, abort)) {
                node.ask(Request.of(request, OLDER_VERSION));
            }
        });
    }

    private static List<String> ids(CostClient client, int count) throws Exception {
        List<String> ids = numbered(count, number -> "id-" + number);
        CostConnection node = client.node(client.coordinator(CoordinatorType.TRANSACTION, ids.get(0)));
        for (int number : client.missing("transactional ids", count)) {
            node.ask(initProducerId(ids.get(number)));
        }
        return ids;
    }

    private static DescribeTransactionsRequestData describe(List<String> ids) {
        return new DescribeTransactionsRequestData().setTransactionalIds(ids);
    }
}
