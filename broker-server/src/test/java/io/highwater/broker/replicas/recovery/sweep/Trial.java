package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.sweep.SweepCase.Circumstance;
import io.highwater.broker.replicas.recovery.sweep.SweepCase.Moment;
import io.highwater.broker.replicas.recovery.sweep.Vandal.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/** Plays one {@link SweepCase}, and checks the promises. */
final class Trial {
    /** A hand-over refuses writes until the old leader has fetched again. */
    private static final long MAX_REFUSED_MS = 3 * SimulatedCluster.STEP_MS;

    private static final int THIRD = 3;

    private final SweepCase point;
    private final History history;
    private final SimulatedCluster cluster;
    private final Workload workload;
    private final Random random;

    Trial(SweepCase point, History history, SimulatedCluster cluster) {
        this.point = point;
        this.history = history;
        this.cluster = cluster;
        this.workload = history.workload().copy();
        this.random = new Random(new SplittableRandom(point.number()).nextLong());
    }

    /** Returns false if there was no such file to damage. */
    boolean run() throws Exception {
        prepare();
        List<Integer> down = endProcesses();
        if (!damage()) {
            return false;
        }
        if (point.circumstance() == Circumstance.THIRD_WAS_AWAY) {
            down.add(THIRD);
        }
        restart(down);
        goOnUnaware();
        findAndRepair();
        checkEachAsLeader();
        checkEqual();
        assertThat(cluster.hasCondemnedRecords() && !point.fault().hitsBatches() && !looksLikeACut())
                .as("good batches count as damaged")
                .isFalse();
        return true;
    }

    /** An index from before a compaction names batches behind the end of its segment. */
    private boolean looksLikeACut() {
        return point.kind() == LogKind.COMPACTED
                && point.fault().harm() == Fault.Harm.OLDER
                && point.fault().file().endsWith("index");
    }

    private void prepare() throws Exception {
        for (int id : NODES) {
            cluster.start(id, false);
        }
        cluster.await("all are in sync", cluster::isWhole);
        if (point.circumstance() == Circumstance.THIRD_WAS_AWAY) {
            cluster.stop(THIRD);
            cluster.clock.advance(2 * LogKind.DAY_MS);
            workload.write(cluster, random, 20, 0);
            workload.endTransactions(cluster, random);
            workload.write(cluster, random, 8, 0);
            cluster.maintain();
        }
        cluster.controller.prefer(1 + random.nextInt(2));
        workload.write(cluster, random, 1 + random.nextInt(5), 0);
        cluster.controller.prefer(1);
        workload.write(cluster, random, 1 + random.nextInt(5), 0);
        while (point.active()
                && point.fault().hitsOneBatch()
                && vandal(1).batches(true).size() < point.victims().ids.size()) {
            workload.write(cluster, random, 1, 0);
        }
        for (String checkpoint : List.of("high watermark checkpoint", "recovery point checkpoint")) {
            if (random.nextBoolean() || isLikeAPowerLossOfAll()) {
                cluster.note(checkpoint);
                cluster.running().forEach(node -> node.tasks.runPeriodic(checkpoint));
            }
        }
        if (point.circumstance() == Circumstance.THIRD_IS_ABSENT) {
            cluster.stop(THIRD);
        }
    }

    /** Zeros above the stored high watermark are what a power loss leaves; a recovery ends the log there. */
    private boolean isLikeAPowerLossOfAll() {
        return point.victims() == SweepCase.Victims.ALL && point.fault().harm() == Fault.Harm.ZEROED;
    }

    private List<Integer> endProcesses() throws IOException {
        List<Integer> down = new ArrayList<>(
                switch (point.moment()) {
                    case RUNNING -> List.<Integer>of();
                    case STOPPED, KILLED -> point.victims().ids;
                    case ALL_STOPPED, ALL_KILLED ->
                        cluster.running().stream().map(node -> node.id).toList();
                });
        Collections.shuffle(down, random);
        for (int id : down) {
            if (point.moment() == Moment.KILLED || point.moment() == Moment.ALL_KILLED) {
                cluster.kill(id);
            } else {
                cluster.stop(id);
            }
        }
        // To cut a file that is mapped ends a real process; that is not simulated.
        if (point.moment() == Moment.RUNNING && (!point.fault().hitsOneBatch() || random.nextBoolean())) {
            cluster.running().forEach(SimulatedNode::closeFiles);
        }
        return down;
    }

    private boolean damage() throws IOException {
        Set<Long> hit = new HashSet<>();
        boolean isDone = false;
        for (int id : point.victims().ids) {
            String what;
            if (point.fault().hitsOneBatch()) {
                List<Place> places = candidates(id, hit);
                if (places.isEmpty()) {
                    return false;
                }
                // The first and the last batch lack a neighbour that could contradict them.
                int edge = random.nextBoolean() ? 0 : places.size() - 1;
                Place place = places.get(random.nextInt(3) == 0 ? edge : random.nextInt(places.size()));
                hit.add(place.baseOffset());
                what = vandal(id).damage(point.fault(), place);
            } else {
                what = vandal(id).damage(point.fault(), point.active());
            }
            cluster.note("DAMAGE on " + id + ": " + what);
            isDone |= what != null;
        }
        return isDone;
    }

