package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Topics of 100 partitions, which one idempotent producer writes. */
public final class ManyPartitions {
    /** The partitions of one topic. */
    public static final int STEP = 100;

    private final List<CountingWriter> writers = new ArrayList<>();

    /** Creates the topics, and writes a record to each partition. */
    ManyPartitions(MeasuredCluster cluster, int partitions) throws Exception {
        var producer = cluster.clients().producer(Map.of("batch.size", 256, "retry.backoff.ms", 20));
        for (int created = 0; created < partitions; created += STEP) {
            writers.add(new CountingWriter(cluster.createTopic(STEP, Map.of()), List.of(producer), 100));
        }
        writeToEach();
    }

    void writeToEach() {
        for (CountingWriter writer : writers) {
            for (int partition = 0; partition < STEP; partition++) {
                writer.send(partition, () -> {});
            }
        }
        writers.forEach(CountingWriter::flush);
    }

    void verify() throws Exception {
        for (CountingWriter writer : writers) {
            writer.verify();
        }
    }
}
