package io.highwater.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrailingConsumerTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @ParameterizedTest
    @CsvSource({"0, 10, 0", "0, 75, 0", "0, 76, 1", "0, 1000, 925", "500, 510, 500", "500, 1000, 925"})
    void itCommitsBehindTheEndButNotBeforeItsStart(long start, long end, long committed) {
        MockConsumer<String, String> consumer = new MockConsumer<>("earliest");
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, start);
        TrailingConsumer trailing = new TrailingConsumer(consumer, 75);

        for (long offset = start; offset < end; offset++) {
            consumer.addRecord(new ConsumerRecord<>("orders", 0, offset, "", ""));
            trailing.step(0);
        }

        assertThat(consumer.committed(Set.of(PARTITION))).containsValue(new OffsetAndMetadata(committed));
    }
}
