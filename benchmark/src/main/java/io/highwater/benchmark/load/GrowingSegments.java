package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Segments of one record each: the timestamps in a partition are further apart than {@code segment.ms}. */
public final class GrowingSegments implements GrowthLoad.Growing {
    private static final long SEGMENT_MS = 1000;

    private final Path data;
    private final MeasuredTopic topic;
    private final Producer<byte[], byte[]> producer;

    public GrowingSegments(MeasuredCluster cluster) throws Exception {
        data = cluster.node(1).data();
        topic = cluster.createTopic(GrowthLoad.STEP, Map.of("segment.ms", "" + SEGMENT_MS, "retention.ms", "-1"));
        producer = cluster.clients().producer(Map.of("linger.ms", 0, "enable.idempotence", false));
    }

    @Override
    public void grow(int existing) throws Exception {
        long timestamp = (existing + 1) * SEGMENT_MS;
        List<Future<?>> writes = new ArrayList<>();
        for (int partition = 0; partition < GrowthLoad.STEP; partition++) {
            writes.add(producer.send(new ProducerRecord<>(topic.name(), partition, timestamp, null, new byte[1])));
        }
        for (Future<?> write : writes) {
            write.get();
        }
    }

    @Override
    public long count() throws IOException {
        return count(data, topic.partitions());
    }

    /** The segments with records that these partitions have in a log directory. */
    static long count(Path data, List<TopicPartition> partitions) throws IOException {
        long segments = 0;
        for (TopicPartition partition : partitions) {
            try (Stream<Path> files = Files.list(data.resolve(partition.toString()))) {
                segments += files.filter(file -> file.toString().endsWith(".log")
                                && file.toFile().length() > 0)
                        .count();
            }
        }
        return segments;
    }
}
