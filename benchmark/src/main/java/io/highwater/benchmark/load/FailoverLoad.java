package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Poll;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/** One of three nodes fails while each of 12 partitions gets a record every 20 ms. It returns after the measurement. */
public final class FailoverLoad implements MeasuredLoad {
    private static final int PARTITIONS = 12;
    private static final int PER_SECOND = PARTITIONS * 50;
    private static final int HANG_MS = 40_000;

    /** How long the writes go on before the fault, and after all partitions accept them again. */
    private static final int MARGIN_MS = 500;

    /** A node that has just returned has old metadata, so one good response proves little. */
    private static final int HEALTHY_CHECKS = 10;

    /** Both lead a third of the partitions. */
    public enum Victim {
        LEADER,
        ACTIVE_CONTROLLER
    }

    public enum Outage {
        KILL,
        CLEAN_STOP,
        FREEZE,
        HUNG_DISK
    }

    private final MeasuredCluster cluster;
    private final Victim victim;
    private final Outage outage;
    private final CountingWriter writer;

    public FailoverLoad(MeasuredCluster cluster, Victim victim, Outage outage) throws Exception {
        this.cluster = cluster;
        this.victim = victim;
        this.outage = outage;
        // By default the client would wait 30 s for a frozen node, whatever the cluster does.
        var producer = cluster.clients()
                .producer(Map.of("linger.ms", 0, "request.timeout.ms", 3000, "reconnect.backoff.max.ms", 500));
        writer = new CountingWriter(cluster.createTopic(PARTITIONS, Map.of()), List.of(producer), 100);
        writer.connect();
    }

    @Override
    public Turn turn() throws Exception {
        MeasuredNode node = chooseVictim();
        double seconds = longestWaitSeconds(node);
        restore(node);
        return new Turn().value("wait, s", seconds);
    }

    MeasuredNode chooseVictim() throws Exception {
        int controller = cluster.clients()
                .admin()
                .describeMetadataQuorum()
                .quorumInfo()
                .get()
                .leaderId();
        return cluster.node(victim == Victim.ACTIVE_CONTROLLER ? controller : controller % cluster.size() + 1);
    }

    /** Lets the node fail, and leaves it so, unless its disk hangs. */
    double longestWaitSeconds(MeasuredNode node) throws Exception {
        try (PacedWrites writes = new PacedWrites(writer, PER_SECOND)) {
            Thread.sleep(MARGIN_MS);
            switch (outage) {
                case KILL -> node.kill();
                case CLEAN_STOP -> node.stop();
                case FREEZE -> node.pause();
                case HUNG_DISK -> {
                    cluster.diskOf(node).freeze();
                    Thread.sleep(HANG_MS); // the length of the fault
                    cluster.diskOf(node).thaw();
                }
            }
            writes.awaitAllPartitions();
            Thread.sleep(MARGIN_MS);
            return writes.finish().getMaxValue() / 1e6;
        }
    }

    @Override
    public void verify() throws Exception {
        writer.acceptDuplicates();
        writer.verify();
        new CountingReader(cluster, writer, "read_uncommitted").readAll();
    }

    private void restore(MeasuredNode node) throws Exception {
        if (outage == Outage.FREEZE) {
            node.resume();
        } else if (outage != Outage.HUNG_DISK) {
            node.start();
        }
        cluster.awaitReady();
        AtomicInteger healthy = new AtomicInteger();
        Poll.until("all replicas to be in sync, with their preferred leaders", () -> {
            Thread.sleep(100);
            healthy.set(rebalance() ? healthy.get() + 1 : 0);
            return healthy.get() == HEALTHY_CHECKS;
        });
    }

    /** Elects the preferred leaders once all replicas are in sync. True if nothing was left to do. */
    private boolean rebalance() throws Exception {
        Admin admin = cluster.clients().admin();
        List<TopicPartitionInfo> partitions = admin.describeTopics(
                        List.of(writer.topic().name()))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
        if (partitions.stream().anyMatch(partition -> partition.isr().size() < cluster.size())) {
            return false;
        }
        if (partitions.stream()
                .allMatch(partition -> partition.replicas().get(0).equals(partition.leader()))) {
            return true;
        }
        admin.electLeaders(ElectionType.PREFERRED, Set.copyOf(writer.topic().partitions()))
                .partitions()
                .get();
        return false;
    }
}
