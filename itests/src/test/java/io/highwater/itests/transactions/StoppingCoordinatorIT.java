package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** librdkafka can hang if its coordinator leaves the metadata before it has answered NOT_COORDINATOR. */
@Tag("long")
class StoppingCoordinatorIT {
    private static final short LIBRDKAFKAS_VERSION = 3;

    @Test
    void itStaysInTheMetadataAsLongAsKafkaDoes() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .topic("orders", 1)
                .config("offsets.topic.num.partitions", "1")
                .start()) {
            try (KafkaConsumer<String, String> consumer =
                    Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", "readers"))) {
                consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
            }
            TestBroker coordinator = cluster.leaderOf("__consumer_offsets", 0);
            TestBroker other = cluster.broker(coordinator.id() % 3 + 1);
            assertThat(errorsOfACommit(coordinator)).doesNotContainKey(Errors.NOT_COORDINATOR);

            long begun = System.nanoTime();
            Background<Boolean> stop = new Background<>(() -> {
                coordinator.stop();
                return true;
            });
            await().until(() -> !lists(other, coordinator));

            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofSeconds(2));
            stop.result();
            assertThat(cluster.leaderOf("__consumer_offsets", 0)).isNotSameAs(coordinator);
        }
    }

    private static Map<Errors, Integer> errorsOfACommit(TestBroker broker) {
        TxnOffsetCommitRequestData commit = new TxnOffsetCommitRequestData()
                .setTransactionalId("job")
                .setGroupId("readers")
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName("orders")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()))));
        return RawRequests.ask(
                        broker, new TxnOffsetCommitRequest(commit, LIBRDKAFKAS_VERSION), TxnOffsetCommitResponse.class)
                .errorCounts();
    }

    private static boolean lists(TestBroker asked, TestBroker listed) {
        return RawRequests.ask(asked, MetadataRequest.Builder.allTopics().build(), MetadataResponse.class)
                .brokersById()
                .containsKey(listed.id());
    }
}
