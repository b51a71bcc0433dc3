package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster expires the backups that it continues, and no others with its id. */
@Tag("long")
class BackupHistoryIT extends WithBackupStore {
    private static final String CLUSTER_ID = "T25lSWRGb3JFdmVyeWJvZA";

    enum Origin {
        FORMATTED,
        RESTORED
    }

    /** Those that a cluster continues follow each other. Each of the others begins with the same disks and store. */
    enum Event {
        KILL(true),
        RESTART(true),
        ALL_TOPICS_DELETED(true),
        DISKS_LOST(false),
        DISKS_LOST_AND_SAME_TOPICS_MADE(false),
        METADATA_LOST(false),
        OLDER_COPY_OF_THE_DISKS(false),
        RESTORED_FROM_AN_OLDER_BACKUP(false);

        final boolean continues;

        Event(boolean continues) {
            this.continues = continues;
        }
    }

    /** The cluster's newest backup, and all that the store had with it. */
    private record Stored(String id, DiskImage store) {}

    @ParameterizedTest
    @EnumSource
    void aBackupExpiresOnlyIfTheClusterContinuesIt(Origin origin) throws Exception {
        String older = backUpAnotherCluster();
        try (RestoredNodes nodes = node("cluster")) {
            Path metadata = root.resolve("metadata");
            List<Path> disks = List.of(nodes.data(1), metadata);
            nodes.node(1).addSettings("metadata.log.dir=" + metadata, DiskImage.SMALL_INDEXES);
            if (origin == Origin.RESTORED) {
                nodes.restore(older);
            }
            nodes.startHighwater();
            write(nodes);
            nodes.stopHighwater(1);
            DiskImage olderCopy = DiskImage.of(disks);
            nodes.startHighwater();
            write(nodes);
            Stored first = stored(BackupCommands.backUp(nodes.servers()));
            lengthenMetadataLog(nodes);
            Stored later = stored(BackupCommands.backUp(nodes.servers()));
            nodes.killHighwater();
            DiskImage logs = DiskImage.of(List.of(nodes.data(1)));

            for (Event event : Event.values()) {
                Stored good = event == Event.OLDER_COPY_OF_THE_DISKS ? later : first;
                if (!event.continues) {
                    nodes.killHighwater();
                    for (Path disk : disks) {
                        FileTree.delete(disk);
                    }
                    good.store().putBack();
                }
                switch (event) {
                    case KILL, DISKS_LOST, DISKS_LOST_AND_SAME_TOPICS_MADE -> {}
                    case RESTART -> nodes.stopHighwater(1);
                    case ALL_TOPICS_DELETED ->
                        nodes.admin().deleteTopics(List.of("orders")).all().get();
                    case METADATA_LOST -> {
                        logs.putBack();
                        Broker.format(BrokerConfig.load(nodes.node(1).settingsFile(), Map.of()));
                    }
                    case OLDER_COPY_OF_THE_DISKS -> olderCopy.putBack();
                    case RESTORED_FROM_AN_OLDER_BACKUP -> nodes.restore(older);
                }
                if (event != Event.ALL_TOPICS_DELETED) {
                    nodes.startHighwater();
                }
                if (event == Event.DISKS_LOST_AND_SAME_TOPICS_MADE) {
                    write(nodes);
                }

                CommandRun next = tryBackup(nodes.servers());
                String last = BackupCommands.backUp(nodes.servers());

                List<String> ids = commands().ids();
                assertThat(ids)
                        .as("the backups after %s", event)
                        .containsExactlyInAnyOrderElementsOf(
                                event.continues ? List.of(older, last) : List.of(older, good.id(), last));
                ids.forEach(commands()::verify);
                assertThat(resultOf(next).getString("history").equals(first.id()))
                        .as("%s: %s", event, next)
                        .isEqualTo(event.continues);
                assertThat(next.err().contains("does not continue the backup " + (event.continues ? "" : good.id())))
                        .as("%s: %s", event, next)
                        .isNotEqualTo(event.continues);
            }
        }
    }

    @Test
    void aRehearsalBesideItsTwinKeepsItsOwnBackups() throws Exception {
        String older = backUpAnotherCluster();
        try (RestoredNodes one = node("one");
                RestoredNodes twin = node("twin")) {
            for (RestoredNodes nodes : List.of(one, twin)) {
                nodes.restore(older);
                nodes.startHighwater();
                write(nodes);
                BackupCommands.backUp(nodes.servers());
            }
            List<String> expected = new ArrayList<>(List.of(older));
            for (RestoredNodes nodes : List.of(one, twin)) {
                JsonObject next = resultOf(tryBackup(nodes.servers()));
                assertThat(next.getLong("uploadedBytes")).isZero();
                expected.add(next.getString("id"));
            }

            assertThat(commands().ids()).containsExactlyInAnyOrderElementsOf(expected);
            expected.forEach(commands()::verify);
        }
    }

