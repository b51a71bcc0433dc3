package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.sweep.Vandal.Place;
import io.highwater.controlplane.PartitionView;
import io.highwater.harness.InMemory;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While all brokers are down, the whole directory of a partition is deleted, or replaced by an older copy. */
@Tag("long")
class ReplacedDirectoryTest {
    private static final String FOLDER = SimulatedController.NAME.toString();

    /** Longer than a comparison of logs waits. */
    private static final long LONG_MS = 40_000;

    private final Random random = new Random(1);
    private final Map<Integer, Map<String, byte[]>> older = new HashMap<>();

    @TempDir(factory = InMemory.class)
    Path root;

    private LogKind kind;
    private Workload workload;
    private SimulatedCluster cluster;

    enum Mishap {
        OLDER,
        DELETED
    }

    enum End {
        STOP,
        KILL,
        /** The ISR has shrunk to broker 1 before. */
        KILL_OF_THE_LAST
    }

    @AfterEach
    void abandon() throws IOException {
        cluster.abandon();
    }

    /** Kinds of topics and first metadata take turns. Each order of the starts lets another replica be elected. */
    static Stream<Arguments> cases() {
        List<Arguments> cases = new ArrayList<>();
        for (Mishap harm : Mishap.values()) {
            for (End end : End.values()) {
                for (List<Integer> harmed : List.of(List.of(1), List.of(1, 2))) {
                    for (List<Integer> starts : List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2))) {
                        LogKind kind = List.of(LogKind.values()).get(cases.size() % LogKind.values().length);
                        cases.add(Arguments.of(harm, end, harmed, starts, kind, cases.size() / 3 % 2 == 0));
                    }
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0} after {1} on {2}, starts {3}, {4}, old metadata {5}")
    @MethodSource("cases")
    void aCompleteReplicaKeepsItsRecordsAndGivesThemToTheOthers(
            Mishap harm, End end, List<Integer> harmed, List<Integer> starts, LogKind topic, boolean seesOldImage)
            throws Exception {
        writeInTwoLives(topic);
        endAll(end);
        for (int id : harmed) {
            harm(id, harm);
        }

        for (int id : starts) {
            cluster.start(id, seesOldImage);
            cluster.run(1_000);
        }

        assertHeals();
    }

    static Stream<Arguments> deletions() {
        List<Arguments> cases = new ArrayList<>();
        for (End end : End.values()) {
            for (int first : NODES) {
                int second = first % 3 + 1;
                int third = second % 3 + 1;
                for (List<Integer> starts : List.of(List.of(first, second, third), List.of(first, third, second))) {
                    for (int id : NODES) {
                        cases.add(Arguments.of(end, List.of(id), starts));
                        cases.add(Arguments.of(end, List.of(id, id % 3 + 1), starts));
                    }
                }
            }
        }
        return cases.stream();
    }

    /** A broker begins with its own copy of the metadata, so it may hand over to replicas that have crashed since. */
    @ParameterizedTest(name = "after {0} on {1}, starts {2}")
    @MethodSource("deletions")
    void aCompleteReplicaLeadsAlthoughTheOthersHaveHandedOverInVain(End end, List<Integer> harmed, List<Integer> starts)
            throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        int beforeTheEnd = cluster.controller.images().size() - 1;
        endAll(end);
        for (int id : harmed) {
            harm(id, Mishap.DELETED);
        }

        for (int id : starts) {
            cluster.startFrom(id, beforeTheEnd);
        }

        assertHeals();
    }

