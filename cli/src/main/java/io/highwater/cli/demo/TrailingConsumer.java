package io.highwater.cli.demo;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Commits a fixed number of records behind what it has read. Unlike the lag of a slow consumer, this one has a bound. */
final class TrailingConsumer implements DemoClient {
    private final Consumer<String, String> consumer;
    private final int lagPerPartition;

    /** Where this consumer began, or has last committed. After a rebalance it reads from there, and must not go back. */
    private final Map<TopicPartition, Long> committed = new HashMap<>();

    TrailingConsumer(Consumer<String, String> consumer, int lagPerPartition) {
        this.consumer = consumer;
        this.lagPerPartition = lagPerPartition;
    }

    @Override
    public boolean step(long nowMs) {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            committed.putIfAbsent(partition, records.records(partition).get(0).offset());
            long offset = committed.merge(partition, consumer.position(partition) - lagPerPartition, Math::max);
            offsets.put(partition, new OffsetAndMetadata(offset));
        }
        consumer.commitSync(offsets);
        return !offsets.isEmpty();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
