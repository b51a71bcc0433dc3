package io.highwater.cli.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Writes 5 orders, 1 customer, and 2 to 14 page views in each step. */
final class ShopProducer implements DemoClient {
    private static final int ORDERS_PER_STEP = 5;
    private static final int STEPS_OF_WAVE = 600;

    private final Producer<String, String> producer;
    private final Duration history;
    private long steps;

    /** @param history the first step also writes the records of so much past time, so that a group lags at once */
    ShopProducer(Producer<String, String> producer, Duration history) {
        this.producer = producer;
        this.history = history;
    }

    @Override
    public boolean step(long nowMs) throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> writes = new ArrayList<>();
        for (long secondsAgo = steps == 0 ? history.toSeconds() : 0; secondsAgo >= 0; secondsAgo--) {
            recordsOf(steps++, nowMs - secondsAgo * 1000).forEach(record -> writes.add(producer.send(record)));
        }
        for (Future<RecordMetadata> write : writes) {
            write.get(); // at most delivery.timeout.ms; nothing piles up while the cluster is down
        }
        return true;
    }

    private static List<ProducerRecord<String, String>> recordsOf(long step, long timeMs) {
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int i = 0; i < ORDERS_PER_STEP; i++) {
            records.add(ShopRecords.order(step * ORDERS_PER_STEP + i, timeMs));
        }
        records.add(ShopRecords.customer(step, timeMs));
        long views = Math.round(8 + 6 * Math.sin(2 * Math.PI * step / STEPS_OF_WAVE));
        for (int i = 0; i < views; i++) {
            records.add(ShopRecords.pageView(step * views + i, timeMs));
        }
        return records;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
