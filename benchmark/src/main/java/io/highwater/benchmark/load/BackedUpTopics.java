package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** Topics with records of 1 KiB, and their bytes in a node's directory and in the store of backups. */
final class BackedUpTopics {
    private final MeasuredCluster cluster;
    private final int partitions;
    private final List<CountingWriter> writers = new ArrayList<>();

    BackedUpTopics(MeasuredCluster cluster, int partitions) throws Exception {
        this.cluster = cluster;
        this.partitions = partitions;
        var producer = cluster.clients().producer(Map.of());
        int perTopic = Math.min(partitions, ManyPartitions.STEP);
        for (int created = 0; created < partitions; created += perTopic) {
            writers.add(
                    new CountingWriter(cluster.createTopic(perTopic, Map.of()), List.of(producer), CountingWriter.KIB));
        }
    }

    /** Spreads about so many bytes over all partitions, and brings them to the disk. */
    void write(long bytes) throws Exception {
        long records = Math.max(1, bytes / CountingWriter.KIB / partitions);
        for (CountingWriter writer : writers) {
            for (int partition = 0; partition < writer.topic().partitionCount(); partition++) {
                for (long record = 0; record < records; record++) {
                    writer.send(partition, () -> {});
                }
            }
        }
        writers.forEach(CountingWriter::flush);
        cluster.syncFileSystem();
    }

    /** Makes the next backup a first one. The store keeps its mark. */
    void deleteBackups() throws Exception {
        if (Files.isDirectory(cluster.store())) {
            try (var folders = Files.newDirectoryStream(cluster.store(), "{backups,data-*}")) {
                for (Path folder : folders) {
                    Utils.delete(folder.toFile());
                }
            }
        }
        cluster.syncFileSystem();
    }

    /** Of the objects with batches. */
    long storedBatchBytes() {
        return bytes(cluster.store(), ".*\\.log");
    }

    long storedMetadataBytes() {
        return bytes(cluster.store(), ".*") - storedBatchBytes();
    }

    /** Of the segments of the benchmark's topics. */
    static long logBytes(Path logDirectory) {
        return bytes(logDirectory, MeasuredCluster.TOPIC_PREFIX + ".*\\.log");
    }

    void verify() throws Exception {
        for (CountingWriter writer : writers) {
            writer.verify();
        }
    }

    private static long bytes(Path root, String pattern) {
        return filesIn(root.toFile())
                .filter(file -> root.relativize(file.toPath()).toString().matches(pattern))
                .mapToLong(File::length)
                .sum();
    }

    /** Unlike {@link Files#walk}, this does not fail when the node renames a checkpoint. */
    private static Stream<File> filesIn(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(BackedUpTopics::filesIn);
    }
}
