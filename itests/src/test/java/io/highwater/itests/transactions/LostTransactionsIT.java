package io.highwater.itests.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All brokers die, and either the coordinator's log or the partitions lose their end. Each transactional id writes to a
 * topic of its name, and commits offsets of a group of its name.
 */
@Tag("long")
class LostTransactionsIT {
    private static final List<String> IDS = List.of("restarted", "abandoned", "surviving");

    private final Map<String, KafkaProducer<String, String>> producers = new HashMap<>();
    private final Map<String, ConsumerGroupMetadata> groups = new HashMap<>();
    private HighwaterTestCluster cluster;

    @AfterEach
    void stop() {
        producers.values().forEach(producer -> producer.close(Duration.ZERO));
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theCoordinatorLosesItsEnd(int brokers) throws Exception {
        start(brokers);
        Map<Path, Long> onDisk = logSizes(true);
        for (String id : IDS) {
            commit(id, "second", 2);
            commit(id, "third", 3);
            write(id, "fragment", 4);
        }

        losePower(onDisk);
        begin("restarted");
        commit("restarted", "after", 9);

        assertEnds("restarted", 9, "first", "second", "third", "after");
        assertEnds("abandoned", 3, "first", "second", "third");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void thePartitionsLoseTheirEnds(int brokers) throws Exception {
        start(brokers);
        IDS.forEach(id -> write(id, "fragment", 2));
        Map<Path, Long> onDisk = logSizes(false);
        for (String id : IDS) {
            producers.get(id).commitTransaction();
            commit(id, "lost", 3);
        }

        losePower(onDisk);
        commit("surviving", "after", 9);
        begin("restarted");
        commit("restarted", "after", 9);

        assertEnds("surviving", 9, "first", "fragment", "after");
        assertEnds("restarted", 9, "first", "fragment", "after");
        assertEnds("abandoned", 2, "first", "fragment");
    }

    @Test
    void whyNamesAGroupWhoseOffsetHasOutlivedItsRecords() throws Exception {
        start(1);
        Map<Path, Long> onDisk = logSizes(false);
        onDisk.keySet().removeIf(log -> log.toString().contains(Topic.GROUP_METADATA_TOPIC_NAME));
        commit("abandoned", "lost", 3);
        assertEnds("abandoned", 3, "first", "lost");

        losePower(onDisk);

        String url = "http://127.0.0.1:" + cluster.broker(1).httpPort();
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(CommandRun.of("why", "--url", url).out())
                                .contains(
                                        "! Group \"abandoned\"",
                                        "has committed offset 3 in abandoned-0, but the log ends at offset 2"));
    }

    private void start(int brokers) throws Exception {
        cluster = HighwaterTestCluster.builder()
                .brokers(brokers)
                .config("transaction.state.log.num.partitions", "3")
                .config("offsets.topic.num.partitions", "1")
                .config("highwater.http.port", "0")
                .config("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500")
                .start();
        for (String id : IDS) {
            cluster.createTopic(id, 1, brokers);
            try (KafkaConsumer<String, String> consumer =
                    Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", id))) {
                groups.put(id, consumer.groupMetadata());
            }
            begin(id);
            commit(id, "first", 1);
            assertEnds(id, 1, "first");
        }
    }

    private void begin(String id) {
        KafkaProducer<String, String> producer = Clients.producer(
                cluster.bootstrapServers(), Map.of("transactional.id", id, "transaction.timeout.ms", "900000"));
        KafkaProducer<String, String> former = producers.put(id, producer);
        if (former != null) {
            former.close(Duration.ZERO);
        }
        producer.initTransactions();
    }

    private void write(String id, String value, long offset) {
        KafkaProducer<String, String> producer = producers.get(id);
        producer.beginTransaction();
        var unused = producer.send(new ProducerRecord<>(id, value));
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(id, 0), new OffsetAndMetadata(offset)), groups.get(id));
        producer.flush();
    }

    private void commit(String id, String value, long offset) {
        write(id, value, offset);
        producers.get(id).commitTransaction();
    }

    /** Of the coordinator's logs, or of all others that transactions write to. */
    private Map<Path, Long> logSizes(boolean ofCoordinator) throws IOException {
        List<String> topics = new ArrayList<>(ofCoordinator ? List.of() : IDS);
        topics.add(ofCoordinator ? Topic.TRANSACTION_STATE_TOPIC_NAME : Topic.GROUP_METADATA_TOPIC_NAME);
        Map<Path, Long> sizes = new HashMap<>();
        for (TestBroker broker : cluster.brokers()) {
            for (String topic : topics) {
                try (Stream<Path> folders = Files.list(broker.directory())) {
                    for (Path folder : folders.toList()) {
                        if (folder.getFileName().toString().startsWith(topic + "-")) {
                            Path log = folder.resolve("00000000000000000000.log");
                            sizes.put(log, Files.exists(log) ? Files.size(log) : 0);
                        }
                    }
                }
            }
        }
        assertThat(sizes).hasSize(cluster.brokers().size() * (ofCoordinator ? 3 : 4));
        return sizes;
    }

    private void losePower(Map<Path, Long> onDisk) throws IOException {
        cluster.brokers().forEach(TestBroker::kill);
        for (Map.Entry<Path, Long> log : onDisk.entrySet()) {
            try (FileChannel file =
                    FileChannel.open(log.getKey(), StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
                file.truncate(log.getValue());
            }
        }
        cluster.startAll();
        IDS.forEach(id -> cluster.await(id, 0, PartitionCondition.fullyReplicated()));
    }

    /** No transaction stays open, and readers get these values and this committed offset. */
    private void assertEnds(String id, long offset, String... values) throws Exception {
        TopicPartition partition = new TopicPartition(id, 0);
        List<String> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = Clients.consumer(
                cluster.bootstrapServers(), Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "10"))) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> read.add(record.value()));
                return consumer.position(partition) == cluster.state(id, 0).highWatermark();
            });
        }
        assertThat(read).containsExactly(values);
        assertThat(Clients.admin(cluster)
                        .listConsumerGroupOffsets(id, new ListConsumerGroupOffsetsOptions().requireStable(true))
                        .partitionsToOffsetAndMetadata()
                        .get())
                .extractingByKey(partition)
                .extracting(OffsetAndMetadata::offset)
                .isEqualTo(offset);
    }
}