    private List<Place> candidates(int id, Set<Long> hit) throws IOException {
        List<Place> places = vandal(id).batches(point.active());
        if (point.circumstance() == Circumstance.THIRD_WAS_AWAY) {
            List<Place> away = vandal(THIRD).batches(false);
            return IntStream.range(1, places.size() - 1)
                    .filter(at -> isAlike(places.subList(at - 1, at + 2), away))
                    .mapToObj(places::get)
                    .filter(place -> hit.isEmpty() || hit.contains(place.baseOffset()))
                    .toList();
        }
        return point.victims() == SweepCase.Victims.ALL
                ? places.stream()
                        .filter(place -> !hit.contains(place.baseOffset()))
                        .toList()
                : places;
    }

    /** Whether the other log has these neighbours too, compacted in the same way. */
    private static boolean isAlike(List<Place> neighbours, List<Place> other) {
        Function<Place, List<Long>> shape = place -> List.of(place.baseOffset(), (long) place.sizeBytes());
        return Collections.indexOfSubList(
                        other.stream().map(shape).toList(),
                        neighbours.stream().map(shape).toList())
                >= 0;
    }

    private void restart(List<Integer> down) throws Exception {
        Collections.shuffle(down, random);
        for (int id : down) {
            cluster.run(random.nextInt(4) == 0 ? 4_000 : SimulatedCluster.STEP_MS);
            cluster.start(id, random.nextBoolean());
        }
        cluster.await("the partition takes writes", cluster::isWritable);
    }

    /** Elections, retention, compaction, readers and writers all meet the damage before the scrub does. */
    private void goOnUnaware() throws IOException {
        if (point.circumstance() == Circumstance.REPAIR_WAITS) {
            cluster.node(point.nextLeader()).holdsRepairs = true;
        }
        cluster.run(SimulatedCluster.STEP_MS);
        cluster.controller.prefer(point.nextLeader());
        cluster.await("the partition takes writes", cluster::isWritable);
        cluster.maintain();
        cluster.await("a replica leads", () -> cluster.leader() != null);
        // The newest batches and the open indexes of a running broker are served unchecked.
        if (point.moment() != Moment.RUNNING && !undoesACompaction()) {
            reader().assertRightSoFar();
        }
        workload.write(cluster, random, 3, 0);
    }

    /** The older segment has aborted records that its index no longer lists. Only a scrub compares the two. */
    private boolean undoesACompaction() {
        return point.kind() == LogKind.COMPACTED
                && point.fault().harm() == Fault.Harm.OLDER
                && point.fault().file().equals(Fault.LOG);
    }

    private void findAndRepair() throws Exception {
        cluster.await("the partition takes writes", cluster::isWritable);
        long refusedBeforeMs = cluster.unwritableMs();
        cluster.note("scrub");
        cluster.scrub();
        cluster.run(5 * SimulatedCluster.STEP_MS);
        workload.endTransactions(cluster, random);
        if (point.circumstance() == Circumstance.REPAIR_WAITS) {
            cluster.controller.prefer(point.nextLeader());
            cluster.run(5 * SimulatedCluster.STEP_MS);
            reader().assertAllIsRead();
            cluster.node(point.nextLeader()).holdsRepairs = false;
        }
        if (point.circumstance() == Circumstance.THIRD_IS_ABSENT) {
            cluster.run(1_000);
            cluster.start(THIRD, false);
        }
        workload.write(cluster, random, 2, 0);
        workload.endTransactions(cluster, random);
        cluster.await("all replicas are whole", cluster::isWhole);
        assertThat(cluster.unwritableMs() - refusedBeforeMs)
                .as("ms in which the repair has caused refusals of writes")
                .isLessThanOrEqualTo(MAX_REFUSED_MS);
    }

    private void checkEachAsLeader() throws IOException {
        cluster.scrub();
        cluster.settle();
        cluster.await("a second scrub's findings are repaired", cluster::isWhole);
        for (int id : NODES) {
            cluster.controller.prefer(id);
            cluster.await(
                    id + " leads",
                    () -> cluster.isWhole() && cluster.controller.view().leader() == id);
            workload.write(cluster, random, 1, 0);
            workload.endTransactions(cluster, random);
            reader().assertAllIsRead();
        }
    }

    /** Compacted replicas are equal in what consumers get; the others byte for byte. */
    private void checkEqual() throws IOException {
        if (point.kind() == LogKind.COMPACTED) {
            return;
        }
        long from = NODES.stream()
                .mapToLong(id -> cluster.partition(id).log().localStartOffset())
                .max()
                .orElseThrow();
        List<List<ByteBuffer>> logs = new ArrayList<>();
        for (int id : NODES) {
            logs.add(batchesOf(cluster.partition(id), from));
        }
        assertThat(Set.copyOf(logs).size())
                .as("the number of different logs; %s", cluster)
                .isEqualTo(1);
    }

    /** Without their leader epochs: one that is wrong, but between those of its neighbours, cannot be told from a right one. */
    private static List<ByteBuffer> batchesOf(Partition partition, long from) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (long offset = from; offset < partition.logEndOffset(); ) {
            long before = offset;
            for (MutableRecordBatch batch : SimulatedPeers.take(partition.fetch(new FetchSpec(
                            offset, Integer.MAX_VALUE, true, -1, -1, Isolation.HIGH_WATERMARK, false, null)))
                    .batches()) {
                batch.setPartitionLeaderEpoch(0);
                ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
                batch.writeTo(bytes);
                batches.add(bytes.flip());
                offset = batch.nextOffset();
            }
            assertThat(offset).isGreaterThan(before);
        }
        return batches;
    }

    private CommittedReader reader() {
        return new CommittedReader(cluster, workload, point.kind());
    }

    private Vandal vandal(int id) {
        return new Vandal(cluster.directoryOf(id), history.versions().get(id), random);
    }
}
