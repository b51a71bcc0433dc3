package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.Suspension;
import io.highwater.cli.CommandRun;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.itests.backup.BackupCommands;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The backups of a release restore and expire, and the marks that it has left for them still count. */
@Tag("long")
class ReleasedBackupsIT {
    @TempDir
    Path scratch;

    enum Before {
        NOTHING,
        AN_UNFINISHED_RESTORE,
        A_WHOLE_RESTORE
    }

    static List<Release> releases() throws IOException {
        return Release.withBackups();
    }

    static Stream<Release> releasesThatMarkTopics() throws IOException {
        return releases().stream().filter(release -> release.has(StoredBackups.MARKED));
    }

    /** All releases mark an unfinished restore in the same way, so one stands for them. */
    static Stream<Arguments> restores() throws IOException {
        return Stream.concat(
                Stream.of(Arguments.of(releases().get(0), Before.AN_UNFINISHED_RESTORE)),
                releases().stream()
                        .flatMap(release -> Stream.of(Before.NOTHING, Before.A_WHOLE_RESTORE)
                                .map(before -> Arguments.of(release, before))));
    }

    static Stream<Arguments> stores() throws IOException {
        return releases().stream()
                .flatMap(release -> Stream.of(StoredBackups.STORE, StoredBackups.STORE_WITH_SUCCESSOR)
                        .map(store -> Arguments.of(release, store)));
    }

