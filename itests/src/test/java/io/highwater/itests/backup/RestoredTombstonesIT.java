package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nothing is removed for its age until a restore is finished. */
@Tag("long")
class RestoredTombstonesIT extends WithBackupStore {
    private static final Map<String, String> EAGER =
            Map.of("segment.ms", "1", "min.cleanable.dirty.ratio", "0.0", "delete.retention.ms", "0");

    /** The brokers' default policy is compaction. */
    private static final Map<String, Map<String, String>> TOPICS = Map.of(
            "by-default", Map.of(),
            "compacted", Map.of("cleanup.policy", "compact"),
            "both", Map.of("cleanup.policy", "delete, compact"),
            "with-lags", Map.of("min.compaction.lag.ms", "1", "max.compaction.lag.ms", "2"));

    @Test
    void aRestoredClusterKeepsTombstonesAndCommittedOffsets() throws Exception {
        String id;
        try (HighwaterTestCluster cluster = withTombstones()) {
            commitForAMoment(cluster);
            id = backUp(cluster).getString("id");
        }
        try (RestoredNodes nodes = newNode()) {
            nodes.node(1)
                    .addSettings(Map.of(
                            "log.cleanup.policy", "compact",
                            "log.initial.task.delay.ms", "0",
                            "log.cleaner.backoff.ms", "100",
                            "offsets.retention.check.interval.ms", "10"));
            nodes.restore(id);
            nodes.startHighwater();
            Admin admin = nodes.admin();

            assertKept(nodes.servers(), admin);
            assertThat(committedCount(admin)).isOne();

            finishAndAwaitRemoval(nodes.servers(), admin);
            await().until(() -> committedCount(admin) == 0);
        }
    }

    @Test
    void restoredTopicsKeepTombstones() throws Exception {
        try (HighwaterTestCluster original = withTombstones();
                HighwaterTestCluster target =
                        cluster(1).config("log.cleanup.policy", "compact").start()) {
            String id = backUp(original).getString("id");
            String servers = target.bootstrapServers();
            String topics = String.join(",", TOPICS.keySet());
            resultOf(commands().onStore("restore", id, "--topics", topics, "--bootstrap-server", servers));

            assertKept(servers, Clients.admin(target));

            finishAndAwaitRemoval(servers, Clients.admin(target));
        }
    }

    private HighwaterTestCluster withTombstones() {
        HighwaterTestCluster cluster = cluster(1)
                .config("log.cleanup.policy", "compact")
                .config("log.cleaner.enable", "false")
                .start();
        for (String topic : TOPICS.keySet()) {
            cluster.createTopic(topic, 1, 1, settingsOf(topic));
            write(cluster.bootstrapServers(), topic, "gone", null);
        }
        return cluster;
    }

    /** The tombstone of a new topic shows when compaction has had its chances. */
    private static void assertKept(String servers, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("new", 1, (short) 1).configs(EAGER)))
                .all()
                .get();
        for (int round = 0; round < 2; round++) {
            write(servers, "new", "gone", null);
            await().until(() -> {
                TOPICS.keySet().forEach(topic -> write(servers, topic, "next", "v"));
                return !rollsAndHasTombstone(servers, "new");
            });
        }
        assertThat(TOPICS.keySet()).allMatch(topic -> rollsAndHasTombstone(servers, topic));
    }

    private static void finishAndAwaitRemoval(String servers, Admin admin) throws Exception {
        resultOf(BackupCommands.run(List.of("restore", "--finish", "--all", "--bootstrap-server", servers)));
        for (String topic : TOPICS.keySet()) {
            await().until(() -> !rollsAndHasTombstone(servers, topic));
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            Map<String, String> own =
                    admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                            .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                            .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
            assertThat(own).containsOnlyKeys(settingsOf(topic).keySet()).containsAllEntriesOf(EAGER);
            assertThat(own.get("max.compaction.lag.ms")).isEqualTo(topic.equals("with-lags") ? "2" : null);
        }
    }

    private static Map<String, String> settingsOf(String topic) {
        Map<String, String> settings = new HashMap<>(EAGER);
        settings.putAll(TOPICS.get(topic));
        return settings;
    }

    private static boolean rollsAndHasTombstone(String servers, String topic) {
        write(servers, topic, "next", "v");
        return Clients.readAll(servers, topic).stream().anyMatch(record -> record.value() == null);
    }

    private static void write(String servers, String topic, String key, String value) {
        Clients.write(servers, List.of(new ProducerRecord<>(topic, key, value)), Map.of());
    }

    /** Up to version 4, a commit can have its own retention. */
    private static void commitForAMoment(HighwaterTestCluster cluster) {
        var unused = cluster.coordinatorOf("mirror");
        OffsetCommitRequestData commit = new OffsetCommitRequestData()
                .setGroupId("mirror")
                .setRetentionTimeMs(1)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("compacted")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()))));
        await().until(() -> RawRequests.ask(
                        cluster.bootstrapServers(),
                        new OffsetCommitRequest(commit, (short) 4),
                        OffsetCommitResponse.class)
                .errorCounts()
                .containsKey(Errors.NONE));
    }

    private static int committedCount(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets("mirror")
                .partitionsToOffsetAndMetadata()
                .get()
                .size();
    }
}
