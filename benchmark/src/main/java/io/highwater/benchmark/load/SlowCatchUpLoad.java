package io.highwater.benchmark.load;

import io.highwater.benchmark.load.DirectConnection.Frame;
import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.DiskLimits;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.io.IOException;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.TopicPartition;

/** Consumers read old records from a slow disk, while bystanders write small records to another topic. */
public final class SlowCatchUpLoad implements MeasuredLoad {
    public static final int CONSUMERS = 8;
    public static final int DISK_MIB_PER_SECOND = 40;

    /** Enough that each of Kafka's network threads has some. */
    private static final int BYSTANDERS = 6;

    private static final int BYSTANDER_PAUSE_MS = 2;
    private static final int BYSTANDER_RECORD_BYTES = 100;
    private static final long SLOW_WRITE_MICROS = 50_000;

    private final MeasuredCluster cluster;
    private final MeasuredNode node;
    private final double seconds;

    /** Warms the node up with the same load from memory, for half the time of a turn. */
    public SlowCatchUpLoad(MeasuredCluster cluster, double seconds) throws Exception {
        this.cluster = cluster;
        this.seconds = seconds;
        node = cluster.node(1);
        var unused = catchUp(write(DISK_MIB_PER_SECOND), seconds / 2);
        cluster.clear();
    }

    /** Each turn has new topics, because pages that a broker has read through a mapping cannot be evicted. */
    @Override
    public Turn turn() throws Exception {
        BulkWriter old = write(2 * DISK_MIB_PER_SECOND * Math.max(1, seconds));
        for (TopicPartition partition : old.topic().partitions()) {
            node.evict(partition);
        }
        cluster.limitDisks(new DiskLimits(DISK_MIB_PER_SECOND, 0, 0));
        long diskBytesBefore = ProcFiles.diskReadBytes(node.pid());
        CatchUp done = catchUp(old, seconds);
        double diskMiB = (double) (ProcFiles.diskReadBytes(node.pid()) - diskBytesBefore) / BulkWriter.MIB;
        cluster.limitDisks(DiskLimits.NONE);
        if (diskMiB < 0.9 * done.mebibytes()) {
            throw new IOException(
                    "only " + (int) diskMiB + " of " + (int) done.mebibytes() + " MiB came from the disk");
        }
        cluster.clear();
        node.syncFileSystem();
        long slowWrites = done.micros().getCountBetweenValues(SLOW_WRITE_MICROS, Long.MAX_VALUE);
        return Turn.warm(done.cost())
                .quotient("MiB/s", done.mebibytes(), done.cost().seconds())
                .percentile("bystanders' longest write, ms", done.micros(), 100)
                .value("bystanders' writes over 50 ms", (double) slowWrites);
    }

    /** Each turn has counted its records. */
    @Override
    public void verify() {}

    private record CatchUp(double mebibytes, Stopwatch.Cost cost, Histogram micros) {}

    private BulkWriter write(double mebibytes) throws Exception {
        BulkWriter writer = new BulkWriter(node, cluster.createTopic(CONSUMERS, Map.of()));
        var unused = writer.write(mebibytes);
        writer.verify();
        return writer;
    }

    private CatchUp catchUp(BulkWriter old, double forSeconds) throws Exception {
        MeasuredTopic other = cluster.createTopic(1, Map.of());
        Frame small = BulkWriter.request(other.partitions(), BYSTANDER_RECORD_BYTES);
        try (DirectConnection first = new DirectConnection(node)) {
            var unused = first.ask(small); // a log's first write may open files
        }
        Histogram micros = Turn.latencies();
        DirectClients.Step write = (client, connection) -> {
            BulkWriter.send(connection, small, micros);
            Thread.sleep(BYSTANDER_PAUSE_MS);
            return true;
        };
        Stopwatch watch = cluster.stopwatch();
        try (DirectClients bystanders = new DirectClients(node, BYSTANDERS, write);
                BulkReads reads = new BulkReads(node, old, 0, CONSUMERS)) {
            Thread.sleep((long) (forSeconds * 1000));
            reads.finish();
            Stopwatch.Cost cost = watch.stop();
            bystanders.finish();
            MeasuredLoad.expect("records in " + other.name(), 1 + micros.getTotalCount(), other.records());
            return new CatchUp(reads.mebibytes(), cost, micros);
        }
    }
}
