package io.highwater.itests.soak;

import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** Cuts the power of a cluster under load, starts it again, and checks it. For one thread. */
final class PowerCuts {
    private final SoakCluster cluster;
    private final PowerDisks disks;
    private final Admin admin;
    private final CutWorkload workload;
    private final CutAudit audit;
    private int cuts;

    /** Returns when all applications work. */
    PowerCuts(SoakCluster cluster, PowerDisks disks, Admin admin, CutWorkload workload, CutAudit audit) {
        this.cluster = cluster;
        this.disks = disks;
        this.admin = admin;
        this.workload = workload;
        this.audit = audit;
        workload.startWriters(0);
        workload.startReader();
        workload.awaitProgress();
        awaitInSync();
    }

    /** One cut and all checks. Returns the ids of the nodes that lost power. */
    List<Integer> cut(CutShape shape, WriteBack writeBack, Random random) throws Exception {
        try (SurvivingProducers survivors = new SurvivingProducers(cluster.servers(), cuts)) {
            return cut(shape, writeBack, random, survivors);
        }
    }

    private List<Integer> cut(CutShape shape, WriteBack writeBack, Random random, SurvivingProducers survivors)
            throws Exception {
        int coordinator = transactionCoordinator();
        List<NodeProcess> victims = shape.victims == shape.nodes
                ? cluster.nodes()
                : List.of(cluster.nodes().get(random.nextBoolean() ? coordinator - 1 : random.nextInt(shape.nodes)));
        workload.speedUp();
        survivors.write(SurvivingProducers.Moment.BEFORE_THE_SYNC);
        if (writeBack != WriteBack.ANY_FILES || random.nextBoolean()) {
            workload.whileOpen(() -> victims.forEach(disks::syncAll));
        }
        workload.feed.awaitAcknowledged(workload.feed.next() + 10 + random.nextInt(15));
        survivors.write(SurvivingProducers.Moment.BEFORE_THE_CUT);
        workload.prepareForCut();

        victims.forEach(NodeProcess::pause);
        for (NodeProcess node : victims) {
            disks.syncSome(node, directory -> writeBack.share(directory, node.id() == coordinator), random);
        }
        disks.cutPower(victims);
        Map<TopicPartition, Long> offsets = workload.stopShortLived();
        workload.slowDown();
        if (shape.mayLoseRecords()) {
            audit.allowLoss();
        }

        victims.forEach(NodeProcess::start);
        workload.startWriters(++cuts);
        survivors.finishEarly();
        awaitInSync();
        survivors.finishTheRest();
        check(offsets);
        survivors.check();
        return victims.stream().map(NodeProcess::id).toList();
    }

    private void check(Map<TopicPartition, Long> offsets) throws Exception {
        awaitInSync();
        compareReplicas(); // early, before compaction removes a difference
        audit.checkOffsets(offsets);
        workload.startReader();
        audit.checkRecords(workload.awaitProgress());
        awaitInSync();
        compareReplicas();
        cluster.assertNoDamageFound();
    }

    private void compareReplicas() {
        PartitionEnds.highWatermarks(admin)
                .forEach((partition, end) -> ReplicaComparison.assertEqual(cluster.nodes(), partition, end));
    }

    private void awaitInSync() {
        for (NodeProcess node : cluster.nodes()) {
            Conditions.await("node " + node.id() + " starts and gets in sync")
                    .failFast("node " + node.id() + " has ended", () -> !node.isRunning())
                    .until(() -> readiness(node), "ready"::equals);
        }
        // A node counts as in sync while its partitions have no leader.
        for (TopicPartition partition : PartitionEnds.highWatermarks(admin).keySet()) {
            Conditions.await("all replicas of " + partition + " are in sync")
                    .ignoreExceptions()
                    .until(
                            () -> Conditions.describe(admin, partition.topic())
                                    .partitions()
                                    .get(partition.partition()),
                            state -> state.isr().size() == cluster.nodes().size());
        }
    }

    private String readiness(NodeProcess node) {
        try {
            URI page = URI.create("http://127.0.0.1:" + cluster.httpPort(node.id()) + "/readyz/in-sync");
            HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection();
            connection.setReadTimeout(10_000);
            int status = connection.getResponseCode();
            connection.disconnect();
            return status == HttpURLConnection.HTTP_OK ? "ready" : "status " + status;
        } catch (IOException e) {
            return e.toString();
        }
    }

    private int transactionCoordinator() {
        return Conditions.await("transactions have a coordinator")
                .ignoreExceptions()
                .until(
                        () -> Conditions.describe(admin, CutWorkload.TRANSACTIONS)
                                .partitions()
                                .get(0)
                                .leader()
                                .id(),
                        id -> id > 0);
    }
}
