package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.DiskLimits;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * A Streams job with {@code exactly_once_v2} copies orders to another topic, and counts them by key in a store with a
 * changelog. A turn writes its input while the job is paused, and times how the job works that off.
 */
public final class StreamsJobLoad implements MeasuredLoad {
    private static final int KEYS = 10_000;
    private static final int MIN_RECORDS_PER_TURN = 10_000;

    /** A turn gets as many records as the last one would have processed in this time. */
    private static final double TURN_SECONDS = 2.5;

    /** The metrics of the job's producer for the three steps of a commit. */
    private static final Set<String> COMMIT_NANOS =
            Set.of("flush-time-ns-total", "txn-send-offsets-time-ns-total", "txn-commit-time-ns-total");

    private final MeasuredCluster cluster;
    private final boolean isOnVolumes;
    private final MeasuredTopic input;
    private final MeasuredTopic output;
    private final Producer<byte[], byte[]> producer;
    private final String group;
    private final KafkaStreams job;
    private final AtomicLong processed = new AtomicLong();
    private int sent;
    private int recordsPerTurn = MIN_RECORDS_PER_TURN;

    public StreamsJobLoad(MeasuredCluster cluster, int partitions, boolean isOnVolumes) throws Exception {
        this.cluster = cluster;
        this.isOnVolumes = isOnVolumes;
        input = cluster.createTopic(partitions, Map.of());
        output = cluster.createTopic(partitions, Map.of());
        producer = cluster.clients().producer(Map.of("batch.size", 64 << 10, "linger.ms", 100));
        group = "job-" + input.name();
        job = new KafkaStreams(
                topology(),
                new StreamsConfig(Map.of(
                        StreamsConfig.APPLICATION_ID_CONFIG,
                        group,
                        StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                        cluster.clients().servers(),
                        StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                        StreamsConfig.EXACTLY_ONCE_V2,
                        StreamsConfig.STATE_DIR_CONFIG,
                        cluster.scratch().toString())));
        cluster.clients().alsoClose(() -> job.close(Duration.ofSeconds(5)));
        job.start();
        Poll.until("the job to run", () -> job.state() == KafkaStreams.State.RUNNING);
    }

    @Override
    public Turn turn() throws Exception {
        job.pause();
        writeInput();
        long before = processed.get();
        limitVolumes(before > 0); // the first turn creates files, and only warms up
        job.resume();
        Poll.until("the job to go on", () -> processed.get() > before);
        long first = processed.get();
        double commits = metric(Set.of("commit-total"));
        double commitNanos = metric(COMMIT_NANOS);
        Stopwatch watch = cluster.stopwatch();
        Poll.until("the job to process its input", () -> processed.get() >= sent);
        Poll.until("the job's last commit", () -> committed() == sent);
        Stopwatch.Cost cost = watch.stop();
        limitVolumes(false);
        double records = (double) (sent - first);
        recordsPerTurn = Math.max(MIN_RECORDS_PER_TURN, (int) (recordsPerTurn * TURN_SECONDS / cost.seconds()));
        return Turn.warm(cost)
                .quotient("records/s", records, cost.seconds())
                .quotient(
                        "wait for a commit, ms",
                        (metric(COMMIT_NANOS) - commitNanos) / 1e6,
                        metric(Set.of("commit-total")) - commits)
                .quotient("CPU, µs/record", cost.brokerCpu() * 1e6, records);
    }

    /** The output has as many committed records as the input. */
    @Override
    public void verify() {
        Consumer<byte[], byte[]> consumer =
                cluster.clients().consumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 10));
        consumer.assign(output.partitions());
        consumer.seekToBeginning(output.partitions());
        var ends = consumer.endOffsets(output.partitions());
        long read = 0;
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            var records = consumer.poll(Duration.ofSeconds(Poll.MAX_SECONDS));
            if (records.isEmpty() && records.nextOffsets().isEmpty()) {
                break;
            }
            read += records.count();
        }
        MeasuredLoad.expect("records read from " + output.name(), sent, read);
    }

    private Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<byte[], byte[]> orders = builder.stream(
                        input.name(), Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .peek((key, order) -> processed.incrementAndGet());
        orders.to(output.name());
        var unused = orders.groupByKey().count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        return builder.build();
    }

    /** Until it is on the disks, or the job's syncs would have to write it. */
    private void writeInput() throws Exception {
        for (int end = sent + recordsPerTurn; sent < end; sent++) {
            var unused = producer.send(new ProducerRecord<>(input.name(), Orders.key(sent % KEYS), Orders.value(sent)));
        }
        producer.flush();
        MeasuredLoad.expect("records in " + input.name(), sent, input.records());
        for (int id = 1; id <= (isOnVolumes ? cluster.size() : 1); id++) {
            cluster.node(id).syncFileSystem();
        }
    }

    private void limitVolumes(boolean isLimited) throws IOException {
        if (isOnVolumes) {
            cluster.limitDisks(isLimited ? BeyondMemoryLoad.VOLUME : DiskLimits.NONE);
            cluster.slowSyncs().delayBy(isLimited ? BeyondMemoryLoad.VOLUME_SYNC_MS : 0);
        }
    }

    private long committed() throws Exception {
        return cluster
                .clients()
                .admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    /** The sum of these metrics of the job's thread and producer. */
    private double metric(Set<String> names) {
        return job.metrics().values().stream()
                .filter(metric -> names.contains(metric.metricName().name())
                        && Set.of("stream-thread-metrics", "producer-metrics")
                                .contains(metric.metricName().group()))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }
}
