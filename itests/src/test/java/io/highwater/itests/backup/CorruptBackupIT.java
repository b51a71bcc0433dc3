package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What comes back of a backup that is not whole, and what the next backup makes of it. */
@Tag("long")
class CorruptBackupIT extends WithBackupStore {
    /** The lost piece of each case has another part of two transactions. The first is aborted. */
    @Test
    void theRestComesBackAndNoAbortedRecord() throws Exception {
        List<String> ids = new ArrayList<>();
        try (HighwaterTestCluster cluster = cluster(1).topic("whole", 1).start();
                KafkaProducer<String, String> producer =
                        Clients.producer(cluster.bootstrapServers(), Map.of("transactional.id", "t"))) {
            fill(cluster, "whole", 1);
            backUp(cluster);
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "aborted")).get();
            Clients.write(cluster.bootstrapServers(), List.of(new ProducerRecord<>("orders", "plain")), Map.of());
            ids.add(backUp(cluster).getString("id"));
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "first")).get();
            ids.add(backUp(cluster).getString("id"));
            producer.send(new ProducerRecord<>("orders", "second")).get();
            producer.commitTransaction();
            ids.add(backUp(cluster).getString("id"));
        }
        String last = ids.get(2);

        assertLoss(last, objectOf(ids.get(0), ".log"), "offsets 0 to 1.", "3 first", "4 second");
        assertLoss(last, objectOf(ids.get(1), ".log"), "offsets 2 to 3, and from offset 0 on", "1 plain", "4 second");
        assertLoss(last, objectOf(last, ".log"), "offsets 4 to 5, and from offset 3 on", "1 plain");
        assertLoss(last, objectOf(last, ".index"), "all offsets.");
    }

    /** A coordinator refuses the deletion of a group whose member has not left. */
    @Test
    void groupsLoadAlthoughTheLeavingOfAMemberIsLost() throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));
        String lost;
        String last;
        try (HighwaterTestCluster cluster =
                cluster(1).config("offsets.topic.num.partitions", "1").start()) {
            try (KafkaConsumer<String, String> member = Clients.consumer(
                    cluster.bootstrapServers(), Map.of("group.id", "deleted", "group.protocol", "consumer"))) {
                member.subscribe(List.of("orders"));
                Awaitility.await()
                        .pollInSameThread()
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> {
                            member.poll(Duration.ofMillis(100));
                            return !member.assignment().isEmpty();
                        });
                member.commitSync(offsets);
                backUp(cluster);
            }
            lost = backUp(cluster).getString("id");
            Clients.admin(cluster)
                    .deleteConsumerGroups(List.of("deleted"))
                    .all()
                    .get();
            Clients.admin(cluster)
                    .alterConsumerGroupOffsets("billing", offsets)
                    .all()
                    .get();
            last = backUp(cluster).getString("id");
        }
        Files.delete(objectOf(lost, ".log"));

        try (RestoredNodes nodes = newNode()) {
            assertThat(restore(nodes, last, "--skip-corrupt").out()).contains("Lost: __consumer_offsets-0");
            nodes.startHighwater();

            assertThat(offsetsOf(nodes, "billing")).isEqualTo(offsets);
            assertThat(offsetsOf(nodes, "deleted")).isEmpty();
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(RestoredNodes nodes, String group)
            throws Exception {
        return nodes.admin()
                .listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().timeoutMs(20_000))
                .partitionsToOffsetAndMetadata()
                .get();
    }

    enum Harm {
        ARCHIVED,
        CUT,
        DELETED
    }

    @Test
    void whatAListingShowsToBeUnreadableIsRefusedAndUploadedAgain() throws Exception {
        try (BackedUpShop site = new BackedUpShop(root, 1, Map.of());
                RestoredNodes nodes = site.newNode()) {
            String id = site.commands.ids().get(0);
            for (Harm harm : Harm.values()) {
                Map<String, byte[]> objects = site.bucket.objects();
                switch (harm) {
                    case ARCHIVED -> site.bucket.archive(key -> key.endsWith(".log"));
                    case CUT -> objects.replaceAll((key, bytes) -> key.endsWith(".log") ? new byte[1] : bytes);
                    case DELETED -> objects.keySet().removeIf(key -> key.endsWith(".log"));
                }
                site.bucket.reset(objects);
                assertThat(errorOf(restore(nodes, id, "--dry-run", "--json"))).contains(".log", "it has records of");
                assertThat(restore(nodes, id, "--dry-run", "--skip-corrupt").out())
                        .contains("Lost: " + Shop.ORDERS);

                CommandRun next = tryBackup(site.servers());

                assertThat(next.err()).as("%s", harm).contains("uploaded again");
                id = resultOf(next).getString("id");
                site.commands.verify(id);
            }
            site.bucket.archive(key -> true);
            site.commands.verify(BackupCommands.backUp(site.servers()));
        }
    }

    private void assertLoss(String id, Path object, String lost, String... records) throws Exception {
        byte[] good = Files.readAllBytes(object);
        byte[] bad = good.clone();
        bad[bad.length / 2] ^= 1;
        try (RestoredNodes nodes = new RestoredNodes(
                Files.createTempDirectory(root, "restored"), 1, RestoredNodes.Quorum.STATIC, commands())) {
            String idIfWhole = resultOf(restore(nodes, id, "--dry-run", "--json"))
                    .getJsonObject("plan")
                    .getString("clusterId");
            Files.write(object, bad);
            assertThat(CommandRun.of(
                                    "backup",
                                    "verify",
                                    "-c",
                                    nodes.node(1).settingsFile().toString())
                            .out())
                    .contains("Lost: orders-0, " + lost);
            assertThat(restore(nodes, id).err()).contains("has been altered", "--skip-corrupt");

            CommandRun run = restore(nodes, id, "--skip-corrupt");

            assertThat(run.exitCode()).as("%s", run).isZero();
            assertThat(run.out()).contains("Lost: orders-0, " + lost).doesNotContain(idIfWhole);
            assertThat(CommandRun.of("verify", nodes.data(1).toString()).exitCode())
                    .isZero();
            nodes.startHighwater();
            assertThat(Clients.readCommitted(nodes.servers(), "orders").stream()
                            .map(record -> record.offset() + " " + record.value()))
                    .containsExactly(records);
            assertThat(Clients.readValues(nodes.servers(), "whole"))
                    .hasSize(run.out().contains("Lost: whole") ? 0 : 1);
        }
        Files.write(object, good);
    }

    private Path objectOf(String id, String suffix) throws IOException {
        return files().stream()
                .filter(file -> file.toString().contains(id) && file.toString().endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    private static CommandRun restore(RestoredNodes nodes, String id, String... options) {
        return CommandRun.of(Stream.concat(nodes.restoreCommand(id, nodes.node(1)).stream(), Stream.of(options))
                .toArray(String[]::new));
    }
}
