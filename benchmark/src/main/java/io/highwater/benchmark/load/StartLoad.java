package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Starts a node on a newly formatted directory, and writes one record to a topic that does not exist yet. */
public final class StartLoad implements MeasuredLoad {
    private static final String TOPIC = "first";

    private final MeasuredCluster cluster;

    public StartLoad(MeasuredCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Turn turn() throws Exception {
        MeasuredNode node = cluster.node(1);
        cluster.clients().closeAll();
        node.kill();
        node.format();

        long startNanos = System.nanoTime();
        node.start();
        node.awaitListening();
        cluster.clients()
                .producer(Map.of("linger.ms", 0, "retry.backoff.ms", 20, "retry.backoff.max.ms", 20))
                .send(new ProducerRecord<>(TOPIC, new byte[CountingWriter.KIB]))
                .get();
        return new Turn()
                .value("time, s", (System.nanoTime() - startNanos) / 1e9)
                .value("CPU with JIT, s", ProcFiles.cpuSeconds(node.pid()))
                .value("memory, MiB", cluster.memoryMiB());
    }

    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect(
                "records in " + TOPIC, 1, new MeasuredTopic(cluster.clients().admin(), TOPIC, 1).records());
    }
}
