package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.backup.MemoryBucket.Reaction;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups are copied, expired and deleted, also while something needs them. */
@Tag("long")
class BackupLifetimeIT extends WithBackupStore {
    @Test
    void aBackupThatIsBeingRestoredNeitherExpiresNorIsDeleted() throws Exception {
        try (BackedUpShop site = new BackedUpShop(root, 1, Map.of("highwater.backup.keep", "1"));
                RestoredNodes nodes = site.newNode()) {
            String id = site.commands.ids().get(0);
            CompletableFuture<Boolean> reading = new CompletableFuture<>();
            CompletableFuture<Reaction> answer = new CompletableFuture<>();
            site.bucket.follow(request ->
                    request.key().endsWith(".log") && reading.complete(true) ? answer.join() : Reaction.SERVE);
            Background<CommandRun> restore =
                    new Background<>(() -> BackupCommands.run(nodes.restoreCommand(id, nodes.node(1))));
            try {
                Awaitility.await().until(reading::isDone);

                assertThat(tryBackup(site.servers()).err()).contains(id + " is in use");
                assertThat(errorOf(site.commands.onStore("backup", "delete", id)))
                        .contains("is in use");
            } finally {
                answer.complete(Reaction.SERVE);
            }

            resultOf(restore.result());
            assertThat(site.commands.ids()).contains(id);
            Map<String, byte[]> objects = site.bucket.objects();
            objects.put("site/backups/" + id + ".in-use-until-1.00000000", new byte[1]); // of a killed command
            site.bucket.reset(objects);
            site.commands.expire(1);
            assertThat(site.bucket.objects().keySet()).noneMatch(key -> key.contains("backups/" + id));

            site.bucket.follow(request -> request.changes() ? Reaction.FULL : Reaction.SERVE);
            CommandRun readOnly = site.commands.onStore("backup", "verify");
            resultOf(readOnly);
            assertThat(readOnly.err()).contains("can expire while it is read");
        }
    }

    @Test
    void backupsCanBeDeletedInAnyOrderAndLeaveNothing() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            for (String order : List.of("012", "021", "102", "120", "201", "210")) {
                List<String> ids = new ArrayList<>();
                while (ids.size() < order.length()) {
                    fill(cluster, "orders", 1);
                    ids.add(backUp(cluster).getString("id"));
                }

                order.chars().forEach(digit -> {
                    resultOf(commands().onStore("backup", "delete", ids.get(digit - '0')));
                    commands().ids().forEach(commands()::verify);
                });

                assertThat(commands().ids()).isEmpty();
                assertThat(files()).isEmpty();
            }
        }
    }

    @Test
    void filesAreHiddenFromOtherUsersAndACopyNeedsNoHiddenFolder() throws Exception {
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            String id = backUp(cluster).getString("id");
            for (Path file : files()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("---");
            }

            Files.delete(root.resolve("store/.uploads"));

            assertThat(commands().ids()).containsExactly(id);
            assertThat(root.resolve("store/.uploads")).doesNotExist();
            assertThat(backUp(cluster).getString("history")).isEqualTo(id);
        }
    }

    /** The long names take more than one setting. */
    @Test
    void aRestoreIsFinishedWithoutItsBackup() throws Exception {
        List<String> names = IntStream.range(0, 110)
                .mapToObj(number -> "t".repeat(230) + number)
                .toList();
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).topic("scratch", 1).start()) {
            Clients.admin(cluster)
                    .createTopics(names.stream()
                            .map(name -> new NewTopic(name, 1, (short) 1).configs(Map.of("retention.ms", "86400000")))
                            .toList())
                    .all()
                    .get();
            backup = resultOf(tryBackup(cluster.bootstrapServers(), "--exclude-topics", "scratch,orders"));
        }
        try (RestoredNodes nodes = restored(backup)) {
            resultOf(commands().onStore("backup", "delete", backup.getString("id")));
            List<String> finish = List.of("restore", "--finish", "--bootstrap-server", nodes.servers());

            List<String> finishOne =
                    List.of("restore", "--finish", "--topics", names.getFirst(), "--bootstrap-server", nodes.servers());
            assertThat(resultOf(BackupCommands.run(finishOne)).getJsonArray("changedTopics"))
                    .containsExactly(names.getFirst());
            assertThat(resultOf(BackupCommands.run(finish)).getJsonArray("changedTopics"))
                    .hasSize(names.size() - 1);

            assertThat(nodes.admin().listTopics().names().get()).containsExactlyInAnyOrderElementsOf(names);
            assertThat(settingsOf(nodes, ConfigResource.Type.TOPIC, names.get(99)))
                    .contains("retention.ms=86400000");
            assertThat(settingsOf(nodes, ConfigResource.Type.BROKER, "")).noneMatch(line -> line.contains("restored"));
            assertThat(resultOf(BackupCommands.run(finish)).getJsonArray("changedTopics"))
                    .isEmpty();
        }
    }

    private static List<String> settingsOf(RestoredNodes nodes, ConfigResource.Type type, String name)
            throws Exception {
        return nodes.admin().describeConfigs(List.of(new ConfigResource(type, name))).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }
}