    static Stream<Arguments> lostWitnesses() {
        List<String> both = List.of("replication-offset-checkpoint", "recovery-point-offset-checkpoint");
        List<Arguments> cases = new ArrayList<>();
        for (String file : List.of("", "partition.metadata")) {
            for (List<String> checkpoints : List.of(both.subList(0, 1), both.subList(1, 2), both)) {
                for (End end : End.values()) {
                    cases.add(Arguments.of(file, checkpoints, end));
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "orders-0/{0} and {1} after {2}")
    @MethodSource("lostWitnesses")
    void noEmptyLogLeadsIfCheckpointsAreLostToo(String file, List<String> checkpoints, End end) throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        endAll(end);
        FileTree.delete(cluster.directoryOf(1).resolve(FOLDER).resolve(file));
        for (String checkpoint : checkpoints) {
            Files.deleteIfExists(cluster.directoryOf(1).resolve(checkpoint));
        }

        cluster.start(1, false);
        cluster.run(end == End.STOP && checkpoints.size() == 1 ? LONG_MS : 1_000);
        cluster.start(2, false);
        cluster.start(3, false);

        assertHeals();
    }

    enum Loss {
        ALL_BATCHES,
        ALL_SEGMENTS,
        LAST_SEGMENT,
        LAST_BATCHES
    }

    static Stream<Arguments> lostEnds() {
        List<Arguments> cases = new ArrayList<>();
        for (Loss loss : Loss.values()) {
            for (List<Integer> withoutCheckpoints : List.of(List.of(1), List.of(2), List.of(1, 2))) {
                for (int harmed : List.of(1, 2)) {
                    cases.add(Arguments.of(loss, harmed, withoutCheckpoints, LogKind.PLAIN));
                    cases.add(Arguments.of(loss, harmed, withoutCheckpoints, LogKind.TRANSACTIONAL));
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0} on {1}, no checkpoints on {2}, {3}")
    @MethodSource("lostEnds")
    void twoReplicasHealWithoutTheThirdIfOneIsWhole(
            Loss loss, int harmed, List<Integer> withoutCheckpoints, LogKind topic) throws Exception {
        if (topic == LogKind.PLAIN) {
            writeInOneEpoch(topic); // so that the logs seem equal
        } else {
            writeInTwoLives(topic);
        }
        endAll(End.STOP);
        lose(harmed, loss);
        for (int id : withoutCheckpoints) {
            for (Path file : filesIn(cluster.directoryOf(id), ".*-checkpoint")) {
                Files.delete(file);
            }
        }

        cluster.start(harmed, false);
        cluster.run(1_000);
        cluster.start(3 - harmed, false);

        try {
            cluster.await(
                    "both are in sync and repaired",
                    () -> cluster.isWritable()
                            && cluster.partition(harmed).log().damage().list().isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
        }
        new CommittedReader(cluster, workload, kind).assertAllIsRead();
        cluster.start(3, false);
        assertHeals();
    }

    @ParameterizedTest(name = "the recovery points are {0}")
    @ValueSource(strings = {"missing", "older"})
    void anOlderLogWithAnOlderHighWatermarkIsCompared(String recoveryPoints) throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        endAll(End.STOP);
        harm(1, Mishap.OLDER);
        Path directory = cluster.directoryOf(1);
        Files.write(
                directory.resolve("replication-offset-checkpoint"), older.get(1).get("replication-offset-checkpoint"));
        Files.writeString(
                directory.resolve("recovery-point-offset-checkpoint"),
                recoveryPoints.equals("older") ? "0\n1\norders 0 3\n" : "");

        for (int id : NODES) {
            cluster.start(id, false);
            cluster.run(1_000);
        }

        assertHeals();
    }

    private void lose(int id, Loss loss) throws IOException {
        Path folder = cluster.directoryOf(id).resolve(FOLDER);
        List<Path> logs = filesIn(folder, "\\d+\\.log");
        Path last = logs.get(logs.size() - 1);
        String lost = switch (loss) {
            case ALL_BATCHES -> "\\d+\\.log";
            case ALL_SEGMENTS -> "\\d+\\..*";
            case LAST_SEGMENT -> last.getFileName().toString().replace(".log", "\\..*");
            case LAST_BATCHES -> "";
        };
        Files.write(last, new byte[0]);
        for (Path file : filesIn(folder, lost)) {
            Files.delete(file);
        }
    }

    private static List<Path> filesIn(Path directory, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void aLostLogThatHasHandedOverIsStillKnownAfterARestart() throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        endAll(End.KILL);
        harm(3, Mishap.DELETED);
        for (int id : NODES) {
            cluster.controller.register(id, -1);
            cluster.controller.unfence(id);
        }
        cluster.controller.assignDirectory(3, PartitionView.LOST_DIRECTORY);

        for (int id : List.of(3, 1, 2)) {
            cluster.start(id, false);
        }

        assertHeals();
    }

    @ParameterizedTest
    @EnumSource(LogKind.class)
    void anOlderLogThatLeadsAloneTruncatesNobodyWhoReturnsLater(LogKind topic) throws Exception {
        writeInTwoLives(topic);
        endAll(End.STOP);
        harm(1, Mishap.OLDER);
        cluster.start(1, false);
        cluster.run(1_000);
        assertThat(cluster.leader()).as("the leader before a comparison").isNull();
        cluster.await("1 leads", () -> cluster.leader() != null);
        cluster.run(4_000);
        assertThat(cluster.story()).contains("To give these records up");
        assertThat(cluster.story().contains("marker")).as(cluster.story()).isEqualTo(topic != LogKind.PLAIN);

        cluster.start(2, false);
        cluster.start(3, false);

        assertHeals();
    }

    @Test
    void aLostEndDoesNotOutdateLogsWhoseHighWatermarksAreBehind() throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        cluster.kill(2);
        cluster.kill(3);
        cluster.run(4_000);
        cluster.stop(1);
        harm(1, Mishap.OLDER);

        cluster.start(1, false);
        cluster.settle();
        Partition damaged = cluster.partition(1);
        FetchSpec inquiry =
                new FetchSpec(damaged.logEndOffset(), 0, false, -1, 0, Isolation.HIGH_WATERMARK, false, null);
        assertThat(damaged.fetch(inquiry).highWatermark())
                .as("what another broker learns")
                .isEqualTo(damaged.log().readableEndOffset())
                .isLessThan(damaged.highWatermark());
        cluster.start(2, false);
        cluster.start(3, false);

        assertHeals();
    }

    @ParameterizedTest(name = "the others have lost their newest records too: {0}")
    @ValueSource(booleans = {false, true})
    void aDeletedLogWaitsUntilAnotherHasItsRecords(boolean areShort) throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        endAll(End.KILL);
        harm(1, Mishap.DELETED);
        for (int id : List.of(2, 3)) {
            cluster.start(id, false);
            cluster.kill(id);
        }
        Map<String, byte[]> complete = Vandal.contentsOf(cluster.directoryOf(3));
        if (areShort) {
            for (int id : List.of(2, 3)) {
                harm(id, Mishap.OLDER);
                cluster.start(id, false);
            }
        }

        cluster.start(1, false);
        cluster.run(LONG_MS);

        assertThat(cluster.leader()).as(cluster.story()).isNull();
        assertThat(cluster.directoryOf(1).resolve(FOLDER)).doesNotExist();
        if (areShort) {
            cluster.stop(3);
            cluster.run(1_000);
            putBack(3, complete);
        } else {
            cluster.start(2, false);
        }
        cluster.start(3, false);
        assertHeals();
    }

    @Test
    void aFolderThatIsCopiedFromWhatAnotherBrokerKeptAsideServesTheRepair() throws Exception {
        writeInTwoLives(LogKind.PLAIN);
        endAll(End.STOP);
        Path kept = Files.createDirectory(root.resolve(cluster.clock.wallMs() + "-" + FOLDER));
        for (Place batch : new Vandal(cluster.directoryOf(2), List.of(), random).batches(false)) {
            Files.write(kept.resolve(batch.file().getFileName()), Files.readAllBytes(batch.file()));
        }
        Path active = new Vandal(cluster.directoryOf(2), List.of(), random)
                .batches(true)
                .get(0)
                .file();
        for (Path file : List.of(active, active.resolveSibling("partition.metadata"))) {
            Files.copy(file, kept.resolve(file.getFileName()));
        }
        for (int id : NODES) {
            harm(id, Mishap.OLDER);
            cluster.start(id, false);
        }
        cluster.await("the loss is reported", () -> cluster.story().contains("No replica has a good copy"));
        assertThat(cluster.story()).contains(AsideFiles.DIRECTORY_NAME);

        int leader = cluster.controller.view().leader();
        Path aside = Files.createDirectories(cluster.directoryOf(leader).resolve(AsideFiles.DIRECTORY_NAME));
        Files.move(kept, aside.resolve(kept.getFileName()));

        assertHeals();
    }

    /** The directories are copied between two lives of the cluster. The second has two leader epochs. */
    private void writeInTwoLives(LogKind topic) throws Exception {
        writeInOneEpoch(topic);
        cluster.maintain();
        endAll(End.STOP);
        for (int id : NODES) {
            older.put(id, Vandal.contentsOf(cluster.directoryOf(id)));
            cluster.start(id, false);
        }
        cluster.await("all are whole", cluster::isWhole);
        for (int leader : List.of(2, 1)) {
            cluster.controller.prefer(leader);
            workload.write(cluster, random, 2, 0);
        }
        workload.endTransactions(cluster, random);
        cluster.await("all are whole", cluster::isWhole);
    }

    private void writeInOneEpoch(LogKind topic) throws Exception {
        kind = topic;
        workload = new Workload(kind);
        cluster = new SimulatedCluster(root, new SimulatedController(kind.settings()), new SimulatedStore(), 0);
        for (int id : NODES) {
            cluster.format(id);
            cluster.start(id, false);
        }
        workload.write(cluster, random, 15, 0);
    }

    private void endAll(End end) throws IOException {
        cluster.running().forEach(node -> node.tasks.runPeriodic("high watermark checkpoint"));
        for (int id : List.of(3, 2, 1)) {
            if (end == End.KILL || (end == End.KILL_OF_THE_LAST && id == 1)) {
                cluster.kill(id);
            } else {
                cluster.stop(id);
            }
        }
    }

    private void harm(int id, Mishap harm) throws IOException {
        if (harm == Mishap.OLDER) {
            putBack(id, older.get(id));
        } else {
            FileTree.delete(cluster.directoryOf(id).resolve(FOLDER));
        }
    }

    private void putBack(int id, Map<String, byte[]> contents) throws IOException {
        FileTree.delete(cluster.directoryOf(id).resolve(FOLDER));
        Files.createDirectory(cluster.directoryOf(id).resolve(FOLDER));
        for (Map.Entry<String, byte[]> file : contents.entrySet()) {
            if (file.getKey().startsWith(FOLDER)) {
                Files.write(cluster.directoryOf(id).resolve(file.getKey()), file.getValue());
            }
        }
    }

    private void assertHeals() throws IOException {
        try {
            cluster.await("all are whole", cluster::isWhole);
            workload.write(cluster, random, 1, 0);
            workload.endTransactions(cluster, random);
            for (int id : NODES) {
                cluster.controller.prefer(id);
                cluster.await(
                        id + " leads",
                        () -> cluster.isWhole() && cluster.controller.view().leader() == id);
                new CommittedReader(cluster, workload, kind).assertAllIsRead();
            }
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
        }
    }
}
