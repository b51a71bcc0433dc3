package io.highwater.itests.soak;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The batches of a replica on disk, whatever the bounds of its segments. Fails if a segment vanishes. */
final class StoredLog {
    private static final int OFFSET_AND_LENGTH_BYTES = 12;

    private final List<Path> segments;

    StoredLog(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            this.segments = files.filter(one -> one.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    /** Offset of the first segment. */
    long start() {
        String name = segments.get(0).getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    /** @param offset base offset of a batch, or an offset before the start */
    boolean hasSameBytesFrom(long offset, StoredLog other) throws IOException {
        try (InputStream mine = open();
                InputStream its = other.open()) {
            byte[] one = nextFrom(offset, mine);
            byte[] two = nextFrom(offset, its);
            while (one.length > 0 && Arrays.equals(one, two)) {
                one = next(mine);
                two = next(its);
            }
            return one.length == 0 && two.length == 0;
        }
    }

    /** The records below an offset, markers included, by offset. The broker may append meanwhile. */
    NavigableMap<Long, StoredRecord> recordsBelow(long end) throws IOException {
        NavigableMap<Long, StoredRecord> records = new TreeMap<>();
        for (Path segment : segments) {
            for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                    .batches()) {
                batch.forEach(record -> records.put(record.offset(), StoredRecord.of(batch, record)));
            }
        }
        records.tailMap(end).clear();
        return records;
    }

    private InputStream open() throws IOException {
        List<InputStream> files = new ArrayList<>();
        for (Path segment : segments) {
            files.add(new BufferedInputStream(Files.newInputStream(segment)));
        }
        return new SequenceInputStream(Collections.enumeration(files));
    }

    private static byte[] nextFrom(long offset, InputStream batches) throws IOException {
        byte[] batch = next(batches);
        while (batch.length > 0 && ByteBuffer.wrap(batch).getLong() < offset) {
            batch = next(batches);
        }
        return batch;
    }

    /** Empty at the end. */
    private static byte[] next(InputStream batches) throws IOException {
        byte[] head = batches.readNBytes(OFFSET_AND_LENGTH_BYTES);
        if (head.length < OFFSET_AND_LENGTH_BYTES) {
            return head;
        }
        int length = ByteBuffer.wrap(head).getInt(Long.BYTES);
        byte[] batch = Arrays.copyOf(head, head.length + length);
        int read = batches.readNBytes(batch, head.length, length);
        return Arrays.copyOf(batch, head.length + read);
    }
}
