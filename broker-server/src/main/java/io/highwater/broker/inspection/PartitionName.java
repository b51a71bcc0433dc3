package io.highwater.broker.inspection;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Names a partition.
 *
 * @param topic its topic
 * @param partition its index, from 0
 */
public record PartitionName(String topic, int partition) implements Comparable<PartitionName> {
    /** Refuses what JSON without a topic becomes. */
    public PartitionName {
        requireTopic(topic);
    }

    static void requireTopic(@Nullable String topic) {
        if (topic == null) {
            throw new IllegalArgumentException("a partition is named as {\"topic\":\"orders\",\"partition\":0}");
        }
    }

    /** Reads {@code orders-0}; null if it is no such name. */
    public static @Nullable PartitionName parse(String text) {
        int dash = text.lastIndexOf('-');
        if (dash <= 0 || !text.substring(dash + 1).matches("\\d{1,9}")) {
            return null;
        }
        return new PartitionName(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
    }

    /** The same as Kafka names it. */
    public TopicPartition asKafkas() {
        return new TopicPartition(topic, partition);
    }

    @Override
    public int compareTo(PartitionName other) {
        return topic.equals(other.topic) ? Integer.compare(partition, other.partition) : topic.compareTo(other.topic);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
