package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that reads elsewhere can be the first to commit offsets. librdkafka then begins with AddOffsetsToTxn. */
@Tag("long")
class FirstOffsetsIT {
    @Test
    void aTransactionGetsOffsetsBeforeAnyConsumerHasLookedForItsGroup() throws Exception {
        try (HighwaterTestCluster cluster =
                        HighwaterTestCluster.builder().brokers(1).start();
                KafkaProducer<String, String> producer =
                        Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "job"))) {
            producer.initTransactions();
            TransactionDescription job = Clients.admin(cluster)
                    .describeTransactions(List.of("job"))
                    .description("job")
                    .get();
            AddOffsetsToTxnRequest request = new AddOffsetsToTxnRequest.Builder(new AddOffsetsToTxnRequestData()
                            .setTransactionalId("job")
                            .setProducerId(job.producerId())
                            .setProducerEpoch((short) job.producerEpoch())
                            .setGroupId("readers"))
                    .build();

            await().untilAsserted(
                            () -> assertThat(RawRequests.ask(cluster.broker(1), request, AddOffsetsToTxnResponse.class)
                                            .errorCounts())
                                    .containsOnlyKeys(Errors.NONE));
        }
    }
}
