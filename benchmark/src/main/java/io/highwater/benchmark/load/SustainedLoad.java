package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Writes at a fixed rate for so long that the page cache cannot take it all. A bystander asks for the topic's settings,
 * which needs no disk. A turn is one whole run with its own warm-up, and deletes its records.
 */
public final class SustainedLoad implements MeasuredLoad {
    private static final int PARTITIONS = 12;
    private static final long WARM_UP_MS = 20_000;

    /** For a new topic and producer on brokers that are warm. */
    private static final long SETTLE_MS = 5_000;

    /** The warm-up is not repeated if the replicas would then have more. */
    private static final long MAX_BYTES = 16_000_000_000L;

    private static final String FLOOR = "p99 of plain writes, ms";
    private static final long FLOOR_MS = 10_000;
    private static final long ASK_EVERY_NANOS = 10_000_000;

    /** The producer's settings. */
    static final Map<String, Object> LARGE_BATCHES =
            Map.of("batch.size", 64 << 10, "linger.ms", 5, "buffer.memory", 256L << 20);

    private final MeasuredCluster cluster;
    private final int perSecond;
    private final double seconds;
    private final Map<String, String> topicSettings;

    public SustainedLoad(MeasuredCluster cluster, int perSecond, double seconds, Map<String, String> topicSettings) {
        this.cluster = cluster;
        this.perSecond = perSecond;
        this.seconds = seconds;
        this.topicSettings = topicSettings;
    }

    @Override
    public Turn turn() throws Exception {
        CountingWriter writer = newWriter();
        if (!isFirst()) {
            run(writer, SETTLE_MS);
            return measure(writer);
        }
        double freeSeconds = MAX_BYTES / ((double) perSecond * CountingWriter.KIB * cluster.size()) - seconds;
        Turn.warmUp((int) (freeSeconds * 1000 / WARM_UP_MS), () -> run(writer, WARM_UP_MS));
        Turn turn = measure(writer);
        long bytesPerSecond = (long) perSecond * CountingWriter.KIB * cluster.size();
        Histogram floor = PlainWrites.floor(cluster.scratch().resolve("floor"), bytesPerSecond, FLOOR_MS);
        return turn.percentile(FLOOR, floor, 99).withoutRatio(FLOOR);
    }

    /** Each turn has counted its records. */
    @Override
    public void verify() {}

    /** The run with default settings comes first, and warms the brokers up for the other. */
    private boolean isFirst() {
        return topicSettings.isEmpty();
    }

    private CountingWriter newWriter() throws Exception {
        var writer = new CountingWriter(
                cluster.createTopic(PARTITIONS, topicSettings),
                List.of(cluster.clients().producer(LARGE_BATCHES)),
                CountingWriter.KIB);
        writer.connect();
        return writer;
    }

    private Turn measure(CountingWriter writer) throws Exception {
        Turn turn = run(writer, (long) (seconds * 1000));
        writer.verify();
        cluster.clear();
        return turn;
    }

    private Turn run(CountingWriter writer, long ms) throws Exception {
        Stopwatch watch = cluster.stopwatch();
        try (PacedWrites writes = new PacedWrites(writer, perSecond)) {
            Histogram bystander = ask(writer.topic().name(), ms);
            Histogram latencies = writes.finish();
            Stopwatch.Cost cost = watch.stop();
            return Turn.warm(cost)
                    .percentile("p99, ms", latencies, 99)
                    .percentile("max, ms", latencies, 100)
                    .percentile("bystander max, ms", bystander, 100)
                    .quotient("CPU, cores", cost.brokerCpu(), cost.seconds())
                    .value("memory, MiB", cluster.memoryMiB());
        }
    }

    private Histogram ask(String topic, long ms) throws Exception {
        Histogram micros = Turn.latencies();
        var resource = List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        long startNanos = System.nanoTime();
        for (long dueNanos = startNanos; dueNanos - startNanos < ms * 1_000_000; dueNanos += ASK_EVERY_NANOS) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
            cluster.clients().admin().describeConfigs(resource).all().get();
            micros.recordValue(Math.max(0, System.nanoTime() - dueNanos) / 1000);
        }
        return micros;
    }
}
