package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentIndexerTest {
    private static final int APPENDS = 60;

    /** A wrong "no" would let an event loop wait for an index page, and a wrong "yes" costs two system calls. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 4_096})
    void itKnowsWhetherTheNextBatchAddsAnEntry(int intervalBytes, @TempDir Path directory) throws IOException {
        SegmentIndexes indexes = SegmentIndexes.at(directory, 0, "", false, new MappingArena());
        indexes.create(4_096);
        indexes.reserve(APPENDS);
        SegmentIndexer indexer = new SegmentIndexer(indexes, intervalBytes);
        SegmentTail tail = SegmentTail.empty(0);
        try {
            for (int offset = 0; offset < APPENDS; offset++) {
                int before = indexes.offsets().entries() + indexes.times().entries();
                boolean predicted = indexer.mayAddEntry(true);
                assertThat(indexer.mayAddEntry(false)).isTrue();

                tail = indexer.add(batch(offset, offset * 997 % 5_000), tail);

                assertThat(indexes.offsets().entries() + indexes.times().entries() > before)
                        .as("offset %d adds an entry", offset)
                        .isEqualTo(predicted);
            }
        } finally {
            indexes.close();
        }
    }

    private static ByteBuffer batch(long offset, int valueBytes) {
        return MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(offset, new byte[valueBytes]))
                .buffer();
    }
}
