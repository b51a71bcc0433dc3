package com.example.shop;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The smallest application that writes and reads. */
@SpringBootApplication
class Shop {
    private final KafkaTemplate<String, String> kafka;
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    Shop(KafkaTemplate<String, String> kafka) {
        this.kafka = kafka;
    }

    @KafkaListener(topics = "orders", groupId = "warehouse")
    void receive(String order) {
        received.add(order);
    }

    /** Returns when the listener has the order. */
    void order(String order) throws InterruptedException {
        kafka.send("orders", order);
        if (!order.equals(received.poll(1, TimeUnit.MINUTES))) {
            throw new IllegalStateException("the listener has not got " + order);
        }
    }
}
