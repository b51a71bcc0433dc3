package io.highwater.cli.records;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.Shortfalls;
import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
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

    /** The time between two checkpoints while records come. One for each poll would halve the throughput. */
    private static final Duration CHECKPOINT = Duration.ofMillis(100);

    /** How long it waits for the transactions that are open when it begins. */
    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(5);

    private static final long TRANSACTION_POLL_MS = 50;

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Admin admin;
    private final ChosenTopic topic;
    private final ReadRange range;
    private final Shell shell;
    private final Shortfalls shortfalls;

    /** The high watermarks at the beginning, of the partitions in which records up to there are wanted. */
    private final Map<TopicPartition, Long> wantedEnds = new HashMap<>();

    /** Exclusive; empty while it follows. */
    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /** The offsets behind the records that were printed since the last checkpoint. */
    final Map<TopicPartition, OffsetAndMetadata> printed = new HashMap<>();

    /** Spent in {@link #poll} since the last sign of life. The time that a slow reader of the output takes is not in it. */
    private Duration waited = Duration.ZERO;

    /** Of the whole topic, as the consumer has last seen it. */
    int partitionCount;

    private @Nullable Uuid topicId;
    private long checkpointNanos;

    TopicCursor(
            KafkaConsumer<byte[], byte[]> consumer,
            Admin admin,
            ChosenTopic topic,
            ReadRange range,
            Shell shell,
            Shortfalls shortfalls) {
        this.consumer = consumer;
        this.admin = admin;
        this.topic = topic;
        this.range = range;
        this.shell = shell;
        this.shortfalls = shortfalls;
    }

    void begin(Map<TopicPartition, Long> highWatermarks) throws InterruptedException {
        checkpoint();
        consumer.assign(highWatermarks.keySet());
        Map<TopicPartition, Long> readable = settledEnds(highWatermarks);
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(highWatermarks.keySet());
        Map<TopicPartition, OffsetAndMetadata> committed =
                range.continuesGroup() ? consumer.committed(readable.keySet()) : Map.of();
        Integer count = range.last();
        var firstOffsets =
                count == null ? range.firstOffsets(consumer, starts, readable) : findLast(count, starts, readable);
        firstOffsets.forEach((partition, otherwise) -> {
            OffsetAndMetadata stored = committed.get(partition);
            long asked = stored == null ? otherwise : stored.offset();
            long end = Objects.requireNonNull(readable.get(partition));
            long last = Math.max(end, highWatermarks.getOrDefault(partition, end));
            // A group commits this position. One outside the log would make its members skip or repeat records.
            long first = Math.max(Objects.requireNonNull(starts.get(partition)), Math.min(asked, last));
            if (first != asked) {
                String jump = partition + " has no offset " + asked + ": going on at " + first;
                if (stored == null) {
                    shell.note(jump); // "--offset 0" is a common way to ask for all that is left
                } else {
                    onMissed(jump);
                }
            }
            // With the leader epoch of a commit, the consumer notices that the log was truncated since.
            consumer.seek(partition, stored != null && first == asked ? stored : new OffsetAndMetadata(first));
            long highWatermark = highWatermarks.getOrDefault(partition, end);
            if (range.readsUpToEnd() && first < highWatermark) {
                wantedEnds.put(partition, highWatermark);
            }
        });
        ends.putAll(range.follows() ? Map.of() : readable);
    }

    /** Waits until the readable ends have reached these offsets. So a transaction that begins later never counts. */
    private Map<TopicPartition, Long> settledEnds(Map<TopicPartition, Long> highWatermarks)
            throws InterruptedException {
        long deadlineMs = Clock.SYSTEM.monotonicMs() + (range.readsUpToEnd() ? TRANSACTION_WAIT.toMillis() : 0);
        while (true) {
            Map<TopicPartition, Long> readable = consumer.endOffsets(highWatermarks.keySet());
            boolean isSettled = highWatermarks.entrySet().stream()
                    .allMatch(each -> readable.getOrDefault(each.getKey(), 0L) >= each.getValue());
            if (isSettled || Clock.SYSTEM.monotonicMs() >= deadlineMs) {
                return readable;
            }
            Clock.SYSTEM.sleep(TRANSACTION_POLL_MS);
        }
    }

    /** All partitions are read to their ends. Names those that an open transaction has cut short. */
    void onEnd() {
        int noted = shortfalls.sentences().size();
        wantedEnds.forEach((partition, wanted) -> shortfalls.onEnd(partition, endOf(partition), wanted));
        List<String> sentences = shortfalls.sentences();
        if (sentences.size() > noted) {
            sentences.stream().skip(noted).forEach(shell::note);
            shell.note("--set isolation.level=read_uncommitted reads on, and also prints aborted records");
        }
    }

    /** Records are deleted or lost. A run that follows has no end, so it only says so. */
    private void onMissed(String sentence) {
        shell.note(sentence);
        if (!range.follows()) {
            shortfalls.add(sentence);
        }
    }

    /** Reads ever further back, because an offset may hold no record. Between partitions, the timestamps decide. */
    private Map<TopicPartition, Long> findLast(
            long count, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> readable) {
        record Found(TopicPartition partition, long offset, long timestamp) {}
        Map<TopicPartition, Deque<Found>> tails = new HashMap<>();
        Set<TopicPartition> open = new HashSet<>(readable.keySet());
        ends.putAll(readable);
        for (long span = count; !open.isEmpty(); span *= 4) {
            for (TopicPartition each : List.copyOf(open)) {
                long start = starts.getOrDefault(each, 0L);
                consumer.seek(each, Math.max(start, endOf(each) - span));
                tails.put(each, new ArrayDeque<>());
                if (endOf(each) - span <= start) {
                    open.remove(each);
                }
            }
            while (pauseEnded()) {
                for (var record : poll()) {
                    TopicPartition each = new TopicPartition(record.topic(), record.partition());
                    Deque<Found> tail = Objects.requireNonNull(tails.get(each));
                    if (record.offset() < endOf(each)) {
                        tail.add(new Found(each, record.offset(), record.timestamp()));
                    }
                    if (tail.size() > count) {
                        tail.removeFirst();
                    }
                }
            }
            open.removeIf(each -> Objects.requireNonNull(tails.get(each)).size() == count);
            consumer.resume(readable.keySet());
        }
        ends.clear();
        Map<TopicPartition, Long> first = new HashMap<>(readable);
        for (long taken = 0; taken < count; taken++) {
            tails.values().stream()
                    .filter(tail -> !tail.isEmpty())
                    .max(Comparator.comparingLong(tail -> tail.getLast().timestamp()))
                    .map(Deque::removeLast)
                    .ifPresent(found -> first.put(found.partition(), found.offset()));
        }
        return first;
    }

    /** Stops fetching the partitions that are at their end, and says whether others remain. */
    boolean pauseEnded() {
        try {
            List<TopicPartition> ended = ends.keySet().stream()
                    .filter(each -> consumer.position(each) >= endOf(each))
                    .toList();
            consumer.pause(ended);
            return ends.isEmpty() || ended.size() < ends.size();
        } catch (OffsetOutOfRangeException e) {
            seekNearest(e);
            return true;
        }
    }

    /** Reads no further in this partition. Not while it follows. */
    void endAt(TopicPartition partition, long offset) {
        ends.put(partition, offset);
        wantedEnds.remove(partition);
    }

    long endOf(TopicPartition partition) {
        return ends.getOrDefault(partition, Long.MAX_VALUE);
    }

    /** The records may reach beyond {@link #endOf}. If nothing moves for the time of one call, it fails, or only says so if it follows. */
    ConsumerRecords<byte[], byte[]> poll() {
        long startNanos = Clock.SYSTEM.nanos();
        ConsumerRecords<byte[], byte[]> records = ConsumerRecords.empty();
        try {
            assignNewPartitions();
            records = consumer.poll(POLL);
        } catch (OffsetOutOfRangeException e) {
            seekNearest(e);
        }
        boolean hasMoved = !records.nextOffsets().isEmpty();
        if (Clock.SYSTEM.nanos() - checkpointNanos >= (hasMoved || !printed.isEmpty() ? CHECKPOINT : PROBE).toNanos()) {
            checkpoint();
        }
        Duration limit = Duration.ofMillis(topic.cluster().timeoutMs()).plus(PROBE);
        if (hasMoved || (ends.isEmpty() && waited.compareTo(PROBE) > 0 && leadersAnswer())) {
            waited = Duration.ZERO;
        } else if (waited.compareTo(limit) > 0) {
            String silence = "the next records do not come; " + topic.whereToAsk();
            if (!ends.isEmpty()) {
                throw new TimeoutException(silence);
            }
            shell.note(silence);
            waited = Duration.ZERO;
        } else {
            waited = waited.plusNanos(Clock.SYSTEM.nanos() - startNanos);
        }
        return records;
    }

    /**
     * Fails if the topic was created again, because Kafka's consumer keeps its positions then, and a commit would make the
     * group skip new records. Otherwise, or without an answer, it commits what was printed.
     */
    void checkpoint() {
        TopicDescription found = topic.describe(admin);
        if (found != null && topicId != null && !topicId.equals(found.topicId())) {
            throw new StartRefusedException(
                    "the topic " + topic.name() + " was deleted and created again; --from start reads the new one");
        }
        topicId = found == null ? topicId : found.topicId();
        if (range.group() != null && !printed.isEmpty()) {
            consumer.commitSync(printed);
        }
        printed.clear();
        checkpointNanos = Clock.SYSTEM.nanos();
    }

    /** Also notices that the topic was deleted. The consumer answers from its metadata. */
    private void assignNewPartitions() {
        List<TopicPartition> all;
        try {
            List<PartitionInfo> found = consumer.partitionsFor(topic.name(), PROBE);
            all = topic.among(found);
            partitionCount = found.size();
        } catch (TimeoutException e) {
            return; // counts as waiting
        }
        Set<TopicPartition> known = consumer.assignment();
        if (ends.isEmpty() && all.size() > known.size()) {
            consumer.assign(all);
            all.stream().filter(each -> !known.contains(each)).forEach(each -> consumer.seek(each, 0));
        }
    }

    private void seekNearest(OffsetOutOfRangeException failure) {
        checkpoint();
        // From these offsets on, a new leader has other records than those that were read.
        Map<TopicPartition, OffsetAndMetadata> cuts =
                failure instanceof LogTruncationException cut ? cut.divergentOffsets() : Map.of();
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(failure.partitions());
        Map<TopicPartition, Long> readable = consumer.endOffsets(failure.partitions());
        failure.offsetOutOfRangePartitions().forEach((partition, missing) -> {
            OffsetAndMetadata cut = cuts.get(partition);
            long end = Objects.requireNonNull(readable.get(partition));
            long nearest =
                    Math.max(starts.getOrDefault(partition, 0L), Math.min(cut == null ? missing : cut.offset(), end));
            onMissed(partition + (cut == null ? " has no offset " : " has lost records before offset ") + missing
                    + ": going on at " + nearest);
            consumer.seek(partition, nearest);
            if (end < endOf(partition) && ends.containsKey(partition)) {
                endAt(partition, end);
            }
        });
    }

    private boolean leadersAnswer() {
        try {
            return !consumer.endOffsets(consumer.assignment(), PROBE).isEmpty();
        } catch (TimeoutException e) {
            return false;
        }
    }
}
