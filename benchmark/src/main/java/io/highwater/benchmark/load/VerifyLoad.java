package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** {@code highwater verify} and {@code cat} take turns on a stopped node's log. Times include the start of each process. */
public final class VerifyLoad implements MeasuredLoad {
    private static final TopicPartition PARTITION = new TopicPartition("verified", 0);
    private static final int RECORDS = 2_500_000;
    private static final int ROUNDS = 3;

    private final MeasuredNode node;
    private final long bytes;

    public VerifyLoad(MeasuredCluster cluster) throws Exception {
        Admin admin = cluster.clients().admin();
        admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                .all()
                .get();
        var writer = new CountingWriter(
                new MeasuredTopic(admin, PARTITION.topic(), 1),
                List.of(cluster.clients().producer(Map.of())),
                CountingWriter.KIB);
        while (writer.sent() < RECORDS) {
            writer.send();
        }
        writer.flush();
        node = cluster.node(1);
        node.stop();
        try (Stream<Path> files = Files.list(node.data().resolve(PARTITION.toString()))) {
            bytes = files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Override
    public Turn turn() throws Exception {
        Turn turn = new Turn();
        for (boolean cold : List.of(true, false)) {
            double catSeconds = 0;
            double verifySeconds = 0;
            for (int round = 0; round < ROUNDS; round++) {
                catSeconds +=
                        seconds(cold, List.of("bash", "-c", "cat \"$0\"/* > /dev/null", node.data() + "/" + PARTITION));
                verifySeconds += seconds(
                        cold, List.of(node.launcher(), "verify", node.data().toString()));
            }
            String figure = cold ? " from disk, MB/s" : " from cache, MB/s";
            turn.value("cat" + figure, ROUNDS * bytes / 1e6 / catSeconds)
                    .value("verify" + figure, ROUNDS * bytes / 1e6 / verifySeconds);
        }
        return turn;
    }

    @Override
    public void verify() throws IOException {
        if (bytes < (long) RECORDS * CountingWriter.KIB) {
            throw new IOException("the log has only " + bytes + " bytes");
        }
    }

    private double seconds(boolean cold, List<String> command) throws Exception {
        if (cold) {
            node.evict(PARTITION);
        }
        long startNanos = System.nanoTime();
        node.run(command);
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
