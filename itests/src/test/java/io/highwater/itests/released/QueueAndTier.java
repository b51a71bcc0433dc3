package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;

import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The part of a {@link Workload} that releases have from 0.3 on: a share group and a tiered topic. */
final class QueueAndTier {
    static final String QUEUE = "jobs";
    static final String TIERED = "history";

    /** The share group releases the records with this value, and accepts the others. */
    static final String UNFINISHED = "unfinished";

    static final Map<String, String> SHARE_SETTINGS = Map.of(
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "group.share.heartbeat.interval.ms", "500",
            "group.share.min.heartbeat.interval.ms", "500");

    private static final String GROUP = "workers";
    private static final List<String> VALUES = List.of("done", UNFINISHED, "done too");

    private QueueAndTier() {}

    static Map<String, String> settings(Path store) {
        Map<String, String> settings = new HashMap<>(SHARE_SETTINGS);
        settings.putAll(Map.of(
                "highwater.tiered.store", store.toUri().toString(),
                "remote.log.manager.task.interval.ms", "200",
                "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                "log.initial.task.delay.ms", "100",
                "log.retention.check.interval.ms", "200"));
        return settings;
    }

    static void unpackStore(Release release, String end, Path store) throws IOException {
        Archives.unpack(release.file(end + "-store.zip"), store);
        Files.createDirectories(store.resolve(".uploads")); // the archive has no empty folders
    }

    /** The claim of broker 1, which releases write from 0.4 on. */
    static Path claim(Path store) {
        return store.resolve(".claims").resolve(BuildCluster.CLUSTER_ID + ".1.claim");
    }

    static long countOf(Path claim) throws IOException {
        return Long.parseLong(Files.readString(claim).split(" ", 3)[1]);
    }

    static void create(Admin admin) throws Exception {
        Map<String, String> tiered =
                Map.of("remote.storage.enable", "true", "segment.ms", "1", "local.retention.ms", "1");
        admin.createTopics(
                        List.of(new NewTopic(QUEUE, 1, (short) 1), new NewTopic(TIERED, 1, (short) 1).configs(tiered)))
                .all()
                .get();
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), List.of(earliest)))
                .all()
                .get();
    }

    /** Leaves one more unfinished record between finished ones, and more records that are only in the store. */
    static void write(String address, Admin admin, int round) throws Exception {
        for (String value : VALUES) {
            Clients.write(
                    address,
                    List.of(new ProducerRecord<>(QUEUE, value), new ProducerRecord<>(TIERED, value)),
                    Map.of());
        }
        var unused = receive(address, round + 2);
        awaitOnlyInStore(admin, (long) round * VALUES.size() - 1);
    }

    /** Waits until the tiered topic's records below this offset have left the disk. */
    static void awaitOnlyInStore(Admin admin, long offset) {
        TopicPartition tiered = new TopicPartition(TIERED, 0);
        eventually()
                .alias("records leave the disk")
                .until(() -> admin.listOffsets(Map.of(tiered, OffsetSpec.earliestLocal()))
                                .partitionResult(tiered)
                                .get()
                                .offset()
                        >= offset);
    }

    /** The values that the share group gets until it has at least so many. */
    static List<String> receive(String address, int count) {
        List<String> values = new ArrayList<>();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                address,
                "group.id",
                GROUP,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                "10");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(QUEUE));
            eventually().until(() -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    values.add(record.value());
                    consumer.acknowledge(
                            record,
                            record.value().equals(UNFINISHED) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                return values.size() >= count;
            });
            consumer.commitSync().values().stream().flatMap(Optional::stream).forEach(failure -> {
                throw failure;
            });
        }
        return values;
    }
}
