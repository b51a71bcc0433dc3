package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.Producer;

/**
 * One producer writes at a fixed rate, and another commits a transaction every 10 ms: during a first backup at the
 * default rate, and then for as long without one. The command has the lowest priority, as if it ran on another machine.
 */
public final class BackupLatencyLoad implements MeasuredLoad {
    private static final int PER_SECOND = 1000;

    private final MeasuredNode node;
    private final BackedUpTopics topics;
    private final CountingWriter paced;
    private final Producer<byte[], byte[]> transactional;
    private final CountingWriter inTransactions;

    private record Phase(double seconds, Histogram writeMicros, Histogram commitMicros) {}

    public BackupLatencyLoad(MeasuredCluster cluster, long bytes) throws Exception {
        node = cluster.node(1);
        topics = new BackedUpTopics(cluster, 10);
        topics.write(bytes);
        var producer = cluster.clients().producer(Map.of("linger.ms", 0));
        paced = new CountingWriter(cluster.createTopic(1, Map.of()), List.of(producer), CountingWriter.KIB);
        paced.connect();
        transactional = cluster.clients().producer(Map.of("transactional.id", "beside-backups"));
        transactional.initTransactions();
        inTransactions =
                new CountingWriter(cluster.createTopic(1, Map.of()), List.of(transactional), CountingWriter.KIB);
        commitOne(Turn.latencies());
    }

    @Override
    public Turn turn() throws Exception {
        topics.deleteBackups();
        Phase with = during(Stream.concat(Stream.of("nice", "-n", "19"), node.backupCommand().stream())
                .toList());
        Phase without = during(List.of("sleep", Double.toString(with.seconds())));
        return new Turn()
                .value("backup, s", with.seconds())
                .percentile("p99 without a backup, ms", without.writeMicros(), 99)
                .percentile("p99 during it, ms", with.writeMicros(), 99)
                .maximum(
                        "longest commit without a backup, ms",
                        without.commitMicros().getMaxValue() / 1e3)
                .maximum("longest commit during it, ms", with.commitMicros().getMaxValue() / 1e3);
    }

    @Override
    public void verify() throws Exception {
        paced.verify();
    }

    private Phase during(List<String> command) throws Exception {
        Histogram commitMicros = Turn.latencies();
        try (PacedWrites writes = new PacedWrites(paced, PER_SECOND)) {
            double seconds = node.time(command, running -> commitOne(commitMicros));
            return new Phase(seconds, writes.finish(), commitMicros);
        }
    }

    private void commitOne(Histogram micros) {
        long startNanos = System.nanoTime();
        transactional.beginTransaction();
        inTransactions.send();
        transactional.commitTransaction();
        micros.recordValue((System.nanoTime() - startNanos) / 1000);
    }
}
