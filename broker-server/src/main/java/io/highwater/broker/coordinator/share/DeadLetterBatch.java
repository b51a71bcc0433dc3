package io.highwater.broker.coordinator.share;

import io.highwater.broker.partition.Partition;
import io.highwater.coordination.delivery.DeadLetters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;

/** Builds one batch for a dead-letter queue, with Kafka's headers. Waits for the disk if it copies records. */
final class DeadLetterBatch {
    /** Kafka's letters lack it. Without it, {@code redrive} cannot be sure that the topic was not created again. */
    private static final String TOPIC_ID = "__highwater.topic.id";

    private static final int MAX_LETTERS = 1_000;

    /** Only a single letter makes it larger, whatever the topic allows. */
    private static final int FULL_BYTES = 1 << 20;

    private static final int FIRST_BUFFER_BYTES = 4096;

    private final String group;
    private final Partition source;
    private final boolean copies;
    private final int maxBytes;
    private final long wallMs;
    private final MemoryRecordsBuilder builder = MemoryRecords.builder(
            ByteBuffer.allocate(FIRST_BUFFER_BYTES), Compression.NONE, TimestampType.CREATE_TIME, 0);
    private final List<DeadLetters> covered = new ArrayList<>();
    private int count;
    private int withoutCopy;

    /** Takes letters from the beginning of the list, until the batch is full. */
    DeadLetterBatch(
            String group, Partition source, List<DeadLetters> letters, boolean copies, int maxBytes, long wallMs) {
        this.group = group;
        this.source = source;
        this.copies = copies;
        this.maxBytes = maxBytes;
        this.wallMs = wallMs;
        try (SourceRecords originals = new SourceRecords(source)) {
            addAll(letters, originals);
        }
    }

    private void addAll(List<DeadLetters> letters, SourceRecords originals) {
        for (DeadLetters range : letters) {
            long offset = range.firstOffset();
            while (offset <= range.lastOffset() && count < MAX_LETTERS && add(range, offset, originals)) {
                offset++;
            }
            if (offset > range.firstOffset()) {
                covered.add(new DeadLetters(range.firstOffset(), offset - 1, range.deliveryCount(), range.rejected()));
            }
            if (offset <= range.lastOffset()) {
                break;
            }
        }
    }

    MemoryRecords records() {
        return builder.build();
    }

    /** The letters in it; at least one. */
    List<DeadLetters> covered() {
        return covered;
    }

    /** How many lack the key and value that they should have: their records are gone, or too large. */
    int withoutCopy() {
        return withoutCopy;
    }

    private boolean add(DeadLetters range, long offset, SourceRecords originals) {
        Header[] headers = headers(range, offset);
        Record original;
        try {
            original = copies ? originals.at(offset) : null;
        } catch (ReplicaNotAvailableException notCached) {
            if (count == 0) {
                throw notCached;
            }
            return false; // the next batch waits for the remote store
        }
        ByteBuffer key = original == null ? null : original.key();
        ByteBuffer value = original == null ? null : original.value();
        // The letter's own headers come last, so they win over those of an original that was a letter itself.
        Header[] all = original == null
                ? headers
                : Stream.concat(Arrays.stream(original.headers()), Arrays.stream(headers))
                        .toArray(Header[]::new);
        long bytes = (long) builder.estimatedSizeInBytes() + DefaultRecord.sizeInBytes(count, 0, key, value, all);
        if (count > 0 && bytes > Math.min(maxBytes, FULL_BYTES)) {
            return false;
        }
        boolean fits = bytes <= maxBytes;
        builder.append(wallMs, fits ? key : null, fits ? value : null, fits ? all : headers);
        withoutCopy += copies && (original == null || !fits) ? 1 : 0;
        count++;
        return true;
    }

    private Header[] headers(DeadLetters range, long offset) {
        return new Header[] {
            header("topic", source.topicPartition().topic()),
            header("partition", source.topicPartition().partition()),
            header("offset", offset),
            header("group", group),
            header("delivery.count", range.deliveryCount()),
            header(
                    "message",
                    range.rejected() ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."),
            new RecordHeader(TOPIC_ID, source.topicId().toString().getBytes(StandardCharsets.UTF_8))
        };
    }

    private static Header header(String name, Object value) {
        return new RecordHeader("__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
