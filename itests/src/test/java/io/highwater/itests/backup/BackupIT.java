package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.cli.CommandRun;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a backup uploads, and what happens in the cluster while it runs. */
@Tag("long")
class BackupIT {
    private static final String RATE = "highwater.backup.bytes.per.second";

    @TempDir
    Path root;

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
    void noGroupIsAheadOfItsRecords() throws Exception {
        TopicPartition orders = new TopicPartition("orders", 0);
        try (HighwaterTestCluster cluster = cluster(1).start();
                KafkaConsumer<String, String> consumer =
                        Clients.consumer(cluster.bootstrapServers(), Map.of("group.id", "readers"));
                HeldRequests betweenNotes = holdSteps(cluster.broker(1))) {
            fill(cluster, "orders", 1);
            consumer.commitSync(Map.of(orders, new OffsetAndMetadata(1)));
            Background<JsonObject> backup = new Background<>(() -> backUp(cluster));
            passUntil(Kind.NOTE_LOGS, betweenNotes);
            fill(cluster, "orders", 1);
            consumer.commitSync(Map.of(orders, new OffsetAndMetadata(2)));
            goOn(betweenNotes);

            try (RestoredNodes nodes = restored(backup.result());
                    KafkaConsumer<String, String> again =
                            Clients.consumer(nodes.servers(), Map.of("group.id", "readers"))) {
                assertThat(again.committed(Set.of(orders)).values())
                        .extracting(OffsetAndMetadata::offset)
                        .allMatch(offset ->
                                offset <= again.endOffsets(Set.of(orders)).getOrDefault(orders, 0L))
                        .hasSize(1);
            }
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
    void hasWhatIsDeletedWhileItRunsAndAdmitsNoSecondOne() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).config(RATE, "1").start()) {
            cluster.createTopic("purged", 1, 1, Map.of("segment.bytes", "1048576", "file.delete.delay.ms", "0"));
            fill(cluster, "orders", 30);
            fill(cluster, "purged", 30);
            Map<TopicPartition, List<String>> before = seen(cluster, "orders", "purged");
            Background<JsonObject> backup = new Background<>(() -> backUp(cluster));
            awaitCut();

            Admin admin = Clients.admin(cluster);
            admin.deleteTopics(List.of("orders")).all().get();
            admin.deleteRecords(Map.of(new TopicPartition("purged", 0), RecordsToDelete.beforeOffset(30)))
                    .all()
                    .get();
            await().until(() -> Files.notExists(cluster.broker(1).directory().resolve("orders-0"))
                    && Files.notExists(cluster.broker(1).directory().resolve("purged-0/" + "0".repeat(20) + ".log")));
            assertThat(errorOf(tryBackup(cluster.bootstrapServers(), "--wait", "0")))
                    .contains("another backup is running");
            set(cluster, new ConfigResource(ConfigResource.Type.BROKER, ""), RATE, "0");

            assertRestored(backup.result(), before);
        }
    }

    @Test
    void warnsOfTieredRecordsThatAreDeletedBeforeTheirTurn() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1)
                .config(RATE, "1")
                .config("highwater.tiered.store", "file:" + root.resolve("tiered"))
                .config("rlmm.config.remote.log.metadata.topic.num.partitions", "1")
                .config("remote.log.manager.task.interval.ms", "100")
                .start()) {
            TopicPartition tiered = new TopicPartition("tiered", 0);
            cluster.createTopic(
                    "tiered",
                    1,
                    1,
                    Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.bytes", "1048576"));
            fill(cluster, "orders", 10);
            fill(cluster, "tiered", 35);
            Admin admin = Clients.admin(cluster);
            await().until(() -> admin.listOffsets(Map.of(tiered, OffsetSpec.earliestLocal()))
                            .partitionResult(tiered)
                            .get()
                            .offset()
                    == 30);
            Background<CommandRun> backup = new Background<>(() -> tryBackup(cluster.bootstrapServers()));
            awaitCut();

            admin.deleteRecords(Map.of(tiered, RecordsToDelete.beforeOffset(15)))
                    .all()
                    .get();
            set(cluster, new ConfigResource(ConfigResource.Type.BROKER, ""), RATE, "0");

            assertThat(backup.result().err()).contains("these logs start later: tiered-0 at 15");
            assertRestored(resultOf(backup.result()), seen(cluster, "tiered"));
        }
    }

    @Test
    void givesWayIfItKeepsTooManyDeletedSegments() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1)
                .config(RATE, "1")
                .config("highwater.log.max.open.segments", "40")
                .start()) {
            cluster.createTopic("wide", 12);
            Clients.write(
                    cluster.bootstrapServers(),
                    IntStream.range(0, 12)
                            .mapToObj(partition -> new ProducerRecord<>("wide", partition, "k", "x".repeat(10_000)))
                            .toList(),
                    Map.of());
            Background<CommandRun> backup =
                    new Background<>(() -> tryBackup(cluster.bootstrapServers(), "--wait", "0"));
            awaitCut();

            Clients.admin(cluster).deleteTopics(List.of("wide")).all().get();

            assertThat(errorOf(backup.result())).contains("deleted segments that were not uploaded yet");
            assertThat(backUp(cluster).getInteger("topics")).isOne();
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
    void aRestoreThatIsNotFinishedIsNamedUntilItIs() throws Exception {
        String earlier;
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            earlier = backUp(cluster).getString("id");
            backup = backUp(cluster);
        }
        String finish = "highwater restore " + backup.getString("id") + " --finish";
        try (RestoredNodes nodes = restored(backup)) {
            assertThat(tryBackup(nodes.servers()).err()).contains(finish);
            String file = nodes.node(1).settingsFile().toString();
            assertThat(CommandRun.of("restore", earlier, "--finish", "-c", file, "--bootstrap-server", nodes.servers())
                            .out())
                    .contains("restored from another backup");

            nodes.finish(backup.getString("id"));

            await().until(() -> !tryBackup(nodes.servers()).err().contains(finish));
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
    void noCutIsMadeThroughACommitAndNoneIsHeldAfterwards() throws Exception {
        try (HighwaterTestCluster cluster = cluster(3).start();
                KafkaProducer<String, String> producer =
                        Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "teller"))) {
            cluster.createTopic("accounts", List.of(List.of(1), List.of(2), List.of(3)), Map.of());
            producer.initTransactions();
            try (HeldRequests markers =
                    cluster.requests("WRITE_TXN_MARKERS").first(1).hold()) {
                transfer(producer);
                markers.await(1);

                assertThat(errorOf(tryBackup(cluster.bootstrapServers(), "--wait", "0")))
                        .contains("its coordinator of transactions is not ready");
            }
            transfer(producer);
            await().until(() -> Clients.admin(cluster)
                            .describeTransactions(List.of("teller"))
                            .description("teller")
                            .get()
                            .state()
                    == TransactionState.COMPLETE_COMMIT);

            // The commit waits for the hold, which ends by itself. Then the cut may have half of it.
            try (HeldRequests note = holdSteps(cluster.broker(2))) {
                Background<CommandRun> slow =
                        new Background<>(() -> tryBackup(cluster.bootstrapServers(), "--wait", "0"));
                passUntil(Kind.NOTE_LOGS, note);
                transfer(producer);
                goOn(note);

                assertThat(errorOf(slow.result())).contains("the cut took longer than the 800 ms");
            }
            assertThat(commands().ids()).isEmpty();
            assertRestored(backUp(cluster), seen(cluster, "accounts"));
        }
    }

    @Test
    void aLeaderThatIsReplacedDuringTheCutIsNotBelieved() throws Exception {
        try (HighwaterTestCluster cluster = cluster(3).start();
                HeldRequests metadata = holdSteps(cluster.broker(1))) {
            Background<CommandRun> backup = new Background<>(() -> tryBackup(cluster.bootstrapServers()));
            passUntil(Kind.METADATA, metadata);
            cluster.moveLeader("orders", 0);
            fill(cluster, "orders", 1);
            goOn(metadata);

            assertThat(backup.result().err()).contains("Trying again", "orders-0 has just got this leader");
            assertRestored(resultOf(backup.result()), seen(cluster, "orders"));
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
            assertThat(errorOf(tryBackup(cluster.bootstrapServers())))
                    .contains("broker 2", "all brokers need the same store");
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

    private HighwaterTestCluster.Builder cluster(int brokers) {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(brokers)
                .topic("orders", 1)
                .config("log.retention.check.interval.ms", "100")
                .config("log.initial.task.delay.ms", "0")
                .config("log.cleaner.backoff.ms", "100");
        commands().store().forEach(builder::config);
        return builder;
    }

    private BackupCommands commands() {
        return new BackupCommands(Map.of("highwater.backup.store", "file:" + root.resolve("store")));
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root.resolve("store"), "data-*")) {
            for (Path folder : folders) {
                try (Stream<Path> its = Files.list(folder)) {
                    its.forEach(files::add);
                }
            }
        }
        return files;
    }

    private static HeldRequests holdSteps(TestBroker broker) {
        return broker.requests("DESCRIBE_CONFIGS")
                .fromClient("highwater-backup")
                .hold();
    }

    /** A slow step is asked several times, so steps cannot be counted. */
    @SuppressWarnings("deprecation")
    private static void passUntil(Kind step, HeldRequests held) {
        for (held.await(1); !held.bodies().get(0).toString().contains(step.name()); held.await(1)) {
            held.release();
        }
    }

    private static void goOn(HeldRequests held) {
        held.close();
    }

    private void awaitCut() {
        await().until(() -> Files.exists(root.resolve("store/.uploads"))
                && files().stream().anyMatch(file -> file.toString().endsWith(".catalog")));
    }

    private static JsonObject backUp(HighwaterTestCluster cluster) {
        return resultOf(tryBackup(cluster.bootstrapServers()));
    }

    private RestoredNodes restored(JsonObject backup) throws Exception {
        RestoredNodes nodes = new RestoredNodes(root.resolve("restored"), 1, RestoredNodes.Quorum.DYNAMIC, commands());
        nodes.restore(backup.getString("id"));
        assertThat(CommandRun.of("verify", nodes.data(1).toString()).exitCode()).isZero();
        nodes.startHighwater();
        return nodes;
    }

    private void assertRestored(JsonObject backup, Map<TopicPartition, List<String>> wanted) throws Exception {
        List<String> topics =
                wanted.keySet().stream().map(TopicPartition::topic).distinct().toList();
        try (RestoredNodes nodes = restored(backup)) {
            assertThat(LogsSeen.of(nodes.servers(), topics, READ_COMMITTED)).isEqualTo(wanted);
        }
    }

    private static Map<TopicPartition, List<String>> seen(HighwaterTestCluster cluster, String... topics) {
        return LogsSeen.of(cluster.bootstrapServers(), List.of(topics), READ_COMMITTED);
    }

    /** With records of 100 kB. */
    private static void fill(HighwaterTestCluster cluster, String topic, int count) {
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(count, new ProducerRecord<>(topic, "x".repeat(100_000))),
                Map.of());
    }

    private static void transfer(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        for (int partition = 0; partition < 3; partition++) {
            var unused = producer.send(new ProducerRecord<>("accounts", partition, "k", "v"));
        }
        producer.commitTransaction();
    }

    private static void set(HighwaterTestCluster cluster, ConfigResource owner, String name, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(owner, List.of(change)))
                .all()
                .get();
        cluster.awaitSameMetadata();
    }
}
