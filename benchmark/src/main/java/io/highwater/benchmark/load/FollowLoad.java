package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import io.highwater.harness.ChildProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;

/** Writes at a fixed rate to a topic that {@code highwater copy --follow} copies, and reads the tail of the copy. */
public final class FollowLoad implements MeasuredLoad {
    /** Of {@code highwater copy}. */
    public static final String HEAP = "HIGHWATER_HEAP=128m";

    /** Long enough for what the copy does only now and then. */
    private static final Duration TURN = Duration.ofSeconds(10);

    private final int perSecond;
    private final CountingWriter writer;
    private final MeasuredTopic target;
    private final ChildProcess copy;
    private final Consumer<byte[], byte[]> consumer;

    public FollowLoad(MeasuredCluster cluster, int perSecond, int partitions) throws Exception {
        this.perSecond = perSecond;
        MeasuredTopic source = cluster.createTopic(partitions, Map.of());
        target = cluster.createTopic(partitions, Map.of());
        writer = new CountingWriter(
                source, List.of(cluster.clients().producer(Map.of("linger.ms", 0))), CountingWriter.KIB);
        writer.connect();
        MeasuredNode node = cluster.node(1);
        copy = node.launch(List.of(
                "env",
                HEAP,
                node.launcher(),
                "copy",
                "--follow",
                source.name(),
                target.name(),
                "--bootstrap-server",
                node.address()));
        cluster.clients().alsoClose(copy::kill);
        Poll.until("the first records of the copy", () -> target.records() == writer.sent());
        consumer = TailReads.member(cluster, target);
    }

    @Override
    public Turn turn() throws Exception {
        double cpuBefore = ProcFiles.cpuSeconds(copy.pid());
        long startNanos = System.nanoTime();
        try (TailReads reads = new TailReads(consumer, writer, perSecond)) {
            Thread.sleep(TURN);
            Histogram latencies = reads.finish();
            return new Turn()
                    .percentile("to a consumer of the copy, p50, ms", latencies, 50)
                    .percentile("to a consumer of the copy, p99, ms", latencies, 99)
                    .quotient(
                            "CPU of `copy`, cores",
                            ProcFiles.cpuSeconds(copy.pid()) - cpuBefore,
                            (System.nanoTime() - startNanos) / 1e9);
        }
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
        MeasuredLoad.expect("records in " + target.name(), writer.sent(), target.records());
    }
}
