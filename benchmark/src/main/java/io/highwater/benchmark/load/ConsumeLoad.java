package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;

/** In each turn one consumer reads a topic of 12 partitions from its start, out of the page cache. */
public final class ConsumeLoad implements MeasuredLoad {
    private static final int RECORDS = 250_000;

    private final MeasuredCluster cluster;
    private final CountingWriter writer;
    private final CountingReader reader;

    public ConsumeLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        writer = ProduceLoad.newWriter(cluster, CountingWriter.KIB, 12);
        while (writer.sent() < RECORDS) {
            // Evenly, so that both clusters need the same number of fetches.
            writer.send((int) (writer.sent() % writer.topic().partitionCount()), () -> {});
        }
        writer.flush();
        reader = new CountingReader(cluster, writer, "read_uncommitted");
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        reader.readAll();
        Stopwatch.Cost cost = watch.stop();
        double bytes = (double) RECORDS * CountingWriter.KIB;
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9)
                .quotient("CPU with client, s/GB", cost.brokerCpu() + cost.clientCpu(), bytes / 1e9);
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }
}
