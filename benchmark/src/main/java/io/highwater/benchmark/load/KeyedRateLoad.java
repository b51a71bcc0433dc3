package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.Map;

/** A {@link LibrdkafkaClient} at a fixed rate. A turn ends when the brokers have worked off their queue. */
public final class KeyedRateLoad implements MeasuredLoad {
    public static final double TURN_SECONDS = 2;

    private final MeasuredCluster cluster;
    private final int perSecond;
    private final LibrdkafkaClient client;

    public KeyedRateLoad(MeasuredCluster cluster, int partitions, int perSecond, LibrdkafkaClient.Until until)
            throws Exception {
        this.cluster = cluster;
        this.perSecond = perSecond;
        client = new LibrdkafkaClient(cluster.clients(), cluster.createTopic(partitions, Map.of()), until);
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        LibrdkafkaClient.Writes writes = client.write(perSecond, TURN_SECONDS);
        Stopwatch.Cost cost = watch.stop();
        return Turn.warm(cost)
                .percentile("p50, ms", writes.latencies(), 50)
                .percentile("p99, ms", writes.latencies(), 99)
                .quotient("CPU, µs/record", cost.brokerCpu() * 1e6, (double) writes.records());
    }

    @Override
    public void verify() throws Exception {
        client.verify();
    }
}
