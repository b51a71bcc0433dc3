package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.sweep.Vandal.Place;
import io.highwater.controlplane.PartitionView;
import io.highwater.harness.InMemory;
import io.highwater.replication.recovery.ReplicaRecovery.State;
import io.highwater.storage.dir.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults that follow each other, which the sweep does not combine. The last copy of a record survives them. */
class LastCopyTest {
    private final Random random = new Random(1);
    private final Workload workload = new Workload(LogKind.PLAIN);

    @TempDir(factory = InMemory.class)
    Path root;

    private SimulatedCluster cluster;

    @AfterEach
    void abandon() throws IOException {
        cluster.abandon();
    }

    @ParameterizedTest(name = "the copying replica is down meanwhile: {0}")
    @ValueSource(booleans = {false, true})
    void anOldLogCountsWhenTheOthersReturnWithShorterLogs(boolean isDown) throws Exception {
        start(LogKind.COMPACTED, 1_000);
        cutCompactedSegmentOf(3);
        cluster.start(3, false);
        cluster.scrub();
        cluster.await("3 copies", () -> cluster.node(3).state() == State.COPYING);
        cluster.run(2 * SimulatedCluster.STEP_MS);

        for (int id : isDown ? NODES : List.of(1, 2)) {
            cluster.kill(id);
        }
        for (int id : List.of(1, 2)) {
            Place last = batches(id, true).get(0);
            Files.write(last.file(), new byte[0]);
        }
        cluster.start(1, false);
        cluster.start(2, false);
        if (isDown) {
            cluster.start(3, false);
        }
        cluster.await("all are whole", cluster::isWhole);

        new CommittedReader(cluster, workload, LogKind.COMPACTED).assertAllIsRead();
    }

    @Test
    void aDamagedReplicaThatWritesNeedRejoinsBeforeItCopies() throws Exception {
        start(LogKind.COMPACTED, 1_000);
        cutCompactedSegmentOf(3);
        cluster.stop(2);

        cluster.start(3, false);
        cluster.node(3).scrub();
        cluster.node(3).partitions.recoveries().onDamage(cluster.partition(3));
        while (cluster.node(3).work()) { // its repair is faster than its first fetch
            assertThat(cluster.node(3).state()).as(cluster.story()).isIn(State.REPAIRING, State.VERIFYING);
        }
        cluster.run(2_000);

        assertThat(cluster.unwritableMs()).as(cluster.story()).isZero();
        cluster.start(2, false);
        cluster.await("all are whole", cluster::isWhole);
    }

    @Test
    void aDamagedReplicaThatHasHandedOverLeadsIfTheLeadersDirectoryIsGone() throws Exception {
        start(LogKind.PLAIN, 1_000);
        for (int id : List.of(3, 2, 1)) {
            cluster.stop(id);
        }
        List<Place> closed = batches(2, false);
        zero(2, closed.get(1), closed.get(2));
        cluster.controller.assignDirectory(2, PartitionView.LOST_DIRECTORY);
        FileTree.delete(cluster.directoryOf(1).resolve("orders-0"));
        cluster.start(2, false);
        cluster.scrub();
        cluster.start(1, false);

        cluster.await("2 leads", () -> cluster.leader() != null);

        assertThat(cluster.controller.view().leader()).isEqualTo(2);
        cluster.start(3, false);
        cluster.await("all are whole", cluster::isWhole);
        new CommittedReader(cluster, workload, LogKind.PLAIN).assertAllIsRead();
    }

    @ParameterizedTest(name = "{0}, two replicas have batches {1} and the next")
    @CsvSource({"PLAIN,15", "PLAIN,21", "PLAIN,30", "COMPACTED,21"})
    void aPowerFailureCostsOnlyWhatNoReplicaHas(LogKind kind, int island) throws Exception {
        start(kind, 100_000);
        List<Place> all = batches(1, true);
        cluster.running().forEach(node -> node.tasks.runPeriodic("high watermark checkpoint"));
        for (int id : NODES) {
            cluster.kill(id);
        }
        zero(1, all.get(10), all.get(36));
        for (int id : List.of(2, 3)) {
            zero(id, all.get(island + 2), all.get(38));
            zero(id, all.get(8), all.get(island));
        }

        for (int id : NODES) {
            cluster.start(id, false);
        }
        cluster.await("all are whole", cluster::isWhole);

        List<Place> left = new ArrayList<>(all.subList(0, 10));
        left.addAll(all.subList(island, island + 2));
        left.addAll(all.subList(36, all.size()));
        for (int id : NODES) {
            assertThat(batchesWithRecords(cluster.partition(id)))
                    .as("on %d after%n%s", id, cluster.story())
                    .isEqualTo(left.stream().map(Place::baseOffset).toList());
        }
    }

    private void start(LogKind kind, int segmentBytes) throws Exception {
        Map<String, String> settings = new HashMap<>(kind.settings());
        settings.put("internal.segment.bytes", Integer.toString(segmentBytes));
        cluster = new SimulatedCluster(root, new SimulatedController(settings), new SimulatedStore(), 0);
        for (int id : NODES) {
            cluster.format(id);
            cluster.start(id, false);
        }
        workload.write(cluster, random, 20, 0);
        cluster.controller.prefer(2);
        workload.write(cluster, random, 20, 0);
        cluster.controller.prefer(1);
        workload.write(cluster, random, 2, 0);
        cluster.await("all are whole", cluster::isWhole);
    }

    /** Only a copy of the whole log mends that. The broker stays stopped. */
    private void cutCompactedSegmentOf(int id) throws IOException {
        cluster.maintain();
        cluster.stop(id);
        Place second = batches(id, false).get(1);
        Files.write(second.file(), Arrays.copyOf(Files.readAllBytes(second.file()), second.position()));
    }

    private void zero(int id, Place first, Place behind) throws IOException {
        Path file =
                cluster.directoryOf(id).resolve("orders-0").resolve(first.file().getFileName());
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, first.position(), behind.position(), (byte) 0);
        Files.write(file, bytes);
    }

    private List<Place> batches(int id, boolean active) throws IOException {
        return new Vandal(cluster.directoryOf(id), List.of(), random).batches(active);
    }

    private static List<Long> batchesWithRecords(Partition replica) {
        List<Long> baseOffsets = new ArrayList<>();
        FetchSpec all = new FetchSpec(0, Integer.MAX_VALUE, true, -1, -1, Isolation.HIGH_WATERMARK, false, null);
        for (RecordBatch batch : SimulatedPeers.take(replica.fetch(all)).batches()) {
            if (batch.iterator().hasNext()) {
                baseOffsets.add(batch.baseOffset());
            }
        }
        return baseOffsets;
    }
}
