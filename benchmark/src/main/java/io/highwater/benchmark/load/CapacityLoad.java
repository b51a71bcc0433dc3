package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Fills a node with more segments than it may open files, restarts it, and reads them all. Has one turn. */
public final class CapacityLoad implements MeasuredLoad {
    /** Each has one record: their timestamps are further apart than {@code segment.ms}. */
    public static final int SEGMENTS_PER_PARTITION = 4;

    private static final int PARTITIONS_PER_TOPIC = 500;

    private final MeasuredCluster cluster;
    private final MeasuredNode node;
    private final int partitionCount;
    private final List<List<TopicPartition>> topics = new ArrayList<>();
    private long maxFiles;
    private long maxMappings;

    public CapacityLoad(MeasuredCluster cluster, int partitionCount) {
        this.cluster = cluster;
        this.node = cluster.node(1);
        this.partitionCount = partitionCount;
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        for (int left = partitionCount; left > 0; left -= PARTITIONS_PER_TOPIC) {
            write(Math.min(left, PARTITIONS_PER_TOPIC));
        }
        double written = watch.seconds();
        sampleHandles();
        cluster.clients().closeAll();
        node.stop();
        double stopped = watch.seconds();
        node.start();
        cluster.awaitReady();
        double started = watch.seconds();
        var consumer = cluster.clients().consumer(Map.of("fetch.max.wait.ms", 1));
        topics.forEach(partitions -> read(consumer, partitions));
        sampleHandles();
        return new Turn()
                .value("write, s", written)
                .value("stop, s", stopped - written)
                .value("start, s", started - stopped)
                .value("read, s", watch.seconds() - started)
                .value("open files", (double) maxFiles)
                .value("mappings", (double) maxMappings)
                .value("memory, MiB", cluster.memoryMiB());
    }

    @Override
    public void verify() throws IOException {
        long segments = 0;
        for (List<TopicPartition> partitions : topics) {
            segments += GrowingSegments.count(node.data(), partitions);
        }
        MeasuredLoad.expect("segments", (long) partitionCount * SEGMENTS_PER_PARTITION, segments);
    }

    private void write(int count) throws Exception {
        List<TopicPartition> partitions =
                cluster.createTopic(count, Map.of("segment.ms", "1000")).partitions();
        topics.add(partitions);
        long firstMs = System.currentTimeMillis() - 60_000;
        // A new producer, because an old one would ask for the metadata of all earlier topics.
        var producer = cluster.clients().producer(Map.of("batch.size", 256));
        for (long offset = 0; offset < SEGMENTS_PER_PARTITION; offset++) {
            List<Future<?>> writes = new ArrayList<>();
            for (TopicPartition to : partitions) {
                writes.add(producer.send(new ProducerRecord<>(
                        to.topic(),
                        to.partition(),
                        firstMs + offset * 2000,
                        null,
                        value(to.topic(), to.partition(), offset))));
            }
            for (Future<?> write : writes) {
                write.get();
            }
        }
        producer.close();
    }

    private static void read(Consumer<byte[], byte[]> consumer, List<TopicPartition> partitions) {
        consumer.assign(partitions);
        partitions.forEach(partition -> consumer.seek(partition, 0));
        for (int left = partitions.size() * SEGMENTS_PER_PARTITION; left > 0; ) {
            var records = consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS));
            if (records.isEmpty()) {
                throw new IllegalStateException(
                        left + " records of " + partitions.get(0).topic() + " are missing");
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                if (!Arrays.equals(record.value(), value(record.topic(), record.partition(), record.offset()))) {
                    throw new IllegalStateException("read a record that was not sent there: " + record);
                }
            }
            left -= records.count();
        }
    }

    private static byte[] value(String topic, int partition, long offset) {
        return (topic + "/" + partition + "/" + offset).getBytes(StandardCharsets.UTF_8);
    }

    private void sampleHandles() throws IOException {
        Path process = Path.of("/proc/" + node.pid());
        try (Stream<Path> files = Files.list(process.resolve("fd"));
                Stream<String> mappings = Files.lines(process.resolve("maps"))) {
            maxFiles = Math.max(maxFiles, files.count());
            maxMappings = Math.max(maxMappings, mappings.count());
        }
    }
}
