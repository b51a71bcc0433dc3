package com.example.shop;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A producer, and a consumer in a group, without Spring. */
final class PlainClients {
    private PlainClients() {}

    /** Writes a record, and calls back when it is read. */
    static void writeAndRead(String servers, Runnable onRead) {
        Map<String, Object> reading =
                Map.of("bootstrap.servers", servers, "group.id", "warehouse", "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("orders", "a book"));
            consumer.subscribe(List.of("orders"));
            if (consumer.poll(Duration.ofMinutes(1)).count() != 1) {
                throw new IllegalStateException("the consumer has not got the record");
            }
            onRead.run();
        }
    }
}
