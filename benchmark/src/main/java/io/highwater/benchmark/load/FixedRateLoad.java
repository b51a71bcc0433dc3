package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Producers that do not linger share a fixed rate, and the partitions of one topic. */
public final class FixedRateLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final int perSecond;
    private final CountingWriter writer;

    public FixedRateLoad(MeasuredCluster cluster, int perSecond, int partitions, int producers) throws Exception {
        this.cluster = cluster;
        this.perSecond = perSecond;
        // Together the producers have the default buffer of one.
        Map<String, Object> settings = Map.of("linger.ms", 0, "buffer.memory", (32L << 20) / producers);
        writer = new CountingWriter(
                cluster.createTopic(partitions, Map.of()),
                Stream.generate(() -> cluster.clients().producer(settings))
                        .limit(producers)
                        .toList(),
                CountingWriter.KIB);
        writer.connect();
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        try (PacedWrites writes = new PacedWrites(writer, perSecond)) {
            Thread.sleep((long) (Turn.SECONDS * 1000));
            Histogram latencies = writes.finish();
            Stopwatch.Cost cost = watch.stop();
            return Turn.warm(cost)
                    .percentile("p50, ms", latencies, 50)
                    .percentile("p99, ms", latencies, 99)
                    .quotient("CPU, cores", cost.brokerCpu(), cost.seconds());
        }
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }
}
