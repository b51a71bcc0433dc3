package io.highwater.broker.share;

import io.highwater.broker.partition.Partition;
import io.highwater.coordination.delivery.DeadLetters;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Builds one batch for a dead-letter queue, with Kafka's headers. Waits for the disk if it copies records. */
final class DeadLetterBatch {
    private static final int MAX_LETTERS = 1_000;
    private static final int READ_BYTES = 256 << 10;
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

    /** The records that were read last, and the first of them that was not passed yet. */
    private Iterator<Record> read = Collections.emptyIterator();

    private @Nullable Record next;

    /** Takes letters from the beginning of the list, until the batch is full. */
    DeadLetterBatch(
            String group, Partition source, List<DeadLetters> letters, boolean copies, int maxBytes, long wallMs) {
        this.group = group;
        this.source = source;
        this.copies = copies;
        this.maxBytes = maxBytes;
        this.wallMs = wallMs;
        for (DeadLetters range : letters) {
            long offset = range.firstOffset();
            while (offset <= range.lastOffset() && count < MAX_LETTERS && add(range, offset)) {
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

    private boolean add(DeadLetters range, long offset) {
        Header[] headers = headers(range, offset);
        Record original = copies ? recordAt(offset) : null;
        ByteBuffer key = original == null ? null : original.key();
        ByteBuffer value = original == null ? null : original.value();
        boolean fits =
                builder.estimatedSizeInBytes() + DefaultRecord.sizeInBytes(count, 0, key, value, headers) <= maxBytes;
        if (!fits && count > 0) {
            return false;
        }
        builder.append(wallMs, fits ? key : null, fits ? value : null, headers);
        withoutCopy += copies && (original == null || !fits) ? 1 : 0;
        count++;
        return true;
    }

    /** Null if retention or compaction has removed it. Offsets must be asked for in ascending order. */
    private @Nullable Record recordAt(long offset) {
        if (!skipTo(offset)) {
            try {
                read = source.reads().readToLoad(offset, READ_BYTES).records().iterator();
            } catch (OffsetOutOfRangeException deleted) {
                return null;
            }
            boolean unused = skipTo(offset);
        }
        return next != null && next.offset() == offset ? next : null;
    }

    private boolean skipTo(long offset) {
        while ((next == null || next.offset() < offset) && read.hasNext()) {
            next = read.next();
        }
        return next != null && next.offset() >= offset;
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
                    range.rejected() ? "Offset rejected by client." : "Offset delivery count exceeded the threshold.")
        };
    }

    private static Header header(String name, Object value) {
        return new RecordHeader("__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }
}
