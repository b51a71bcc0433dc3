package io.highwater.broker.cli.records;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Moves a consumer through a {@link ReadRange}. The end is found by positions, not by records, because the last offsets
 * may be transaction markers, aborted, or compacted away.
 */
final class TopicCursor {
    private static final Duration POLL = Duration.ofMillis(200);

    /** After so long without a record, it asks whether the leaders are still there, and waits as long for them. */
    private static final Duration PROBE = Duration.ofSeconds(2);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final ChosenTopic topic;
    private final ReadRange range;
    private final Shell shell;

    /** Exclusive; empty if it follows. */
    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /** Spent in {@link #poll} since the last sign of life. The time that a slow reader of the output takes is not in it. */
    private Duration waited = Duration.ZERO;

    TopicCursor(KafkaConsumer<byte[], byte[]> consumer, ChosenTopic topic, ReadRange range, Shell shell) {
        this.consumer = consumer;
        this.topic = topic;
        this.range = range;
        this.shell = shell;
    }

    void begin(Map<TopicPartition, Long> highWatermarks) {
        consumer.assign(highWatermarks.keySet());
        Map<TopicPartition, Long> readable = consumer.endOffsets(highWatermarks.keySet());
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(highWatermarks.keySet());
        range.firstOffsets(consumer, starts, readable).forEach((partition, asked) -> {
            long end = Objects.requireNonNull(readable.get(partition));
            long last = Math.max(end, highWatermarks.getOrDefault(partition, end));
            // A group commits this position. One outside the log would make its members skip or repeat records.
            long first = Math.max(Objects.requireNonNull(starts.get(partition)), Math.min(asked, last));
            if (first != asked) {
                shell.note(partition + " has no offset " + asked + ": going on at " + first);
            }
            consumer.seek(partition, first);
            if (range.follows()) {
                return;
            }
            ends.put(partition, end);
            if (end < last) {
                shell.note(partition + " is read up to an open transaction at offset " + end
                        + "; --set isolation.level=read_uncommitted reads on");
            }
        });
    }

    /** Stops fetching the partitions that are at their end, and says whether others remain. */
    boolean pauseEnded() {
        List<TopicPartition> ended = ends.keySet().stream()
                .filter(each -> consumer.position(each) >= endOf(each))
                .toList();
        consumer.pause(ended);
        return range.follows() || ended.size() < ends.size();
    }

    long endOf(TopicPartition partition) {
        return ends.getOrDefault(partition, Long.MAX_VALUE);
    }

    /** The records may reach beyond {@link #endOf}. If nothing moves for the time of one call, it fails, or only says so if it follows. */
    ConsumerRecords<byte[], byte[]> poll() {
        long startNanos = System.nanoTime();
        ConsumerRecords<byte[], byte[]> records = ConsumerRecords.empty();
        try {
            assignNewPartitions();
            records = consumer.poll(POLL);
        } catch (OffsetOutOfRangeException e) {
            Map<TopicPartition, OffsetAndMetadata> cuts =
                    e instanceof LogTruncationException cut ? cut.divergentOffsets() : Map.of();
            e.offsetOutOfRangePartitions()
                    .forEach((partition, missing) -> seekNearest(partition, missing, cuts.get(partition)));
        }
        Duration limit = Duration.ofMillis(topic.cluster().timeoutMs()).plus(PROBE);
        if (!records.nextOffsets().isEmpty() || (range.follows() && waited.compareTo(PROBE) > 0 && leadersAnswer())) {
            waited = Duration.ZERO;
        } else if (waited.compareTo(limit) > 0) {
            String silence = "the next records do not come; " + topic.whereToAsk();
            if (!range.follows()) {
                throw new TimeoutException(silence);
            }
            shell.note(silence);
            waited = Duration.ZERO;
        } else {
            waited = waited.plusNanos(System.nanoTime() - startNanos);
        }
        return records;
    }

    /** Also notices that the topic was deleted. The consumer answers from its metadata. */
    private void assignNewPartitions() {
        List<TopicPartition> all;
        try {
            all = topic.among(consumer.partitionsFor(topic.name(), PROBE));
        } catch (TimeoutException e) {
            return; // counts as waiting
        }
        Set<TopicPartition> known = consumer.assignment();
        if (range.follows() && all.size() > known.size()) {
            consumer.assign(all);
            all.stream().filter(each -> !known.contains(each)).forEach(each -> consumer.seek(each, 0));
        }
    }

    /** @param cut from where a new leader has other records than those that were read; null if that is not the cause */
    private void seekNearest(TopicPartition partition, long missing, @Nullable OffsetAndMetadata cut) {
        long start = Objects.requireNonNull(
                consumer.beginningOffsets(List.of(partition)).get(partition));
        long end =
                Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
        long nearest = Math.max(start, Math.min(cut == null ? missing : cut.offset(), end));
        shell.note(partition + (cut == null ? " has no offset " : " has lost records before offset ") + missing
                + ": going on at " + nearest);
        consumer.seek(partition, nearest);
        ends.computeIfPresent(partition, (same, former) -> Math.min(former, end));
    }

    private boolean leadersAnswer() {
        try {
            return !consumer.endOffsets(consumer.assignment(), PROBE).isEmpty();
        } catch (TimeoutException e) {
            return false;
        }
    }
}
