package io.highwater.benchmark.commands;

import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.load.Orders;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The input of a command, as a producer with default settings writes it. */
final class FilledTopic {
    private FilledTopic() {}

    static MeasuredTopic of(MeasuredCluster cluster, int partitions, int records, IntFunction<byte[]> values)
            throws Exception {
        return of(
                cluster,
                partitions,
                records,
                Map.of(),
                (topic, number) -> new ProducerRecord<>(topic, Orders.key(number), values.apply(number)));
    }

    /** The same with settings for the producer, and with the record for each number, given the name of the topic. */
    static MeasuredTopic of(
            MeasuredCluster cluster,
            int partitions,
            int records,
            Map<String, Object> settings,
            BiFunction<String, Integer, ProducerRecord<byte[], byte[]>> record)
            throws Exception {
        MeasuredTopic topic = cluster.createTopic(partitions, Map.of());
        Producer<byte[], byte[]> producer = cluster.clients().producer(settings);
        for (int number = 0; number < records; number++) {
            var unused = producer.send(record.apply(topic.name(), number));
        }
        producer.flush();
        MeasuredLoad.expect("records in " + topic.name(), records, topic.records());
        return topic;
    }
}
