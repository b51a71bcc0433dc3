package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;
import java.util.Map;

/** One producer with default settings writes as fast as it can. */
public final class ProduceLoad implements MeasuredLoad {
    /** Over all replicas. A turn ends at this size; a topic that has half of it is replaced before the next. */
    private static final long MAX_BYTES = 1_200_000_000;

    private final MeasuredCluster cluster;
    private final int recordBytes;
    private final int partitions;
    private final long maxRecords;
    private CountingWriter writer;

    public ProduceLoad(MeasuredCluster cluster, int recordBytes, int partitions) throws Exception {
        this.partitions = partitions;
        this.cluster = cluster;
        this.recordBytes = recordBytes;
        maxRecords = MAX_BYTES / recordBytes / cluster.size();
        writer = newWriter(cluster, recordBytes, partitions);
    }

    @Override
    public Turn turn() throws Exception {
        if (writer.sent() > maxRecords / 2) {
            verify();
            cluster.clear();
            writer = newWriter(cluster, recordBytes, partitions);
        }
        long before = writer.sent();
        Stopwatch watch = cluster.stopwatch();
        while (watch.seconds() < Turn.SECONDS && writer.sent() < maxRecords) {
            for (int i = 0; i < 100; i++) {
                writer.send();
            }
        }
        writer.flush();
        Stopwatch.Cost cost = watch.stop();
        double bytes = (double) (writer.sent() - before) * recordBytes;
        return Turn.warm(cost)
                .quotient("MB/s", bytes / 1e6, cost.seconds())
                .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9)
                .value("memory, MiB", cluster.memoryMiB());
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }

    static CountingWriter newWriter(MeasuredCluster cluster, int recordBytes, int partitions) throws Exception {
        var writer = new CountingWriter(
                cluster.createTopic(partitions, Map.of()),
                List.of(cluster.clients().producer(Map.of())),
                recordBytes);
        writer.connect();
        return writer;
    }
}
