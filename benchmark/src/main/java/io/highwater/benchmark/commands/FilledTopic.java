package io.highwater.benchmark.commands;

import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.load.Orders;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The input of a command, as a producer with default settings writes it. */
final class FilledTopic {
    private FilledTopic() {}

    static MeasuredTopic of(MeasuredCluster cluster, int partitions, int records, IntFunction<byte[]> values)
            throws Exception {
        MeasuredTopic topic = cluster.createTopic(partitions, Map.of());
        Producer<byte[], byte[]> producer = cluster.clients().producer(Map.of());
        for (int number = 0; number < records; number++) {
            var unused = producer.send(new ProducerRecord<>(topic.name(), Orders.key(number), values.apply(number)));
        }
        producer.flush();
        MeasuredLoad.expect("records in " + topic.name(), records, topic.records());
        return topic;
    }
}
