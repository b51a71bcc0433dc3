package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a backup uploads, and when it is refused. */
@Tag("long")
class BackupIT extends WithBackupStore {
    @Test
    void uploadsOnlyWhatIsNewAlsoFromAnotherLeader() throws Exception {
        try (HighwaterTestCluster cluster = cluster(3).start()) {
            fill(cluster, "orders", 100);
            long first = backUp(cluster).getLong("uploadedBytes");
            assertThat(first).isBetween(10_000_000L, 10_100_000L);
            cluster.moveLeader("orders", 0);
            fill(cluster, "orders", 10);

            assertThat(backUp(cluster).getLong("uploadedBytes")).isBetween(1_000_000L, 1_010_000L);
            assertThat(backUp(cluster).getLong("uploadedBytes")).isZero();

            Path largest = Collections.max(
                    files(), Comparator.comparingLong(file -> file.toFile().length()));
            long lost = Files.size(largest);
            Files.delete(largest);
            JsonObject last = backUp(cluster);
            assertThat(last.getLong("uploadedBytes")).isEqualTo(lost);
            commands().expire(1);
            assertRestored(last, seen(cluster, "orders"));
        }
    }

    @Test
    void deletedRecordsDoNotReturnWithAReusedPiece() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            fill(cluster, "orders", 10);
            backUp(cluster);
            Clients.admin(cluster)
                    .deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(7)))
                    .all()
                    .get();

            JsonObject backup = backUp(cluster);

            assertThat(backup.getLong("uploadedBytes")).isZero();
            assertRestored(backup, seen(cluster, "orders"));
        }
    }

    @Test
    void aQuietLogDoesNotGainAPieceWithEachBackup() throws Exception {
        try (HighwaterTestCluster cluster =
                        cluster(1).config("highwater.backup.keep", "1").start();
                KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            JsonObject last = backUp(cluster);
            for (int i = 0; i < 36; i++) {
                producer.send(new ProducerRecord<>("orders", "v" + i)).get();
                last = backUp(cluster);
            }

            assertThat(commands().ids()).containsExactly(last.getString("id"));
            assertThat(files()).hasSizeLessThan(12);
            assertRestored(last, seen(cluster, "orders"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"compact", "delete"})
    void aKeyWhoseTombstoneIsGoneDoesNotComeBack(String laterPolicy) throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start();
                KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            cluster.createTopic(
                    "table",
                    1,
                    1,
                    Map.of("segment.ms", "1", "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "0"));
            producer.send(new ProducerRecord<>("table", "gone", "1")).get();
            producer.send(new ProducerRecord<>("table", "stays", "2")).get();
            backUp(cluster);
            producer.send(new ProducerRecord<>("table", "gone", null)).get();
            set(cluster, new ConfigResource(ConfigResource.Type.TOPIC, "table"), "cleanup.policy", "compact");
            await().until(() -> {
                producer.send(new ProducerRecord<>("table", "next", "3")).get();
                return cluster.records("table").stream().noneMatch(record -> "gone".equals(record.key()));
            });
            set(cluster, new ConfigResource(ConfigResource.Type.TOPIC, "table"), "cleanup.policy", laterPolicy);

            JsonObject backup = backUp(cluster);

            try (RestoredNodes nodes = restored(backup)) {
                assertThat(Clients.readAll(nodes.servers(), "table"))
                        .extracting(ConsumerRecord::key)
                        .containsOnly("stays", "next");
            }
        }
    }

    @Test
    void whatAFailedAttemptHasUploadedCountsAndOutlivesAnExpiry() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            fill(cluster, "orders", 3);
            backUp(cluster);
            fill(cluster, "orders", 3);
            // Without its manifest, a backup is an attempt that has failed at the last step.
            Files.delete(root.resolve("store/backups").resolve(backUp(cluster).getString("id")));
            commands().expire(1);

            JsonObject last = backUp(cluster);

            assertThat(last.getLong("uploadedBytes")).isZero();
            commands().expire(1);
            assertRestored(last, seen(cluster, "orders"));
        }
    }

    @Test
    void theLastBackupOfAnExcludedTopicDoesNotExpire() throws Exception {
        try (HighwaterTestCluster cluster =
                cluster(1).config("highwater.backup.keep", "1").topic("logs", 1).start()) {
            String servers = cluster.bootstrapServers();
            fill(cluster, "logs", 30);
            backUp(cluster);
            fill(cluster, "logs", 3);
            JsonObject withLogs = backUp(cluster);
            Map<TopicPartition, List<String>> logs = seen(cluster, "logs");
            BackupCommands.backUp(servers, "--exclude-topics", "logs");
            fill(cluster, "orders", 3);
            String withOrders = BackupCommands.backUp(servers, "--exclude-topics", "lo*");
            BackupCommands.backUp(servers, "--exclude-topics", "logs,orders");

            CommandRun last = tryBackup(servers, "--exclude-topics", "l*,o*");
            commands().expire(1);

            assertThat(last.err()).contains(withOrders + " is the last one with orders");
            assertThat(commands().ids())
                    .containsExactly(
                            withLogs.getString("id"), withOrders, resultOf(last).getString("id"));
            commands().ids().forEach(commands()::verify);
            assertRestored(withLogs, logs);

            String whole = backUp(cluster).getString("id");
            assertThat(commands().ids()).containsExactly(whole);
            assertThat(files()).allMatch(file -> file.getFileName().toString().startsWith(whole));
        }
    }

    @Test
    void aDirectoryThatIsNoLongerMountedIsNotMadeAnew() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            backUp(cluster);
            cluster.broker(1).stop();
            Files.move(root.resolve("store"), root.resolve("unmounted"));
            cluster.broker(1).start();

            assertThat(errorOf(tryBackup(cluster.bootstrapServers()))).contains("is not mounted");
            assertThat(root.resolve("store")).doesNotExist();
        }
    }

    @Test
    void namesAnOfflinePartitionAndGoesOnOnceDamageIsRepaired() throws Exception {
        try (HighwaterTestCluster cluster = cluster(3).start()) {
            cluster.createTopic("alone", List.of(List.of(3)), Map.of());
            fill(cluster, "orders", 3);
            Map<TopicPartition, List<String>> before = seen(cluster, "orders");
            cluster.broker(3).stop();
            cluster.awaitFenced(3, true);
            cluster.awaitSameMetadata();

            assertThat(errorOf(tryBackup(cluster.bootstrapServers(), "--wait", "0")))
                    .contains("alone-0 is offline");

            CommandRun without = tryBackup(cluster.bootstrapServers(), "--exclude-topics", "al*,orders,typo");
            assertThat(without.err()).contains("leaves out nothing for typo:");
            assertThat(resultOf(without).getInteger("topics")).isZero();
            assertThat(commands().onStore("backup", "list").out()).contains("\"excludedTopics\":[\"al*\",\"orders\"");

            cluster.broker(3).start();
            var unused = cluster.leaderOf("orders", 0).damage("orders", 0, 1);
            CommandRun run = tryBackup(cluster.bootstrapServers());
            assertThat(run.err()).contains("cannot read orders-0: it is damaged");
            assertRestored(resultOf(run), before);
        }
    }

    @Test
    void needsAlterOnTheClusterAndAStoreInTheSettingsFile() throws Exception {
        Set<Thread> earlier = Thread.getAllStackTraces().keySet();
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(1)
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("allow.everyone.if.no.acl.found", "true")
                .start()) {
            assertThat(errorOf(tryBackup(cluster.bootstrapServers()))).contains("has no highwater.backup.store");
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !earlier.contains(thread))
                    .noneMatch(thread -> thread.getName().matches("highwater-backup(-store.*|-age|-watch)?"));

            ResourcePattern all = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
            Clients.admin(cluster)
                    .createAcls(List.of(
                            new AclBinding(
                                    all,
                                    new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW)),
                            new AclBinding(
                                    all,
                                    new AccessControlEntry("User:*", "*", AclOperation.ALTER, AclPermissionType.DENY))))
                    .all()
                    .get();
            cluster.awaitSameMetadata();

            assertThat(errorOf(tryBackup(cluster.bootstrapServers()))).contains("needs Alter on the cluster");
        }
    }

    @Test
    void brokersWithDirectoriesOfTheirOwnAreNamed() {
        try (HighwaterTestCluster cluster = cluster(2)
                .config(2, "highwater.backup.store", "file:" + root.resolve("local"))
                .start()) {
            assertThat(errorOf(tryBackup(cluster.bootstrapServers(), "--wait", "0")))
                    .contains("broker 2", "all brokers need the same store");
            assertThat(tryBackup(cluster.bootstrapServers(), "--wait", "1").err())
                    .as("a client of NFS may see the store later")
                    .contains("Trying again: broker 2");
        }
    }

    @Test
    void theAgeOutlivesARestartAndIsThatOfTheOwnCluster() throws Exception {
        String age = "highwater_backup_age_seconds";
        try (HighwaterTestCluster other = cluster(1).start()) {
            backUp(other);
        }
        try (HighwaterTestCluster cluster = cluster(1)
                .config("highwater.backup.keep", "1")
                .config("highwater.http.port", "0")
                .start()) {
            assertThat(metric(cluster, age)).isEqualTo("+Inf");
            backUp(cluster);
            await().until(() -> !metric(cluster, age).equals("+Inf"));
            cluster.broker(1).restart();

            await().until(() -> !metric(cluster, age).equals("+Inf"));
            assertThat(Double.parseDouble(metric(cluster, age))).isBetween(0.0, 600.0);
            assertThat(commands().ids()).hasSize(2);
            for (String command : List.of("restore --dry-run", "backup verify", "backup expire --keep 1")) {
                List<String> words = new ArrayList<>(List.of(command.split(" ")));
                words.add("--set=highwater.backup.store=file:" + root.resolve("store"));
                assertThat(errorOf(BackupCommands.run(words))).contains("several clusters");
            }
        }
    }

    @Test
    void theAgeIsNotThatOfAPredecessorWithTheSameId() throws Exception {
        HighwaterTestCluster.Builder builder = cluster(1)
                .config("highwater.cluster.id", "T25lSWRGb3JFdmVyeWJvZA")
                .config("highwater.http.port", "0");
        try (HighwaterTestCluster predecessor = builder.start()) {
            backUp(predecessor);
        }
        try (HighwaterTestCluster cluster = builder.start()) {
            fill(cluster, "orders", 1);
            assertThat(metric(cluster, "highwater_backup_age_seconds")).isEqualTo("+Inf");
            assertThat(tryBackup(cluster.bootstrapServers()).err()).contains("does not continue");
            await().until(() -> !metric(cluster, "highwater_backup_age_seconds").equals("+Inf"));
        }
    }

    private static String metric(HighwaterTestCluster cluster, String name) throws IOException {
        URI page = URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + "/metrics");
        try (InputStream text = page.toURL().openStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .map(line -> line.substring(name.length() + 1))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