    @ParameterizedTest(name = "{0}, after {1} by the release")
    @MethodSource("restores")
    void aBackupRestoresAsItDidInTheRelease(Release release, Before before) throws Exception {
        String id = unpackStore(release, StoredBackups.STORE).get(1);
        try (BuildCluster cluster = StoredBackups.cluster(Build.current(), scratch, "restored")) {
            NodeProcess node = cluster.node(1);
            node.addSettings("highwater.cluster.id=" + StoredBackups.RESTORED_ID);
            String file = node.settingsFile().toString();
            if (before != Before.NOTHING) {
                Archives.unpack(release.file(StoredBackups.RESTORED), node.data());
            }
            if (before == Before.AN_UNFINISHED_RESTORE) {
                Files.createDirectory(node.data().resolve("restore-not-finished"));
                node.start();
                assertThat(node.awaitExitCode()).isNotZero();
                assertThat(node.console()).contains("run highwater restore again");
            }
            if (before != Before.A_WHOLE_RESTORE) {
                succeeded(CommandRun.of("restore", "-c", file));
            }
            String address = cluster.startFirst(Map.of()).address();

            List<String> recorded = Files.readAllLines(release.file(StoredBackups.CONTENT));
            // From 0.10 on, a restore suspends compaction too.
            String lag = ".lag.ms " + Suspension.valueOf("min.compaction.lag.ms");
            boolean hasLags = recorded.stream().anyMatch(line -> line.contains(lag));
            assertThat(StoredContent.of(address))
                    .filteredOn(line -> !line.contains(RestoredCluster.SUSPENDED_PREFIX))
                    .filteredOn(line -> hasLags || !line.contains(lag))
                    .containsExactlyInAnyOrderElementsOf(recorded.stream()
                            .filter(line -> !line.contains(RestoredCluster.SUSPENDED_PREFIX))
                            .toList());
            assertThat(Clients.readCommittedValues(address, "transfers")).containsExactly("committed-1", "committed-2");
            // From 0.6 on, the restored topics themselves say what is to be switched on again.
            boolean needsBackup = !release.has(PowerLoss.DATA) && !release.has(StoredBackups.MARKED);
            CommandRun finish = needsBackup
                    ? CommandRun.of("restore", id, "--finish", "--json", "-c", file, "--bootstrap-server", address)
                    : CommandRun.of("restore", "--finish", "--json", "--bootstrap-server", address);
            assertThat(succeeded(finish)).contains(QueueAndTier.TIERED);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void itsTopicsRestoreIntoARunningCluster(Release release) throws Exception {
        unpackStore(release, StoredBackups.STORE);
        List<String> content = Files.readAllLines(release.file(StoredBackups.CONTENT));
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(1).start()) {
            String address = cluster.bootstrapServers();

            succeeded(onStore(
                    "restore",
                    "--bootstrap-server",
                    address,
                    "--topics",
                    "orders,transfers,prices," + QueueAndTier.TIERED,
                    "--groups",
                    "tellers"));

            for (String topic : List.of("orders", QueueAndTier.TIERED)) {
                assertThat(withoutOffsets(address, topic))
                        .containsExactlyInAnyOrderElementsOf(withoutOffsets(content, "record " + topic));
            }
            assertThat(withoutOffsets(address, "transfers")).isEqualTo(withoutOffsets(content, "committed transfers"));
            assertThat(withoutOffsets(address, "prices")).containsAll(withoutOffsets(content, "newest prices"));
            assertThat(Clients.admin(cluster)
                            .listConsumerGroupOffsets("tellers")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(3, "at-3")));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void anUpgradedClusterKnowsItsStoreAndContinuesItsBackups(Release release) throws Exception {
        try (BuildCluster cluster = StoredBackups.cluster(Build.current(), scratch, "original")) {
            Archives.unpack(
                    release.file(StoredBackups.ORIGINAL), cluster.node(1).data());
            unpackStore(release.file(StoredBackups.ORIGINAL_TIER), StoredBackups.tierOf(scratch, "original"));
            String address =
                    cluster.startFirst(Map.of("highwater.backup.keep", "1")).address();
            assertThat(CommandRun.of("backup", "--bootstrap-server", address).err())
                    .contains("is not mounted");
            unpackStore(release, StoredBackups.STORE);

            JsonObject made =
                    new JsonObject(succeeded(CommandRun.of("backup", "--json", "--bootstrap-server", address)));

            assertThat(made.getLong("uploadedBytes")).isLessThan(made.getLong("bytes"));
            assertThat(wholeBackups()).containsExactly(made.getString("id"));
        }
    }

    @ParameterizedTest
    @MethodSource("releasesThatMarkTopics")
    void aTopicThatItHasRestoredGetsItsSettingsBack(Release release) throws Exception {
        try (BuildCluster cluster = StoredBackups.cluster(Build.current(), scratch, "restored")) {
            Archives.unpack(release.file(StoredBackups.MARKED), cluster.node(1).data());
            unpackStore(release.file(StoredBackups.MARKED_TIER), StoredBackups.tierOf(scratch, "restored"));
            String address = cluster.startFirst(Map.of("highwater.cluster.id", StoredBackups.RESTORED_ID))
                    .address();

            CommandRun finish = CommandRun.of("restore", "--finish", "--json", "--bootstrap-server", address);

            assertThat(succeeded(finish)).contains("\"copy\"");
            assertThat(StoredBackups.finishedCopy(address))
                    .isNotEmpty()
                    .isEqualTo(Files.readAllLines(release.file(StoredBackups.FINISHED_CONTENT)));
        }
    }

    @ParameterizedTest
    @MethodSource("stores")
    void anEmptySuccessorExpiresNoneOfThem(Release release, String store) throws Exception {
        List<String> expected = new ArrayList<>(unpackStore(release, store));
        try (BuildCluster cluster = StoredBackups.cluster(Build.current(), scratch, "successor")) {
            expected.add(BackupCommands.backUp(
                    cluster.startFirst(Map.of("highwater.backup.keep", "1")).address()));
        }

        assertThat(wholeBackups()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theCommandsTellApartTheHistoriesThatAReleaseHasStored(Release release) throws Exception {
        List<String> ids = unpackStore(release, StoredBackups.STORE_WITH_SUCCESSOR);

        assertThat(onStore("restore", "--dry-run").err()).contains("several clusters or histories");
        assertThat(listed("history")).containsExactly(ids.get(0), ids.get(0), ids.get(2), ids.get(2));

        succeeded(onStore("backup", "expire", ids.get(3), "--keep", "1"));
        assertThat(wholeBackups()).containsExactly(ids.get(0), ids.get(1), ids.get(3));
        succeeded(onStore("backup", "expire", ids.get(0), "--keep", "1"));
        assertThat(wholeBackups()).containsExactly(ids.get(1), ids.get(3));
    }

    /** The partition, timestamp, key and value of each record. */
    private static List<String> withoutOffsets(String address, String topic) {
        return Clients.readAll(address, topic).stream()
                .map(each -> each.partition() + " " + each.timestamp() + " " + each.key() + " " + each.value())
                .toList();
    }

    /** The same from lines of {@link StoredContent}. */
    private static List<String> withoutOffsets(List<String> content, String prefix) {
        return content.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.replaceAll(prefix + " (\\d+) \\d+ \\d+ (.*) \\S+", "$1 $2"))
                .toList();
    }

    /** Returns the ids, oldest first. */
    private List<String> unpackStore(Release release, String archive) throws IOException {
        unpackStore(release.file(archive), StoredBackups.storeIn(scratch));
        return wholeBackups();
    }

    private static void unpackStore(Path archive, Path store) throws IOException {
        Archives.unpack(archive, store);
        Files.createDirectories(store.resolve(".uploads")); // the archive has no empty folders
    }

    private List<String> wholeBackups() {
        List<String> ids = listed("id");
        ids.forEach(id -> succeeded(onStore("backup", "verify", id)));
        return ids;
    }

    private List<String> listed(String field) {
        return new JsonObject(succeeded(onStore("backup", "list", "--json")))
                .getJsonArray("backups").stream()
                        .map(backup -> ((JsonObject) backup).getString(field))
                        .toList();
    }

    private CommandRun onStore(String... words) {
        String store =
                "--set=highwater.backup.store=" + StoredBackups.storeIn(scratch).toUri();
        return CommandRun.of(Stream.concat(Stream.of(words), Stream.of(store)).toArray(String[]::new));
    }

    private static String succeeded(CommandRun run) {
        assertThat(run.exitCode()).as("%s", run).isZero();
        return run.out();
    }
}