    /** One after the other, when the other two have new disks. */
    enum ThirdBroker {
        RUNS_ON,
        RESTARTS,
        LOSES_ITS_DISK
    }

    /** Nothing shows whether the records have outlived all disks. */
    @Test
    void aClusterGoesOnWhileItHasOneOfItsDisks() throws Exception {
        try (HighwaterTestCluster cluster =
                cluster(3).config("highwater.backup.keep", "1").start()) {
            fill(cluster, "orders", 1);
            Stored first = stored(backUp(cluster).getString("id"));
            replaceDisk(cluster, 1);
            replaceDisk(cluster, 2);
            for (ThirdBroker third : ThirdBroker.values()) {
                first.store().putBack();
                switch (third) {
                    case RUNS_ON -> {}
                    case RESTARTS -> {
                        cluster.broker(3).restart();
                        awaitInSync(cluster);
                    }
                    case LOSES_ITS_DISK -> replaceDisk(cluster, 3);
                }
                boolean continues = third != ThirdBroker.LOSES_ITS_DISK;

                JsonObject next = backUp(cluster);

                assertThat(next.getLong("uploadedBytes") == 0).as("%s", third).isEqualTo(continues);
                assertThat(commands().ids()).contains(next.getString("id")).hasSize(continues ? 1 : 2);
            }
        }
    }

    @Test
    void noCommandTakesAnEmptySuccessorForItsPredecessor() throws Exception {
        try (RestoredNodes nodes = node("cluster");
                RestoredNodes target = newNode()) {
            nodes.startHighwater();
            write(nodes);
            String good = BackupCommands.backUp(nodes.servers());
            nodes.killHighwater();
            FileTree.delete(nodes.data(1));
            nodes.startHighwater();
            String empty = BackupCommands.backUp(nodes.servers());
            String file = target.node(1).settingsFile().toString();

            for (String command : List.of("restore --standalone", "backup verify", "backup expire --keep 1")) {
                List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
                words.addAll(List.of("-c", file));
                assertThat(errorOf(BackupCommands.run(words))).contains("several clusters or histories");
            }
            CommandRun list = CommandRun.of("backup", "list", "-c", file);
            assertThat(list.out()).contains("history " + good, "history " + empty);
            assertThat(list.err()).contains("has 2 histories");
            assertThat(CommandRun.of("restore", empty, "--standalone", "--dry-run", "-c", file)
                            .out())
                    .contains("This backup has no topics", "another history", good);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"manifest", ".metadata", ".catalog"})
    void aDamagedBackupNeitherEndsItsHistoryNorReplacesAWholeOne(String part) throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            String good = backUp(cluster).getString("id");
            String bad = backUp(cluster).getString("id");
            Files.writeString(
                    files().stream()
                            .filter(file -> file.toString().contains(bad)
                                    && file.toString().endsWith(part))
                            .findFirst()
                            .orElse(root.resolve("store/backups").resolve(bad)),
                    "damaged");

            assertThat(errorOf(BackupCommands.run(List.of(
                            "backup",
                            "expire",
                            "--keep",
                            "1",
                            "--set=highwater.backup.store=file:" + root.resolve("store")))))
                    .contains(bad);
            commands().verify(good);
            String next = backUp(cluster).getString("id");
            commands().expire(1);
            assertThat(commands().ids()).containsExactly(next);
        }
    }

    private Stored stored(String id) throws IOException {
        return new Stored(id, DiskImage.of(List.of(root.resolve("store"))));
    }

    private static void replaceDisk(HighwaterTestCluster cluster, int id) {
        cluster.broker(id).stop();
        cluster.broker(id).wipe();
        cluster.broker(id).start();
        awaitInSync(cluster);
    }

    private static void awaitInSync(HighwaterTestCluster cluster) {
        cluster.awaitSameMetadata();
        await().until(() ->
                Clients.described(Clients.admin(cluster), "orders").get(0).isr().size() == 3);
    }

    private String backUpAnotherCluster() {
        try (HighwaterTestCluster other = cluster(1).start()) {
            return backUp(other).getString("id");
        }
    }

    private RestoredNodes node(String name) {
        RestoredNodes nodes = new RestoredNodes(root.resolve(name), 1, RestoredNodes.Quorum.STATIC, commands());
        nodes.node(1).addSettings("highwater.cluster.id=" + CLUSTER_ID, "highwater.backup.keep=1");
        return nodes;
    }

    /** By as many records as an idle controller writes in forty minutes. */
    private static void lengthenMetadataLog(RestoredNodes nodes) throws Exception {
        var quota = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
        List<ClientQuotaAlteration> changes = IntStream.range(0, 500)
                .mapToObj(id -> new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "c" + id)))
                .map(client -> new ClientQuotaAlteration(client, quota))
                .toList();
        nodes.admin().alterClientQuotas(changes).all().get();
    }

    private static void write(RestoredNodes nodes) {
        Clients.writeNumbered(nodes.servers(), "orders", 0, 3, Map.of());
    }
}
