package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.cli.CommandRun;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.itests.rig.Clients;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster expires the backups that it continues, and no others with its id. */
@Tag("long")
class BackupHistoryIT extends WithBackupStore {
    private static final String CLUSTER_ID = "T25lSWRGb3JFdmVyeWJvZA";

    enum Origin {
        FORMATTED,
        RESTORED
    }

    enum Event {
        RESTART(true),
        KILL(true),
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

    static Stream<Arguments> cases() {
        return Stream.of(Origin.values())
                .flatMap(origin -> Stream.of(Event.values()).map(event -> Arguments.of(origin, event)));
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @MethodSource("cases")
    void aBackupExpiresOnlyIfTheClusterContinuesIt(Origin origin, Event event) throws Exception {
        String older = backUpAnotherCluster();
        try (RestoredNodes nodes = node("cluster")) {
            if (event == Event.METADATA_LOST) {
                nodes.node(1)
                        .addSettings(Map.of(
                                "metadata.log.dir", root.resolve("metadata").toString()));
            }
            if (origin == Origin.RESTORED) {
                nodes.restore(older);
            }
            nodes.startHighwater();
            write(nodes);
            nodes.stopHighwater(1);
            Path data = nodes.data(1);
            DiskImage copy = DiskImage.of(List.of(data));
            nodes.startHighwater();
            write(nodes);
            if (event == Event.OLDER_COPY_OF_THE_DISKS) {
                lengthenMetadataLog(nodes);
            }
            String good = BackupCommands.backUp(nodes.servers());

            if (event == Event.ALL_TOPICS_DELETED) {
                nodes.admin().deleteTopics(List.of("orders")).all().get();
            } else {
                if (event == Event.RESTART) {
                    nodes.stopHighwater(1);
                }
                nodes.killHighwater();
                switch (event) {
                    case RESTART, KILL -> {}
                    case OLDER_COPY_OF_THE_DISKS -> copy.putBack();
                    case METADATA_LOST -> {
                        FileTree.delete(root.resolve("metadata"));
                        Broker.format(BrokerConfig.load(nodes.node(1).settingsFile(), Map.of()));
                    }
                    default -> FileTree.delete(data);
                }
                if (event == Event.RESTORED_FROM_AN_OLDER_BACKUP) {
                    nodes.restore(older);
                }
                nodes.startHighwater();
            }
            if (event == Event.DISKS_LOST_AND_SAME_TOPICS_MADE) {
                write(nodes);
            }
            CommandRun first = tryBackup(nodes.servers());
            String last = BackupCommands.backUp(nodes.servers());

            assertThat(commands().ids())
                    .containsExactlyInAnyOrderElementsOf(
                            event.continues ? List.of(older, last) : List.of(older, good, last));
            commands().ids().forEach(commands()::verify);
            assertThat(resultOf(first).getString("history").equals(good)).isEqualTo(event.continues);
            assertThat(first.err().contains("does not continue the backup " + good))
                    .isNotEqualTo(event.continues);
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

    /** Nothing shows whether the records have outlived all disks. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aClusterGoesOnWhileItHasOneOfItsDisks(int replaced) {
        try (HighwaterTestCluster cluster =
                cluster(3).config("highwater.backup.keep", "1").start()) {
            fill(cluster, "orders", 1);
            backUp(cluster);
            for (int id = 1; id <= replaced; id++) {
                cluster.broker(id).stop();
                cluster.broker(id).wipe();
                cluster.broker(id).start();
                cluster.awaitSameMetadata();
                await().until(() -> Clients.described(Clients.admin(cluster), "orders")
                                .get(0)
                                .isr()
                                .size()
                        == 3);
            }

            JsonObject next = backUp(cluster);

            assertThat(next.getLong("uploadedBytes") == 0).isEqualTo(replaced < 3);
            assertThat(commands().ids()).contains(next.getString("id")).hasSize(replaced < 3 ? 1 : 2);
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
