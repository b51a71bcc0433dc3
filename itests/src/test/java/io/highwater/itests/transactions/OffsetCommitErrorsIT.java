package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FenceProducersResult;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the coordinator of a transaction refuses, as TxnOffsetCommit reports it. */
@Tag("long")
@Tag("portable")
class OffsetCommitErrorsIT {
    @Test
    void eachVersionGetsOnlyErrorsThatItKnows() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                        .brokers(1)
                        .topic("orders", 1)
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.alterConsumerGroupOffsets(
                            "readers", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            Uuid topicId = admin.describeTopics(List.of("orders"))
                    .allTopicNames()
                    .get()
                    .get("orders")
                    .topicId();
            TxnOffsetCommitRequestData replaced = commitOfNewProducer(admin, topicId);
            TxnOffsetCommitRequestData current = commitOfNewProducer(admin, topicId);
            TestBroker broker = cluster.broker(1);

            for (short version : ApiKeys.TXN_OFFSET_COMMIT.allVersions()) {
                Errors outside = version < 4
                        ? Errors.INVALID_TXN_STATE
                        : version == 4 ? Errors.TRANSACTION_ABORTABLE : Errors.NONE;

                assertThat(errorsOf(broker, replaced, version))
                        .as("a replaced producer, v" + version)
                        .containsOnlyKeys(Errors.INVALID_PRODUCER_EPOCH);
                assertThat(errorsOf(broker, current, version))
                        .as("without AddOffsetsToTxn, v" + version)
                        .containsOnlyKeys(outside);
            }
        }
    }

    private static TxnOffsetCommitRequestData commitOfNewProducer(Admin admin, Uuid topicId) throws Exception {
        FenceProducersResult producer = admin.fenceProducers(List.of("job"));
        return new TxnOffsetCommitRequestData()
                .setTransactionalId("job")
                .setProducerId(producer.producerId("job").get())
                .setProducerEpoch(producer.epochId("job").get())
                .setGroupId("readers")
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName("orders")
                        .setTopicId(topicId)
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()))));
    }

    private static Map<Errors, Integer> errorsOf(TestBroker broker, TxnOffsetCommitRequestData commit, short version) {
        return RawRequests.ask(broker, new TxnOffsetCommitRequest(commit, version), TxnOffsetCommitResponse.class)
                .errorCounts();
    }
}
