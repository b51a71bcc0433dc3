package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** A tiered partition on node 1: full segments that are only in the store, and half a segment on the node. */
public final class RemoteHistory {
    public static final int SEGMENT_MIB = 64;
    static final int RECORDS_PER_SEGMENT = 128;

    private static final int SEGMENT_BYTES = SEGMENT_MIB << 20;
    private static final int BATCH_BYTES = SEGMENT_BYTES / RECORDS_PER_SEGMENT;

    /** One record fills a batch, so that both products roll at the same offsets. */
    static final int RECORD_BYTES = BATCH_BYTES - CountingWriter.KIB;

    /** The writer waits for the copies, so that the disk need not hold the history twice. */
    private static final int MAX_LOCAL_SEGMENTS = 16;

    private final MeasuredCluster cluster;
    private final CountingWriter writer;
    private final int segments;

    RemoteHistory(MeasuredCluster cluster, int segments) throws Exception {
        this.cluster = cluster;
        this.segments = segments;
        checkRoom();
        Map<String, String> settings = Map.of(
                "remote.storage.enable", "true",
                "segment.bytes", Integer.toString(SEGMENT_BYTES),
                "local.retention.bytes", "1",
                "min.insync.replicas", "1");
        MeasuredTopic topic =
                cluster.createTopic(1, name -> new NewTopic(name, Map.of(0, List.of(1))).configs(settings));
        var producer = cluster.clients().producer(Map.of("batch.size", BATCH_BYTES));
        writer = new CountingWriter(topic, List.of(producer), RECORD_BYTES);
        for (int segment = 0; segment < segments; segment++) {
            awaitOnlyRemote(segment - MAX_LOCAL_SEGMENTS);
            write(RECORDS_PER_SEGMENT);
        }
        write(RECORDS_PER_SEGMENT / 2);
        writer.flush();
        awaitOnlyRemote(segments);
    }

    CountingWriter writer() {
        return writer;
    }

    TopicPartition partition() {
        return writer.topic().partitions().get(0);
    }

    /** The segments in the store, oldest first. */
    List<Path> files() throws IOException {
        List<Path> found;
        try (Stream<Path> files = Files.walk(cluster.store())) {
            found = files.filter(file -> file.toString().endsWith(".log"))
                    .filter(file -> cluster.store()
                            .relativize(file)
                            .toString()
                            .startsWith(partition().topic() + "-"))
                    .sorted()
                    .toList();
        }
        MeasuredLoad.expect("segments in the store", segments, found.size());
        return found;
    }

    void verify() throws Exception {
        writer.verify();
        MeasuredLoad.expect("start of " + partition(), 0, offset(OffsetSpec.earliest()));
        MeasuredLoad.expect(
                "local start of " + partition(),
                (long) segments * RECORDS_PER_SEGMENT,
                offset(OffsetSpec.earliestLocal()));
    }

    private void checkRoom() throws IOException {
        long needed = (long) (segments + 2 * MAX_LOCAL_SEGMENTS) * SEGMENT_BYTES;
        if (Files.getFileStore(cluster.store()).getUsableSpace() < needed) {
            throw new IOException(cluster.store() + " needs " + (needed >> 20)
                    + " MiB free: choose another disk with --data, or a smaller --size");
        }
    }

    private void write(int records) {
        for (int i = 0; i < records; i++) {
            writer.send();
        }
    }

    private void awaitOnlyRemote(int count) throws Exception {
        Poll.until(
                count + " segments to be only in the store",
                () -> offset(OffsetSpec.earliestLocal()) >= (long) count * RECORDS_PER_SEGMENT);
    }

    private long offset(OffsetSpec which) throws Exception {
        return cluster.clients()
                .admin()
                .listOffsets(Map.of(partition(), which))
                .partitionResult(partition())
                .get()
                .offset();
    }
}
