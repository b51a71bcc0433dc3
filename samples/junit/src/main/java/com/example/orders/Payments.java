package com.example.orders;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Books payments by writing them to a topic. With any {@code acks} but "all", the producer is not idempotent. */
record Payments(String servers, String acks) {
    /** Returns when the payment is stored. */
    void book(String payment) throws ExecutionException, InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", servers, "acks", acks);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("payments", payment)).get();
        }
    }
}
