package io.highwater.itests.backup;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** A record at its place in a log. */
record Row(TopicPartition partition, long offset, long timestampMs, String key, String value) {
    static Row of(ConsumerRecord<String, String> read) {
        return new Row(
                new TopicPartition(read.topic(), read.partition()),
                read.offset(),
                read.timestamp(),
                read.key(),
                read.value());
    }

    Entry entry() {
        return Entry.of(value);
    }
}
