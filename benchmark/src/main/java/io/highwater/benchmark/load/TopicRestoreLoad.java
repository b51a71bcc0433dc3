package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A plain producer fills a topic, and {@code highwater restore} writes it from a backup into the same node again. The
 * producer is warm, and the restore's time is that of the whole command. A quarter of the topic is restored first, to
 * compare the memory.
 */
public final class TopicRestoreLoad implements MeasuredLoad {
    private static final double MIB = 1 << 20;

    private final MeasuredCluster cluster;
    private final MeasuredNode node;
    private final long records;
    private final CountingWriter writer;
    private long peakBytes;

    public TopicRestoreLoad(MeasuredCluster cluster, long bytes, int partitions) throws Exception {
        this.cluster = cluster;
        node = cluster.node(1);
        records = bytes / CountingWriter.KIB;
        BackupSpeedLoad.prepare(cluster, bytes + bytes / 4);
        writer = new CountingWriter(
                cluster.createTopic(partitions, Map.of()),
                List.of(cluster.clients().producer(Map.of())),
                CountingWriter.KIB);
    }

    @Override
    public Turn turn() throws Exception {
        produce(records / 4);
        restore();
        long peakOfQuarter = peakBytes;
        double producerSpeed = produce(records - records / 4);
        double restoreSpeed = restore();
        return new Turn()
                .value("plain producer, MiB/s", producerSpeed)
                .value("restore, MiB/s", restoreSpeed)
                .quotient("speed of restore ÷ producer", restoreSpeed, producerSpeed)
                .value("restore's peak memory, MiB", peakBytes / MIB)
                .value("the same for a quarter, MiB", peakOfQuarter / MIB);
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }

    /** Returns MiB/s. */
    private double produce(long count) throws Exception {
        cluster.syncFileSystem();
        long startNanos = System.nanoTime();
        for (long i = 0; i < count; i++) {
            writer.send();
        }
        writer.flush();
        return count * CountingWriter.KIB / MIB / ((System.nanoTime() - startNanos) / 1e9);
    }

    /** Returns MiB/s. */
    private double restore() throws Exception {
        MeasuredTopic copy = cluster.createTopic(writer.topic().partitionCount(), Map.of());
        node.time(node.backupCommand(), command -> {});
        cluster.syncFileSystem();
        peakBytes = 0;
        double seconds = node.time(node.restoreCommand(writer.topic(), copy), this::noteMemory);
        MeasuredLoad.expect("records in " + copy.name(), writer.sent(), copy.records());
        return writer.sent() * CountingWriter.KIB / MIB / seconds;
    }

    private void noteMemory(ChildProcess restore) {
        try {
            peakBytes = Math.max(peakBytes, ProcFiles.anonymousBytes(restore.pid()));
        } catch (IOException ended) {
            // The samples before this one count.
        }
    }
}
