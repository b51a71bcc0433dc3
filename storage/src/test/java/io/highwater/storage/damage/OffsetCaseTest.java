package io.highwater.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The segment begins at offset 10, and each batch has five records. Batches are named by their base offsets. */
class OffsetCaseTest {
    private static final long BASE_OFFSET = 10;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # case            | pending    | next | end | trusted
        IN_ORDER          |            | 10   | 100 | [10]
        IN_ORDER          | 20         | 25   | 100 | [20, 25]
        IN_ORDER          | 20         | 40   | 100 | [20, 40]
        NEXT_OUT_OF_RANGE |            | 5    | 100 | []
        NEXT_OUT_OF_RANGE | 20         | 98   | 100 | [20]
        NEXT_TOO_LOW      | 12         | 13   | 100 | [12]
        BOTH_CORRUPT      | 5000000000 | 5    |     | []
        PENDING_TOO_HIGH  | 74         | 15   | 100 | [15]
        AMBIGUOUS         | 20         | 22   | 100 | []
        AMBIGUOUS         | 15         | 10   | 100 | []
        """)
    void aWalkTrustsWhatTheCaseAccepts(OffsetCase expected, Long pending, long next, Long end, String trusted)
            throws IOException {
        SegmentBytes bytes = segment(pending == null ? List.of(next) : List.of(pending, next));
        StoredBatch first = pending == null ? null : bytes.batchAt(0);
        StoredBatch second = bytes.batchAt(first == null ? 0 : first.endPosition());
        long endOffset = end == null ? SegmentWalk.UNKNOWN_END : end;
        List<Long> visited = new ArrayList<>();

        new SegmentWalk(bytes, BASE_OFFSET, endOffset, List.of()).run(batch -> visited.add(batch.firstOffset()));

        assertThat(OffsetCase.of(BASE_OFFSET, first, second, endOffset)).isEqualTo(expected);
        assertThat(visited).hasToString(trusted);
    }

    private static SegmentBytes segment(List<Long> baseOffsets) {
        SimpleRecord[] records =
                Collections.nCopies(5, new SimpleRecord(1, new byte[1])).toArray(SimpleRecord[]::new);
        ByteBuffer file = ByteBuffer.allocate(1024);
        baseOffsets.forEach(offset -> file.put(
                MemoryRecords.withRecords(offset, Compression.NONE, records).buffer()));
        return new SegmentBytes(
                (buffer, position) -> buffer.put(file.array(), position, file.position() - position),
                file.position(),
                ByteBuffer.allocate(2 * SegmentBytes.BLOCK_BYTES));
    }
}
