package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** In each turn some segments are read from the store twice, each time from the disk: as plain files, and by a consumer. */
public final class RemoteReadLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final HistoryReader reader;
    private final List<Path> files;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);

    public RemoteReadLoad(MeasuredCluster cluster, int segmentsPerTurn) throws Exception {
        this.cluster = cluster;
        reader = new HistoryReader(cluster, segmentsPerTurn);
        files = reader.history().files();
    }

    @Override
    public Turn turn() throws Exception {
        List<Path> segments = reader.nextOf(files);
        evict(segments);
        double plainSeconds = secondsToRead(segments);
        evict(segments);
        Stopwatch watch = cluster.stopwatch();
        double bytes = reader.consumeNext();
        Stopwatch.Cost cost = watch.stop();
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("plain files, MB/s", bytes / 1e6, plainSeconds)
                .withoutRatio("plain files, MB/s")
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9);
    }

    @Override
    public void verify() throws Exception {
        reader.history().verify();
    }

    private void evict(List<Path> segments) throws Exception {
        for (Path segment : segments) {
            cluster.node(1).evict(segment);
        }
    }

    private double secondsToRead(List<Path> segments) throws IOException {
        long startNanos = System.nanoTime();
        for (Path segment : segments) {
            try (FileChannel file = FileChannel.open(segment)) {
                while (file.read(buffer) >= 0) {
                    buffer.clear();
                }
            }
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
