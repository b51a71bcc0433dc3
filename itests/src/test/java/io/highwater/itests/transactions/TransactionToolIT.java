package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.itests.rig.ToolRuns;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's tool {@code kafka-transactions}. Leaders do not ask coordinators here, so a transaction can be left hanging. */
@HighwaterCluster(
        brokers = 3,
        config = {
            "transaction.state.log.num.partitions=3",
            "transaction.partition.verification.enable=false",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms=3600000"
        })
@Tag("long")
class TransactionToolIT {
    private static final String ID = "transfers-1";

    private final HighwaterTestCluster cluster;

    TransactionToolIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void hangingTransactionsAreFoundAndAborted() throws Exception {
        TopicPartition partition = new TopicPartition("hanging", 0);
        cluster.createTopic(partition.topic(), List.of(List.of(1, 2, 3)), Map.of());
        writeWithoutCoordinator(partition, 4_000_000);
        writeWithoutCoordinator(partition, 4_000_001);
        assertThat(lastStableOffset(partition)).isZero();

        String abort = "abort --topic hanging --partition 0 ";

        List<String> printed =
                tool("find-hanging --broker-id 1", "find-hanging --broker-id 2", abort + "--start-offset 0");

        for (String found : printed.subList(0, 2)) { // at the leader and at a follower
            assertThat(found)
                    .containsPattern("hanging\\s+0\\s+4000000\\s+0\\s+-1\\s+0\\s")
                    .containsPattern("hanging\\s+0\\s+4000001\\s+0\\s+-1\\s+1\\s");
        }
        assertThat(lastStableOffset(partition)).isEqualTo(1);

        printed = tool(
                abort + "--producer-id 4000001 --producer-epoch 0 --coordinator-epoch 0",
                "find-hanging --topic hanging");

        assertThat(lastStableOffset(partition)).isEqualTo(4);
        assertThat(printed.get(1)).doesNotContain("400000");
    }

    @Test
    void openTransactionsAreListedDescribedAndTerminated() {
        cluster.createTopic("open", List.of(List.of(1, 2, 3)), Map.of());
        try (KafkaProducer<String, String> producer = Clients.producer(
                cluster.bootstrapServers(), Map.of("transactional.id", ID, "transaction.timeout.ms", "900000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(new ProducerRecord<>("open", 0, null, "a record"));
            producer.flush();

            List<String> printed = tool(
                    "list --duration-filter 1 --transactional-id-pattern transfers-.*",
                    "list --transactional-id-pattern others-.*",
                    "list --duration-filter 3600000",
                    "describe --transactional-id " + ID,
                    "describe-producers --topic open --partition 0 --broker-id 3",
                    "forceTerminateTransaction --transactionalId " + ID,
                    "describe --transactional-id " + ID);

            assertThat(printed.get(0)).containsPattern(ID + "\\s+\\d\\s+\\d+\\s+Ongoing");
            assertThat(printed.get(1)).doesNotContain(ID);
            assertThat(printed.get(2)).doesNotContain(ID);
            assertThat(printed.get(3)).containsPattern(ID + ".*Ongoing.*\\sopen-0");
            assertThat(printed.get(4)).containsPattern("\\d+\\s+0\\s+-1\\s+0\\s+\\d+\\s+0\\s");
            assertThat(printed.get(6)).contains(ID).doesNotContain("Ongoing");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            producer.close(Duration.ZERO);
        }
    }

    private List<String> tool(String... commands) {
        return ToolRuns.of("org.apache.kafka.tools.TransactionsCommand", cluster.bootstrapServers(), commands);
    }

    private long lastStableOffset(TopicPartition partition) throws Exception {
        return Clients.admin(cluster)
                .listOffsets(
                        Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** As old clients could: with a producer id that no coordinator knows, half an hour ago. */
    private void writeWithoutCoordinator(TopicPartition partition, long producerId) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis() - 1_800_000, null, new byte[10]);
        ProduceRequestData data = new ProduceRequestData()
                .setTransactionalId("gone")
                .setAcks((short) -1)
                .setTimeoutMs(10_000);
        data.topicData()
                .add(new TopicProduceData()
                        .setName(partition.topic())
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition.partition())
                                .setRecords(MemoryRecords.withTransactionalRecords(
                                        Compression.NONE, producerId, (short) 0, 0, record)))));

        ProduceResponse response = RawRequests.ask(
                cluster.broker(1), ProduceRequest.builder(data, true).build(), ProduceResponse.class);

        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
    }
}
