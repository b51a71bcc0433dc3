package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class OffsetMapTest {
    private static final long START = 100;

    /** With records before the start, more records than the map has marks for, and maps that become full. */
    @Test
    void aRecordIsReplacedIfItsKeyWasPutAtAHigherOffset() {
        for (int mostKeys : new int[] {1, 2, 63, 64, 65, 200}) {
            for (int keys : new int[] {1, 50, 64, 150, 1_000}) {
                OffsetMap map = new OffsetMap(mostKeys + 1, mostKeys, START);
                Map<ByteBuffer, Long> newest = new HashMap<>();
                List<Record> covered = new ArrayList<>();
                for (Record record : records(keys)) {
                    if (record.offset() >= START) {
                        boolean hasRoom = newest.size() < mostKeys;
                        assertThat(map.put(record.key(), record.offset())).isEqualTo(hasRoom);
                        if (!hasRoom) {
                            break;
                        }
                        newest.put(record.key(), record.offset());
                    }
                    covered.add(record);
                }

                assertThat(covered.stream().filter(map::isReplaced).toList())
                        .isEqualTo(covered.stream()
                                .filter(record -> record.offset() < newest.getOrDefault(record.key(), -1L))
                                .toList());
                assertThat(map.keys()).isEqualTo(newest.size());
                assertThat(map.endOffset()).isEqualTo(covered.size());
            }
        }
    }

    private static Iterable<Record> records(int keys) {
        SimpleRecord[] records = new Random(keys)
                .ints(2_000, 0, keys)
                .mapToObj(key -> new SimpleRecord(
                        ByteBuffer.allocate(Integer.BYTES).putInt(key).array(), new byte[0]))
                .toArray(SimpleRecord[]::new);
        return MemoryRecords.withRecords(Compression.NONE, records).records();
    }
}
