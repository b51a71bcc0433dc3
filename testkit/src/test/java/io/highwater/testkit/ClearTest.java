package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@HighwaterCluster
@Tag("long")
@Tag("portable")
class ClearTest {
    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void aTopicStaysEmptyAfterAKillAndItsOffsetsGoOn(String policy, HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic(policy, 1, 1, Map.of("cleanup.policy", policy));
        try (var producer = TestClients.producer(cluster, Map.of())) {
            producer.send(new ProducerRecord<>(policy, "a", "old")).get();

            cluster.clear();
            cluster.broker(1).kill();
            cluster.startAll();

            assertThat(producer.send(new ProducerRecord<>(policy, "b", "new"))
                            .get()
                            .offset())
                    .isEqualTo(1);
            assertThat(cluster.records(policy)).extracting(TestRecord::value).containsExactly("new");
        }
    }

    @Test
    void anOpenTransactionIsAbortedAndAnIdleProducerGoesOn(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("payments", 1);
        try (var open = TestClients.producer(cluster, Map.of("transactional.id", "open"));
                var idle = TestClients.producer(cluster, Map.of("transactional.id", "idle"))) {
            for (var producer : List.of(open, idle)) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("payments", "old")).get();
            }
            idle.commitTransaction();

            cluster.clear();

            idle.beginTransaction();
            idle.send(new ProducerRecord<>("payments", "new")).get();
            idle.commitTransaction();
            assertThat(cluster.awaitRecords("payments", 1))
                    .extracting(TestRecord::value)
                    .containsExactly("new");
            assertThatThrownBy(open::commitTransaction).isInstanceOf(KafkaException.class);
        }
    }

    /** The kit never sees it between two transactions: it begins the next before the kit's question is answered. */
    @Test
    void aProducerThatGoesOnCommittingIsNotFenced(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("steady", 1);
        try (var producer = TestClients.producer(cluster, Map.of("transactional.id", "steady"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("steady", "old")).get();
            Fault question = cluster.requests("LIST_TRANSACTIONS").hold();
            var emptied = OwnThread.run(() -> new TopicEmptying(cluster, TestClients.admin(cluster)).run());
            Await.until(() -> question.hits() > 0, Await.TIMEOUT, () -> "the kit has not asked");

            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("steady", "new")).get();
            question.close();
            emptied.get();

            producer.commitTransaction();
            assertThat(cluster.awaitRecords("steady", 1))
                    .extracting(TestRecord::value)
                    .containsExactly("new");
        }
    }

    @Test
    void theNextTestCreatesAnEmptiedTopicOnceAsItWantsIt(HighwaterTestCluster cluster) {
        cluster.createTopic("orders", 2, 1, Map.of("cleanup.policy", "compact"));

        cluster.clear();

        assertThatThrownBy(() -> cluster.createTopic("orders", 1)).hasMessageContaining("left it with 2 partitions");
        cluster.createTopic("orders", 3);
        assertThat(cluster.partitionCount("orders")).isEqualTo(3);
        TestClients.write(cluster, "orders", "a compacted topic refuses records without a key");
        assertThatThrownBy(() -> cluster.createTopic("orders", 3)).hasMessageContaining("already exists");
    }

    @Test
    void remoteRecordsAreGoneToo(@TempDir Path store) {
        try (var cluster = HighwaterTestCluster.builder()
                .config("highwater.tiered.store", store.toUri().toString())
                .config("remote.log.manager.task.interval.ms", "100")
                .config("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .config("log.initial.task.delay.ms", "100")
                .config("log.retention.check.interval.ms", "100")
                .start()) {
            cluster.createTopic(
                    "tiered",
                    1,
                    1,
                    Map.of("remote.storage.enable", "true", "segment.ms", "1", "local.retention.ms", "1"));
            TestClients.write(cluster, "tiered", "old");
            TestClients.write(cluster, "tiered", "old");
            Path first = cluster.broker(1).directory().resolve("tiered-0/00000000000000000000.log");
            Await.until(() -> !Files.exists(first), Await.TIMEOUT, () -> "the first segment is still local");
            assertThat(cluster.records("tiered")).hasSize(2);

            cluster.clear();
            cluster.broker(1).restart();

            TestClients.write(cluster, "tiered", "new");
            assertThat(cluster.records("tiered")).extracting(TestRecord::value).containsExactly("new");
        }
    }
}
