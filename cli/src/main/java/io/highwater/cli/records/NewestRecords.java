package io.highwater.cli.records;

import io.highwater.broker.boot.Reason;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads the last records of a topic's longest partition, which show how its records are framed. */
final class NewestRecords {
    /** Some are markers, tombstones or poison. */
    private static final int OFFSETS = 100;

    private static final Duration POLL = Duration.ofMillis(100);

    private NewestRecords() {}

    /** The newest first. Null if this user may not read the topic. */
    static @Nullable List<ConsumerRecord<byte[], byte[]>> of(ChosenTopic topic) throws IOException {
        Map<String, Object> settings = topic.cluster().settings();
        settings.keySet().removeAll(List.of(ConsumerConfig.GROUP_ID_CONFIG, ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG));
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 0);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic.name()).stream()
                    .filter(each -> each.leader() != null && !each.leader().isEmpty())
                    .map(each -> new TopicPartition(each.topic(), each.partition()))
                    .toList();
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            var longest = consumer.endOffsets(partitions).entrySet().stream()
                    .max(Comparator.comparingLong(end -> end.getValue() - starts.getOrDefault(end.getKey(), 0L)));
            if (longest.isPresent()) {
                TopicPartition partition = longest.get().getKey();
                long end = longest.get().getValue();
                long deadlineMs = Clock.SYSTEM.monotonicMs() + topic.cluster().timeoutMs();
                consumer.assign(List.of(partition));
                consumer.seek(partition, Math.max(starts.getOrDefault(partition, 0L), end - OFFSETS));
                while (consumer.position(partition) < end) {
                    if (Clock.SYSTEM.monotonicMs() > deadlineMs) {
                        throw new TimeoutException("the leader of " + partition + " does not answer");
                    }
                    consumer.poll(POLL).forEach(records::add);
                }
            }
            return records.reversed();
        } catch (TopicAuthorizationException e) {
            return null;
        } catch (KafkaException e) {
            throw new IOException("the topic's newest records cannot be read for their framing: " + Reason.of(e), e);
        }
    }
}
