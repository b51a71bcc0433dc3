package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.List;
import java.util.Map;

/** Starts a node whose partitions have all just been written, until a new producer gets an acknowledgement. */
public final class LargeStartLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final ManyPartitions partitions;
    private final MeasuredTopic probe;

    public LargeStartLoad(MeasuredCluster cluster, int partitionCount) throws Exception {
        this.cluster = cluster;
        partitions = new ManyPartitions(cluster, partitionCount);
        probe = cluster.createTopic(12, Map.of());
    }

    @Override
    public Turn turn() throws Exception {
        Turn turn = new Turn();
        cluster.node(1).stop();
        start(turn, "after a stop");
        cluster.node(1).kill();
        start(turn, "after a kill");
        return turn;
    }

    @Override
    public void verify() throws Exception {
        partitions.verify();
    }

    private void start(Turn turn, String when) throws Exception {
        MeasuredNode node = cluster.node(1);
        long startNanos = System.nanoTime();
        node.start();
        node.awaitListening();
        var producer =
                cluster.clients().producer(Map.of("linger.ms", 0, "retry.backoff.ms", 20, "retry.backoff.max.ms", 20));
        new CountingWriter(probe, List.of(producer), 100).connect();
        turn.value(when + ", s", (System.nanoTime() - startNanos) / 1e9)
                .value(when + ", CPU with JIT, s", ProcFiles.cpuSeconds(node.pid()));
        producer.close();
        partitions.writeToEach();
    }
}
