package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;

/** As {@link RemoteReadLoad}, from an S3 server that has the objects in its page cache. */
public final class S3ReadLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final HistoryReader reader;
    private final List<String> keys;

    public S3ReadLoad(MeasuredCluster cluster, int segmentsPerTurn) throws Exception {
        this.cluster = cluster;
        reader = new HistoryReader(cluster, segmentsPerTurn);
        keys = cluster.s3().keys().stream().filter(key -> key.endsWith(".log")).toList();
        MeasuredLoad.expect("segments in the store", reader.segments(), keys.size());
    }

    @Override
    public Turn turn() throws Exception {
        long startNanos = System.nanoTime();
        for (String key : reader.nextOf(keys)) {
            cluster.s3().download(key);
        }
        double plainSeconds = (System.nanoTime() - startNanos) / 1e9;
        Stopwatch watch = cluster.stopwatch();
        double bytes = reader.consumeNext();
        Stopwatch.Cost cost = watch.stop();
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("plain download, MB/s", bytes / 1e6, plainSeconds)
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9);
    }

    @Override
    public void verify() throws Exception {
        reader.history().verify();
    }
}
