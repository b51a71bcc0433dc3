package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** One consumer reads a partition from the disk, while another one follows the tail of a second partition. */
public final class ColdReadLoad implements MeasuredLoad {
    private static final int RECORDS = 400_000;
    private static final int TAIL_PER_SECOND = 1000;

    private final MeasuredCluster cluster;

    public ColdReadLoad(MeasuredCluster cluster) {
        this.cluster = cluster;
    }

    /** Each turn has new topics, because pages that a broker has read through a mapping cannot be evicted. */
    @Override
    public Turn turn() throws Exception {
        cluster.clear();
        CountingReader cold = new CountingReader(cluster, writeAndEvict(), "read_uncommitted");
        CountingWriter tail = newWriter(Map.of("linger.ms", 0));
        long pid = cluster.node(1).pid();
        try (TailReads reads = new TailReads(cluster, tail, TAIL_PER_SECOND)) {
            long diskBytesBefore = ProcFiles.diskReadBytes(pid);
            Stopwatch watch = cluster.stopwatch();
            cold.readAll();
            Stopwatch.Cost cost = watch.stop();
            Histogram latencies = reads.finish();
            double bytes = (double) RECORDS * CountingWriter.KIB;
            long diskBytes = ProcFiles.diskReadBytes(pid) - diskBytesBefore;
            if (diskBytes < 0.9 * bytes) {
                throw new IOException("only " + diskBytes + " of " + (long) bytes
                        + " bytes came from a disk: choose a local one with --data");
            }
            return Turn.warm(cost)
                    .quotient("MB/s", bytes / 1e6, cost.seconds())
                    .quotient("CPU, s/GB", cost.brokerCpu(), bytes / 1e9)
                    .percentile("tail p50, ms", latencies, 50)
                    .percentile("tail p99, ms", latencies, 99);
        }
    }

    @Override
    public void verify() {
        // Each turn has read all its records.
    }

    private CountingWriter writeAndEvict() throws Exception {
        CountingWriter writer = newWriter(Map.of("batch.size", 256 << 10));
        while (writer.sent() < RECORDS) {
            writer.send();
        }
        writer.flush();
        cluster.node(1).evict(writer.topic().partitions().get(0));
        return writer;
    }

    private CountingWriter newWriter(Map<String, Object> settings) throws Exception {
        return new CountingWriter(
                cluster.createTopic(1, Map.of()), List.of(cluster.clients().producer(settings)), CountingWriter.KIB);
    }
}
