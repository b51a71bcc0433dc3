package io.highwater.broker.cli.records;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Which records {@code consume} prints. Without an offset or a time, it begins at the group's offsets, or else at the start.
 *
 * @param time {@link Instant#MIN} for the start, {@link Instant#MAX} for the end
 */
public record ReadRange(
        @Nullable Long offset,
        @Nullable Instant time,
        @Nullable String group,
        boolean follows,
        long maxRecords) {
    /** The first offset to read in each of these partitions. */
    Map<TopicPartition, Long> firstOffsets(
            KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> first = new HashMap<>(ends);
        if (offset != null) {
            first.replaceAll((partition, end) -> offset);
        } else if (time == null || time.isBefore(Instant.EPOCH)) {
            first.putAll(starts);
            if (time == null && group != null) {
                putFound(consumer.committed(ends.keySet()), OffsetAndMetadata::offset, first);
            }
        } else if (!time.equals(Instant.MAX)) {
            long timeMs = time.toEpochMilli();
            Map<TopicPartition, Long> times = new HashMap<>(ends);
            times.replaceAll((partition, end) -> timeMs);
            putFound(consumer.offsetsForTimes(times), OffsetAndTimestamp::offset, first);
        }
        return first;
    }

    private static <T> void putFound(
            Map<TopicPartition, T> found, ToLongFunction<T> offsetOf, Map<TopicPartition, Long> offsets) {
        found.forEach((partition, each) -> {
            if (each != null) {
                offsets.put(partition, offsetOf.applyAsLong(each));
            }
        });
    }
}
