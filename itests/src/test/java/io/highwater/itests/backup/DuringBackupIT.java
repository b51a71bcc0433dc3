package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.streams.SmallDisks;
import io.highwater.testkit.HeldBodies;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens in a cluster while it makes a backup. */
@Tag("long")
class DuringBackupIT extends WithBackupStore {
    private static final String RATE = "highwater.backup.bytes.per.second";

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
    void givesWayIfDeletedSegmentsTakeMoreThanIsFree() throws Exception {
        try (SmallDisks disks = new SmallDisks()) {
            Path disk = disks.mount(root.resolve("disk"), 64 << 20);
            try (HighwaterTestCluster cluster = cluster(1)
                    .config(RATE, "1")
                    .config("log.segment.delete.delay.ms", "0")
                    .config("log.dirs", disk.resolve("data").toString())
                    .config("metadata.log.dir", root.resolve("metadata").toString())
                    .start()) {
                fill(cluster, "orders", 330);
                Background<CommandRun> backup =
                        new Background<>(() -> tryBackup(cluster.bootstrapServers(), "--wait", "0"));
                awaitCut();

                Clients.admin(cluster).deleteTopics(List.of("orders")).all().get();

                assertThat(errorOf(backup.result())).contains("needs the room of deleted segments");
                await().until(() -> disk.toFile().getUsableSpace() > 50 << 20);
            }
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

    private static HeldRequests holdSteps(TestBroker broker) {
        return broker.requests("DESCRIBE_CONFIGS")
                .fromClient("highwater-backup")
                .hold();
    }

    /** A slow step is asked several times, so steps cannot be counted. */
    private static void passUntil(Kind step, HeldRequests held) {
        for (held.await(1); !HeldBodies.oldest(held).contains(step.name()); held.await(1)) {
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

    private static void transfer(KafkaProducer<String, String> producer) {
        producer.beginTransaction();
        for (int partition = 0; partition < 3; partition++) {
            var unused = producer.send(new ProducerRecord<>("accounts", partition, "k", "v"));
        }
        producer.commitTransaction();
    }
}
