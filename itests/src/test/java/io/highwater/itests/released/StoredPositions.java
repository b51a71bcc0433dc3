package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The positions of {@code copy} and {@code redrive}, from 0.10 on. Each has handled the first of two records. */
final class StoredPositions {
    static final String DATA = "positions.zip";
    static final String SOURCE = "originals";
    static final String TARGET = "copies";
    static final String QUEUE = "tasks";
    static final String LETTERS = "dlq.tasks";

    private static final String GROUP = "rejecters";

    private StoredPositions() {}

    static void record(Build build, Release release, Path scratch) throws Exception {
        CommandLine commands = new CommandLine(build, scratch);
        try (BuildCluster cluster = new BuildCluster(build, scratch.resolve("nodes"))) {
            NodeProcess node = cluster.startFirstAsProcess(QueueAndTier.SHARE_SETTINGS);
            String address = node.address();
            create(cluster.admin());
            write(address, "first");
            rejectUntil(address, "first");
            copyAndRedrive(commands, address);
            write(address, "second");
            rejectUntil(address, "second");
            assertThat(Clients.readValues(address, TARGET)).containsExactly("first");
            assertThat(Clients.readValues(address, QUEUE)).containsExactly("first", "first", "second");
            node.stop();
            Archives.pack(node.data(), release.file(DATA));
        }
    }

    static void copyAndRedrive(CommandLine commands, String address) {
        System.out.println(commands.ask(address, "copy", SOURCE, TARGET));
        System.out.println(commands.ask(address, "redrive", LETTERS));
    }

    private static void create(Admin admin) throws Exception {
        admin.createTopics(List.of(
                        topic(SOURCE, Map.of()),
                        topic(QUEUE, Map.of()),
                        topic(LETTERS, Map.of("errors.deadletterqueue.group.enable", "true"))))
                .all()
                .get();
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, GROUP),
                        List.of(
                                set("share.auto.offset.reset", "earliest"),
                                set("errors.deadletterqueue.topic.name", LETTERS))))
                .all()
                .get();
    }

    private static NewTopic topic(String name, Map<String, String> settings) {
        return new NewTopic(name, 1, (short) 1).configs(settings);
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static void write(String address, String value) throws Exception {
        Clients.write(
                address, List.of(new ProducerRecord<>(SOURCE, value), new ProducerRecord<>(QUEUE, value)), Map.of());
    }

    /** Rejects the record with this value, and accepts those before it. Returns when it has its dead letter. */
    private static void rejectUntil(String address, String value) {
        int letters = Clients.readAll(address, LETTERS).size();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address, "group.id", GROUP, "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(QUEUE));
            eventually().alias("the dead letter of " + value).until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> consumer.acknowledge(
                                record,
                                record.value().equals(value) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT));
                consumer.commitSync();
                return Clients.readAll(address, LETTERS).size() > letters;
            });
        }
    }
}
