package io.highwater.benchmark.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * What a user would write: Java's consumer with default settings, and the library's own text of each value. It knows
 * the schema, and asks no registry. The arguments are the address, the topic, the format and the number of records.
 */
public final class PlainDecoder {
    private PlainDecoder() {}

    public static void main(String[] arguments) throws IOException {
        OrderFormat format = OrderFormat.valueOf(arguments[2]);
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
        Writer out = new BufferedWriter(new OutputStreamWriter(System.out, UTF_8));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(arguments[1]).stream()
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (int left = Integer.parseInt(arguments[3]); left > 0; ) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    out.write(format.decode(record.value()));
                    out.write('\n');
                    left--;
                }
            }
        }
        out.flush();
    }
}
