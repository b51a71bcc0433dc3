package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/** One producer commits transactions of 10 records, one after the other, optionally each with a group's offset. */
public final class TransactionLoad implements MeasuredLoad {
    private static final int RECORDS = 10;

    /** A topic with more is replaced. */
    private static final int MAX_RECORDS = 600_000;

    private final MeasuredCluster cluster;
    private final boolean withOffsets;
    private Producer<byte[], byte[]> producer;
    private CountingWriter writer;
    private ConsumerGroupMetadata group;

    public TransactionLoad(MeasuredCluster cluster, boolean withOffsets) throws Exception {
        this.cluster = cluster;
        this.withOffsets = withOffsets;
        open();
    }

    @Override
    public Turn turn() throws Exception {
        if (writer.sent() > MAX_RECORDS) {
            verify();
            cluster.clear();
            open();
        }
        commitOne(); // so that each measured one follows another at once
        Histogram latencies = Turn.latencies();
        Stopwatch watch = cluster.stopwatch();
        do {
            long startNanos = System.nanoTime();
            commitOne();
            latencies.recordValue((System.nanoTime() - startNanos) / 1000);
        } while (watch.seconds() < Turn.SECONDS);
        Stopwatch.Cost cost = watch.stop();
        double count = (double) latencies.getTotalCount();
        return Turn.warm(cost)
                .quotient("commits/s", count, cost.seconds())
                .percentile("p99, ms", latencies, 99)
                .quotient("CPU, ms/commit", cost.brokerCpu() * 1000, count);
    }

    @Override
    public void verify() throws Exception {
        new CountingReader(cluster, writer, "read_committed").readAll();
        if (withOffsets) {
            Admin admin = cluster.clients().admin();
            Poll.until(
                    "the committed offset " + writer.sent(),
                    () -> offsets()
                            .equals(admin.listConsumerGroupOffsets(group.groupId())
                                    .partitionsToOffsetAndMetadata()
                                    .get()));
        }
    }

    private void open() throws Exception {
        MeasuredTopic topic = cluster.createTopic(1, Map.of());
        group = cluster.clients().consumer(Map.of("group.id", topic.name())).groupMetadata();
        producer = cluster.clients().producer(Map.of("transactional.id", topic.name()));
        producer.initTransactions();
        writer = new CountingWriter(topic, List.of(producer), CountingWriter.KIB);
    }

    private void commitOne() {
        producer.beginTransaction();
        for (int i = 0; i < RECORDS; i++) {
            writer.send();
        }
        if (withOffsets) {
            producer.sendOffsetsToTransaction(offsets(), group);
        }
        // Otherwise a preempted sender thread of Kafka's client can send the commit ahead of the records.
        producer.flush();
        producer.commitTransaction();
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets() {
        return Map.of(writer.topic().partitions().get(0), new OffsetAndMetadata(writer.sent()));
    }
}
