package io.highwater.cli.records;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Which records {@code consume} prints. Without an offset or a time, it begins at the group's offsets, or else at the start.
 *
 * @param offset counts back from the end of each partition if it is negative
 * @param last the number of records before the end of the topic
 * @param time {@link Instant#MIN} for the start, {@link Instant#MAX} for the end
 * @param until the latest timestamp, inclusive
 */
public record ReadRange(
        @Nullable Long offset,
        @Nullable Integer last,
        @Nullable Instant time,
        @Nullable Instant until,
        @Nullable String group,
        boolean follows,
        long maxRecords) {
    boolean continuesGroup() {
        return group != null && offset == null && last == null && time == null;
    }

    /** Whether it wants the records that are there when it begins, and then ends. */
    boolean readsUpToEnd() {
        return !follows && !Instant.MAX.equals(time);
    }

    /**
     * Whether a record that was read is wanted. With {@code until}, both times count for each record, as in the live
     * view's search. Without it, {@code time} only chooses the first offset. So it does for a group, which would commit
     * a record that it leaves out.
     */
    boolean covers(long timestampMs) {
        Instant stamp = Instant.ofEpochMilli(timestampMs);
        boolean isEarly = group == null && time != null && stamp.isBefore(time);
        return until == null || (!isEarly && !stamp.isAfter(until));
    }

    /** The first offset to read in each of these partitions, apart from those of a group or of the last records. */
    Map<TopicPartition, Long> firstOffsets(
            KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> first = new HashMap<>(ends);
        if (offset != null) {
            first.replaceAll((partition, end) ->
                    offset >= 0 ? offset : Math.max(starts.getOrDefault(partition, end), end + offset));
        } else if (time == null || time.isBefore(Instant.EPOCH)) {
            first.putAll(starts);
        } else if (!time.equals(Instant.MAX)) {
            long timeMs = time.toEpochMilli();
            Map<TopicPartition, Long> times = new HashMap<>(ends);
            times.replaceAll((partition, end) -> timeMs);
            consumer.offsetsForTimes(times).forEach((partition, found) -> {
                if (found != null) {
                    first.put(partition, found.offset());
                }
            });
        }
        return first;
    }
}
