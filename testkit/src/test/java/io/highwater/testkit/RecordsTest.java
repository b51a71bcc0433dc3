package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics of the annotation, and the kit's own reads and writes. */
@HighwaterCluster(
        topics = {"orders", "payments"},
        partitions = 2,
        config = {"auto.create.topics.enable=false", "log.retention.ms=-1"}) // a record has an old time
class RecordsTest {
    private final HighwaterTestCluster cluster;

    RecordsTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void reset() {
        cluster.reset();
    }

    @Test
    void recordsComeByPartitionWithAllTheirParts() throws Exception {
        try (var producer = TestClients.producer(cluster, Map.of("compression.type", "gzip"))) {
            var record = new ProducerRecord<>("orders", 1, 42L, "kéy", "book");
            record.headers().add("via", "post".getBytes(StandardCharsets.UTF_8)).add("none", null);
            producer.send(record).get();
            producer.send(new ProducerRecord<>("orders", 0, null, null)).get();
        }

        List<TestRecord> records = cluster.awaitRecords("orders", 1);

        assertThat(records).extracting(TestRecord::partition).containsExactly(0, 1);
        assertThat(records).extracting(TestRecord::key).containsExactly(null, "kéy");
        assertThat(records).extracting(TestRecord::value).containsExactly(null, "book");
        assertThat(records.get(1).timestamp()).isEqualTo(42);
        assertThat(records.get(1).keyBytes()).hasSize(4);
        assertThat(records.get(1).headers()).containsEntry("via", "post").containsEntry("none", null);
    }

    @Test
    void onlyCommittedTransactionsCountAndAnOpenOneDoesNotSurviveAReset() throws Exception {
        try (var producer = TestClients.producer(cluster, Map.of("transactional.id", "till"))) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", 0, "", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (value.equals("committed")) {
                    producer.commitTransaction();
                }
            }
            assertThat(cluster.awaitRecords("orders", 1))
                    .extracting(TestRecord::value)
                    .containsExactly("committed");

            cluster.reset();
            TestClients.write(cluster, "orders", "a", "b", "c");

            assertThat(cluster.records("orders")).hasSize(3);
        }
    }

    @Test
    void aResetUndoesChangesOfItsTopics() throws Exception {
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        var compact = new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
        TestClients.admin(cluster)
                .incrementalAlterConfigs(Map.of(orders, List.of(compact)))
                .all()
                .get();
        TestClients.admin(cluster)
                .createPartitions(Map.of("payments", NewPartitions.increaseTo(3)))
                .all()
                .get();

        cluster.reset();

        TestClients.write(cluster, "orders", "a compacted topic refuses records without a key");
        assertThat(TestClients.partitionCount(cluster, "payments")).isEqualTo(2);
    }

    @Test
    @HighwaterCluster(topics = "prices", config = "log.cleanup.policy=compact")
    void aResetEmptiesACompactedTopicToo(HighwaterTestCluster compacting, @TempDir Path directory) throws Exception {
        compacting.produce("prices", Files.writeString(directory.resolve("lines"), "book\t7"));

        compacting.reset();

        assertThat(compacting.records("prices")).isEmpty();
    }

    @Test
    void aWaitSeesATopicThatAFileCreates(@TempDir Path directory) throws Exception {
        var waiting = OwnThread.supply(() -> cluster.awaitRecords("later", 2));

        cluster.produce("later", Files.writeString(directory.resolve("lines"), "a\nb\n"));

        assertThat(waiting.get()).extracting(TestRecord::value).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aWaitDoesNotCountRecordsFromBeforeAReset() {
        TestClients.write(cluster, "orders", "old");
        var waiting = OwnThread.supply(() -> cluster.awaitRecords("orders", 2));

        Await.until(
                () -> {
                    cluster.reset();
                    return waiting.isDone();
                },
                Await.TIMEOUT,
                () -> "it still waits");

        assertThatThrownBy(waiting::join).hasMessageContaining("was reset or restored");
    }

    @Test
    void whatIsMissingIsNamed() {
        TestClients.write(cluster, "orders", "book");

        assertThatThrownBy(() -> cluster.records("odrers")).hasMessageContaining("knows the topic odrers");
        assertThatThrownBy(() -> cluster.awaitRecords("odrers", 1, Duration.ZERO))
                .hasMessageContaining("there is no topic odrers");
        assertThatThrownBy(() -> cluster.awaitRecords("orders", 2, Duration.ZERO))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("has 1 of 2 records");
        assertThatThrownBy(() -> cluster.createTopic("orders", 1)).hasMessageContaining("already exists");
        assertThatThrownBy(() -> cluster.createTopic("copies", 1, 2)).hasMessageContaining("replication factor");
    }

    @Test
    @HighwaterCluster(brokers = 3, topics = "orders")
    void noConsumerGetsADamagedBatch(HighwaterTestCluster three) {
        for (String value : List.of("a", "b", "c")) {
            TestClients.write(three, "orders", value);
        }

        DamagedBatch batch = three.leaderOf("orders", 0).damage("orders", 0, 1);

        assertThat(TestClients.read(three, "orders", 3)).containsExactly("a", "b", "c");
        Await.until(batch::isRepaired, Await.TIMEOUT, three::describeLastEvents);
    }
}
