package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** In each turn, consumers replay a topic of many partitions from the store. Each has a topic of its own. */
public final class WideReadLoad implements MeasuredLoad {
    public static final int PARTITIONS = 64;
    private static final int RECORD_BYTES = 100_000;

    private final MeasuredCluster cluster;
    private final List<CountingWriter> writers = new ArrayList<>();
    private final List<CountingReader> readers = new ArrayList<>();

    /** @param partitionMib the size of each partition */
    public WideReadLoad(MeasuredCluster cluster, int consumers, double partitionMib) throws Exception {
        this.cluster = cluster;
        Map<Integer, List<Integer>> onFirstNode = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> onFirstNode.put(partition, List.of(1)));
        var producer = cluster.clients().producer(Map.of());
        for (int i = 0; i < consumers; i++) {
            MeasuredTopic topic = cluster.createTopic(
                    PARTITIONS,
                    name -> new NewTopic(name, onFirstNode)
                            .configs(Map.of("remote.storage.enable", "true", "min.insync.replicas", "1")));
            CountingWriter writer = new CountingWriter(topic, List.of(producer), RECORD_BYTES);
            long records = PARTITIONS * Math.max(1, Math.round(partitionMib * (1 << 20) / RECORD_BYTES));
            for (long record = 0; record < records; record++) {
                writer.send((int) (record % PARTITIONS), () -> {});
            }
            writer.flush();
            moveToStore(topic);
            writers.add(writer);
            readers.add(new CountingReader(cluster, writer, "read_uncommitted"));
        }
        for (CountingWriter writer : writers) {
            Poll.until(
                    writer.topic().name() + " to be only in the store",
                    () -> localStarts(writer.topic()) == writer.sent());
        }
    }

    @Override
    public Turn turn() throws Exception {
        long pid = cluster.node(1).pid();
        long readBefore = ProcFiles.readBytes(pid);
        ExecutorService threads = Executors.newFixedThreadPool(readers.size());
        try {
            for (Future<?> reading : readers.stream()
                    .map(reader -> threads.submit(reader::readAll))
                    .toList()) {
                reading.get();
            }
        } finally {
            threads.shutdownNow();
        }
        double bytes = (double) writers.stream().mapToLong(CountingWriter::sent).sum() * RECORD_BYTES;
        return new Turn().quotient("downloaded per byte", (double) (ProcFiles.readBytes(pid) - readBefore), bytes);
    }

    @Override
    public void verify() throws Exception {
        for (CountingWriter writer : writers) {
            writer.verify();
        }
    }

    private void moveToStore(MeasuredTopic topic) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("local.retention.ms", "1"), AlterConfigOp.OpType.SET);
        cluster.clients()
                .admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), List.of(change)))
                .all()
                .get();
    }

    private long localStarts(MeasuredTopic topic) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        topic.partitions().forEach(partition -> asked.put(partition, OffsetSpec.earliestLocal()));
        return cluster.clients().admin().listOffsets(asked).all().get().values().stream()
                .mapToLong(ListOffsetsResult.ListOffsetsResultInfo::offset)
                .sum();
    }
}
