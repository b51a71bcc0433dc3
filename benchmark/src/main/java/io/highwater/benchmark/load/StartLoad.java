package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Starts a node on a newly formatted directory, and writes one record to a topic that does not exist yet. Kafka gets a
 * class archive from a run that writes and reads, as its image has one.
 */
public final class StartLoad implements MeasuredLoad {
    /** As in the images of both. */
    public static final Map<String, Object> NODE_SETTINGS = Map.of("group.initial.rebalance.delay.ms", 0);

    private static final String TOPIC = "first";
    private static final Map<String, Object> IMPATIENT = Map.of("retry.backoff.ms", 20, "retry.backoff.max.ms", 20);

    private final MeasuredCluster cluster;
    private final boolean isSmall;
    private final List<String> wrapper = new ArrayList<>();

    /** @param isSmall whether the node has one core and 256 MiB of heap, and a new group also reads the record */
    public StartLoad(MeasuredCluster cluster, boolean isSmall) throws Exception {
        this.cluster = cluster;
        this.isSmall = isSmall;
        if (isSmall) {
            wrapper.addAll(List.of("taskset", "-c", "0"));
        }
        wrapper.add("env");
        if (isSmall) {
            wrapper.add(cluster.isKafka() ? "_JAVA_OPTIONS=-Xms256m -Xmx256m" : "HIGHWATER_HEAP=256m");
        }
        if (cluster.isKafka()) {
            wrapper.add("JDK_JAVA_OPTIONS=-XX:SharedArchiveFile=" + makeArchive());
        }
    }

    private Path makeArchive() throws Exception {
        Path archive = cluster.scratch().resolve("kafka.jsa");
        MeasuredNode node = newNode();
        node.start(List.of("env", "JDK_JAVA_OPTIONS=-XX:ArchiveClassesAtExit=" + archive));
        write(node);
        read();
        cluster.clients().closeAll();
        node.stop();
        MeasuredLoad.expect("class archives of Kafka", 1, Files.exists(archive) ? 1 : 0);
        return archive;
    }

    @Override
    public Turn turn() throws Exception {
        MeasuredNode node = newNode();

        long startNanos = System.nanoTime();
        node.start(wrapper);
        write(node);
        if (isSmall) {
            read();
        }
        Turn turn = new Turn()
                .value("time, s", (System.nanoTime() - startNanos) / 1e9)
                .value("CPU with JIT, s", ProcFiles.cpuSeconds(node.pid()))
                .value("memory, MiB", cluster.memoryMiB());
        verifyRecord();
        cluster.clients().closeAll();
        node.kill(); // or it would compile during the other's turn
        return turn;
    }

    private MeasuredNode newNode() throws Exception {
        MeasuredNode node = cluster.node(1);
        cluster.clients().closeAll();
        node.kill();
        node.format();
        return node;
    }

    private void write(MeasuredNode node) throws Exception {
        node.awaitListening();
        Map<String, Object> settings = new HashMap<>(IMPATIENT);
        settings.put("linger.ms", 0);
        cluster.clients()
                .producer(settings)
                .send(new ProducerRecord<>(TOPIC, new byte[CountingWriter.KIB]))
                .get();
    }

    private void read() {
        Map<String, Object> settings = new HashMap<>(IMPATIENT);
        settings.putAll(Map.of("group.id", "readers", "auto.offset.reset", "earliest"));
        var consumer = cluster.clients().consumer(settings);
        consumer.subscribe(List.of(TOPIC));
        MeasuredLoad.expect(
                "records read", 1, consumer.poll(Duration.ofMinutes(1)).count());
    }

    private void verifyRecord() throws Exception {
        MeasuredLoad.expect(
                "records in " + TOPIC, 1, new MeasuredTopic(cluster.clients().admin(), TOPIC, 1).records());
    }

    /** Each turn has done that, while its node ran. */
    @Override
    public void verify() {}
}
