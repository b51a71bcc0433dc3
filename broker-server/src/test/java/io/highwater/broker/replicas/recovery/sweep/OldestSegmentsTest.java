package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An operator deletes the oldest segments of a partition on three brokers. */
class OldestSegmentsTest {
    private static final String STARTS_LATER = "The log now starts at offset ";
    private static final long LONG_MS = 60_000;

    private final Random random = new Random(1);

    @TempDir(factory = InMemory.class)
    Path root;

    private LogKind kind;
    private Workload workload;
    private SimulatedCluster cluster;
    private List<Long> bases;

    enum Moment {
        RUNNING,
        STOPPED,
        KILLED
    }

    @AfterEach
    void abandon() throws IOException {
        cluster.abandon();
    }

    /** The two kinds of topics take turns. */
    static Stream<Arguments> cases() {
        List<Arguments> cases = new ArrayList<>();
        for (Moment moment : Moment.values()) {
            for (boolean withIndexes : List.of(false, true)) {
                for (List<Integer> counts : List.of(List.of(2, 2, 2), List.of(2, 2, 1), List.of(2, 0, 2))) {
                    LogKind kind = cases.size() % 2 == 0 ? LogKind.PLAIN : LogKind.TRANSACTIONAL;
                    cases.add(Arguments.of(moment, withIndexes, counts, kind));
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0}, with indexes: {1}, segments by broker: {2}, {3}")
    @MethodSource("cases")
    void theLogStartsAtTheFirstRecordThatAnyReplicaHas(
            Moment moment, boolean withIndexes, List<Integer> counts, LogKind topic) throws Exception {
        write(topic);
        long start = bases.get(counts.stream().min(Integer::compare).orElseThrow());

        end(moment);
        for (int id : NODES) {
            delete(id, 0, counts.get(id - 1), withIndexes ? "." : SegmentFiles.LOG);
        }
        goOn(moment);

        assertServesFrom(start);
        assertThat(cluster.story().contains(STARTS_LATER + start)).isEqualTo(start > 0);
        end(Moment.KILLED);
        goOn(Moment.KILLED);
        assertServesFrom(start);
    }

    @ParameterizedTest(name = "segments by broker: {0}, {1}, {2}")
    @CsvSource({"2, 0, 0", "0, 2, 0", "2, 2, 1", "2, 2, 2"})
    void thatAlsoHoldsBeforeTheFirstRecoveryPointIsStored(int ofFirst, int ofSecond, int ofThird) throws Exception {
        write(LogKind.PLAIN);
        List<Integer> counts = List.of(ofFirst, ofSecond, ofThird);

        end(Moment.KILLED);
        for (int id : NODES) {
            Files.writeString(cluster.directoryOf(id).resolve("recovery-point-offset-checkpoint"), "0\n0\n");
            delete(id, 0, counts.get(id - 1), ".");
        }
        goOn(Moment.KILLED);

        assertServesFrom(bases.get(Collections.min(counts)));
    }

    @Test
    void nothingIsGivenUpWhileAReplicaIsAway() throws Exception {
        write(LogKind.PLAIN);
        end(Moment.STOPPED);
        for (int id : List.of(1, 2)) {
            delete(id, 0, 2, ".");
            cluster.start(id, false);
        }

        cluster.run(LONG_MS);
        cluster.start(3, false);

        assertServesFrom(0);
    }

    @Test
    void filesThatAreStillOpenAreWrittenAgain() throws Exception {
        write(LogKind.PLAIN);
        for (int id : NODES) {
            delete(id, 0, 2, ".");
        }

        cluster.scrub();

        assertServesFrom(0);
    }

    @Test
    void aCompactedTopicWaitsForAnOperator() throws Exception {
        assertWaitsWithout(LogKind.COMPACTED, 0);
    }

    @Test
    void aSegmentInTheMiddleWaitsForAnOperator() throws Exception {
        assertWaitsWithout(LogKind.PLAIN, 1);
    }

    private void assertWaitsWithout(LogKind topic, int segment) throws Exception {
        write(topic);
        end(Moment.STOPPED);
        for (int id : NODES) {
            delete(id, segment, segment + 1, SegmentFiles.LOG);
        }

        goOn(Moment.STOPPED);
        cluster.run(LONG_MS);

        assertThat(cluster.story()).contains("No replica has a good copy").doesNotContain(STARTS_LATER);
        assertThat(NODES).allMatch(id -> cluster.partition(id).logStartOffset() == 0);
    }

    private void write(LogKind topic) throws Exception {
        kind = topic;
        workload = new Workload(kind);
        cluster = new SimulatedCluster(root, new SimulatedController(kind.settings()), new SimulatedStore(), 0);
        for (int id : NODES) {
            cluster.format(id);
            cluster.start(id, false);
        }
        workload.write(cluster, random, 35, 0);
        workload.endTransactions(cluster, random);
        cluster.controller.prefer(2);
        cluster.await("all are whole", cluster::isWhole);
        runPeriodic("high watermark checkpoint");
        runPeriodic("recovery point checkpoint");
        bases = filesOf(1).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(SegmentFiles.LOG))
                .map(SegmentFiles::baseOffset)
                .sorted()
                .toList();
    }

    private void runPeriodic(String task) {
        cluster.running().forEach(node -> node.tasks.runPeriodic(task));
    }

    private void end(Moment moment) throws IOException {
        runPeriodic("close idle segments"); // the second round closes what the first has found unused
        runPeriodic("close idle segments");
        for (int id : List.of(3, 2, 1)) {
            if (moment == Moment.KILLED) {
                cluster.kill(id);
            } else if (moment == Moment.STOPPED) {
                cluster.stop(id);
            }
        }
    }

    private void goOn(Moment moment) throws Exception {
        if (moment == Moment.RUNNING) {
            cluster.scrub();
            return;
        }
        for (int id : NODES) {
            cluster.start(id, false);
        }
    }

    private void delete(int id, int fromSegment, int toSegment, String suffixPart) throws IOException {
        for (Path file : filesOf(id)) {
            String name = file.getFileName().toString();
            if (bases.subList(fromSegment, toSegment).contains(SegmentFiles.baseOffset(name))
                    && name.contains(suffixPart)) {
                Files.delete(file);
            }
        }
    }

    private List<Path> filesOf(int id) throws IOException {
        return AsideFiles.list(cluster.directoryOf(id).resolve(SimulatedController.NAME.toString()));
    }

    private void assertServesFrom(long start) throws IOException {
        workload.onFilesDeleted(start);
        try {
            for (int id : NODES) {
                cluster.await("all are whole", cluster::isWhole);
                cluster.controller.prefer(id);
                cluster.await(
                        id + " leads",
                        () -> cluster.isWhole() && cluster.controller.view().leader() == id);
                assertThat(cluster.leader().logStartOffset()).isEqualTo(start);
                new CommittedReader(cluster, workload, kind).assertAllIsRead();
            }
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + cluster.story(), e);
        }
    }
}
