package io.highwater.benchmark.commands;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.nodes.ClusterPlan;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Product;
import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

/** MirrorMaker 2's source connector in a standalone worker of Kafka Connect, with the usual tuning for throughput. */
final class MirrorMaker {
    private static final String ALIAS = "source";

    /** Asking for the ends of 1,000 partitions more often would take CPU from MirrorMaker. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private final MeasuredCluster cluster;
    private final MeasuredNode node;

    /** @param seconds from the start of its process until the target has all records */
    record Run(double seconds, Cost fromFirstRecord) {}

    MirrorMaker(MeasuredCluster cluster) {
        this.cluster = cluster;
        node = cluster.node(1);
    }

    /** Copies the topic to an empty one, counts the records there, and deletes it. */
    Run copy(MeasuredTopic source, long records) throws Exception {
        MeasuredTopic target =
                cluster.createTopic(new NewTopic(ALIAS + "." + source.name(), source.partitionCount(), (short) 1));
        List<String> command = command(source);
        long startNanos = System.nanoTime();
        ChildProcess worker = node.launch(command);
        Cost first;
        Cost last;
        try {
            first = costUntil(worker, startNanos, target, 1);
            last = costUntil(worker, startNanos, target, records);
        } finally {
            worker.kill();
        }
        MeasuredLoad.expect("records in " + target.name(), records, target.records());
        cluster.deleteTopics(List.of(target.name()));
        return new Run(
                last.seconds(), new Cost(last.seconds() - first.seconds(), last.cpuSeconds() - first.cpuSeconds()));
    }

    private static Cost costUntil(ChildProcess worker, long startNanos, MeasuredTopic target, long records)
            throws Exception {
        while (target.records() < records) {
            if (worker.endsWithin(POLL_INTERVAL)) {
                throw new IOException("MirrorMaker exited with " + worker.awaitExitCode());
            } else if (System.nanoTime() - startNanos > MAX_WAIT.toNanos()) {
                throw new IOException("MirrorMaker took over " + MAX_WAIT.toMinutes() + " minutes");
            }
        }
        return new Cost((System.nanoTime() - startNanos) / 1e9, ProcFiles.cpuSeconds(worker.pid()));
    }

    /** The worker gets a new file of offsets, so it begins at the start of the source. */
    private List<String> command(MeasuredTopic source) throws IOException {
        Path directory = Files.createTempDirectory(cluster.scratch(), "mirror-maker-");
        Path worker = Files.write(
                directory.resolve("worker.properties"),
                List.of(
                        "bootstrap.servers=" + node.address(),
                        // The last of the cluster's ports, which one node does not need.
                        "listeners=http://" + ClusterPlan.HOST + ":" + (node.port() + ClusterPlan.PORTS - 1),
                        "offset.storage.file.filename=" + directory.resolve("offsets"),
                        "plugin.discovery=service_load",
                        "key.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
                        "value.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
                        "producer.compression.type=lz4",
                        "producer.batch.size=" + (128 << 10),
                        "producer.buffer.memory=" + (128 << 20),
                        "producer.linger.ms=50",
                        "producer.enable.idempotence=true",
                        "producer.max.in.flight.requests.per.connection=5"));
        Path connector = Files.write(
                directory.resolve("connector.properties"),
                List.of(
                        "name=mirror",
                        "connector.class=org.apache.kafka.connect.mirror.MirrorSourceConnector",
                        "tasks.max=" + Runtime.getRuntime().availableProcessors(),
                        "topics=" + source.name(),
                        "source.cluster.alias=" + ALIAS,
                        "source.cluster.bootstrap.servers=" + node.address(),
                        "target.cluster.bootstrap.servers=" + node.address(),
                        "source.consumer.max.poll.records=5000",
                        "replication.factor=1",
                        "offset-syncs.topic.replication.factor=1",
                        "sync.topic.acls.enabled=false"));
        return Product.connectStandalone(Path.of(System.getProperty("benchmark.home", ".")), worker, connector);
    }
}
