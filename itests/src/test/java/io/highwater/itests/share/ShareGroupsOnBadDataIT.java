package io.highwater.itests.share;

import static io.highwater.itests.rig.Program.HIGHWATER;
import static io.highwater.itests.share.ShareGroups.consume;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Share groups over batches that are damaged, or much larger than they look. */
@Tag("long")
class ShareGroupsOnBadDataIT {
    private static final String GROUP = "workers";
    private static final String TOPIC = "jobs";
    private static final String DEAD_LETTERS = "dlq.jobs";

    @Test
    void aDamagedBatchIsDeliveredAfterItsRepair() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(2)
                .config("offsets.topic.num.partitions", "2")
                .config("share.coordinator.state.topic.num.partitions", "2")
                .start()) {
            String servers = cluster.bootstrapServers();
            ShareGroups.configure(Clients.admin(cluster), GROUP, Map.of("share.auto.offset.reset", "earliest"));
            cluster.createTopic(TOPIC, 1, 2);
            List<String> values = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                values.addAll(Clients.writeNumbered(servers, TOPIC, i, i + 1, Map.of()));
            }
            cluster.leaderOf(TOPIC, 0).damage(TOPIC, 0, 1);

            try (KafkaShareConsumer<String, String> consumer =
                    ShareGroups.consumer(servers, GROUP, TOPIC, Map.of("share.acknowledgement.mode", "implicit"))) {
                // The leader repairs and hands over at once, so it may refuse any acknowledgement, and records come
                // again.
                Set<String> delivered = new LinkedHashSet<>();
                await().pollInSameThread().until(() -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> delivered.add(record.value()));
                    return delivered.size() == values.size();
                });
                assertThat(delivered).containsExactlyElementsOf(values);
            }
        }
    }

    @Test
    void deadLettersAreCopiedFromABatchThatIsLargerThanTheHeapWhenDecompressed(@TempDir Path directory)
            throws Exception {
        int count = 130;
        String value = "x".repeat(1_000_000);
        try (BrokerProcess broker = new BrokerProcess(directory, "-Xmx128m");
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            broker.start(HIGHWATER);
            ShareGroups.configure(
                    admin,
                    GROUP,
                    Map.of(
                            "share.auto.offset.reset", "earliest",
                            "errors.deadletterqueue.topic.name", DEAD_LETTERS,
                            "errors.deadletterqueue.copy.record.enable", "true"));
            broker.createTopic(DEAD_LETTERS, Map.of("errors.deadletterqueue.group.enable", "true"));
            broker.createTopic(TOPIC, Map.of());
            Map<String, String> oneBatch = Map.of(
                    "compression.type", "zstd",
                    "batch.size", "140000000",
                    "buffer.memory", "140000000",
                    "linger.ms", "60000");
            try (KafkaProducer<String, String> producer = Clients.producer(broker.address(), oneBatch)) {
                for (int i = 0; i < count; i++) {
                    var unused = producer.send(new ProducerRecord<>(TOPIC, "" + i, value));
                }
            }

            try (KafkaShareConsumer<String, String> consumer =
                    ShareGroups.consumer(broker.address(), GROUP, TOPIC, Map.of())) {
                consume(consumer, count, record -> record.offset() % 60 == 1 ? REJECT : ACCEPT);
            }

            await().until(() -> ShareGroups.offsets(admin, GROUP)
                            .get(new TopicPartition(TOPIC, 0))
                            .startOffset()
                    == count);
            assertThat(Clients.readAll(broker.address(), DEAD_LETTERS))
                    .allMatch(letter -> value.equals(letter.value()))
                    .extracting(ConsumerRecord::key)
                    .containsExactly("1", "61", "121");
        }
    }
}
