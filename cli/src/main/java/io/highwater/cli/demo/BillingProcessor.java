package io.highwater.cli.demo;

import java.time.Duration;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.Producer;

/** Makes a payment of each order, exactly once. One in ten transactions has an aborted attempt before it. */
final class BillingProcessor implements DemoClient {
    private static final int ABORT_EVERY = 10;

    private final Consumer<String, String> consumer;
    private final Producer<String, String> producer;
    private boolean isInitialized;
    private long transactions;

    BillingProcessor(Consumer<String, String> consumer, Producer<String, String> producer) {
        this.consumer = consumer;
        this.producer = producer;
    }

    @Override
    public boolean step(long nowMs) {
        if (!isInitialized) {
            producer.initTransactions();
            isInitialized = true;
        }
        ConsumerRecords<String, String> orders = consumer.poll(Duration.ofSeconds(1));
        if (orders.isEmpty()) {
            return false;
        }
        if (++transactions % ABORT_EVERY == 0) {
            begin(orders, "declined", nowMs);
            producer.flush(); // an abort drops what has not been sent
            producer.abortTransaction();
        }
        begin(orders, "paid", nowMs);
        producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        return true;
    }

    private void begin(ConsumerRecords<String, String> orders, String status, long nowMs) {
        producer.beginTransaction();
        for (ConsumerRecord<String, String> order : orders) {
            var unused = producer.send(ShopRecords.payment(order, status, nowMs)); // the commit reports a failure
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close();
    }
}
