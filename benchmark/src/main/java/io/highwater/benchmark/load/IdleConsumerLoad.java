package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A member of a group has read all there is. Its next fetch waits, when it asks for the end offset and when it closes. */
public final class IdleConsumerLoad implements MeasuredLoad {
    private static final Duration LAST_POLL = Duration.ofMillis(20);

    private final MeasuredCluster cluster;
    private final MeasuredTopic topic;
    private int groups;

    public IdleConsumerLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        topic = cluster.createTopic(1, Map.of());
        cluster.clients()
                .producer(Map.of())
                .send(new ProducerRecord<>(topic.name(), new byte[CountingWriter.KIB]))
                .get();
    }

    @Override
    public Turn turn() {
        Consumer<byte[], byte[]> consumer =
                cluster.clients().consumer(Map.of("group.id", "idle-" + groups++, "auto.offset.reset", "earliest"));
        consumer.subscribe(List.of(topic.name()));
        MeasuredLoad.expect(
                "records read", 1, consumer.poll(Duration.ofMinutes(1)).count());

        consumer.poll(LAST_POLL);
        double endOffsetsMs = ms(() -> consumer.endOffsets(List.of(new TopicPartition(topic.name(), 0))));
        consumer.poll(LAST_POLL);
        return new Turn().median("endOffsets(), ms", endOffsetsMs).median("close(), ms", ms(consumer::close));
    }

    private static double ms(Runnable call) {
        long startNanos = System.nanoTime();
        call.run();
        return (System.nanoTime() - startNanos) / 1e6;
    }

    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), 1, topic.records());
    }
}
