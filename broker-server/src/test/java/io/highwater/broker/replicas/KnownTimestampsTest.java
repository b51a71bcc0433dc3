package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.log.KnownTimestamps;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The record at offset N has the timestamp 100 + N, and all have the same key. */
class KnownTimestampsTest {
    private final KnownTimestamps times = new KnownTimestamps();
    private final List<Long> read = new ArrayList<>();
    private TestNode node;
    private Partition partition;

    @BeforeEach
    void threeRecords(@TempDir Path directory) throws Exception {
        node = new TestNode(directory);
        node.create("orders", 1);
        node.configure("orders", Map.of("cleanup.policy", "compact", "internal.segment.bytes", "100"));
        node.awaitWork();
        partition = Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
        for (int offset = 0; offset < 3; offset++) {
            MemoryRecords records = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(100 + offset, Utils.utf8("key"), Utils.utf8("value")));
            partition
                    .leaderSide()
                    .produce(records, VerificationGuards.NONE, (short) 1, 0, ValidationBudget.unbounded())
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void onlyAnOffsetThatHasMovedIsReadAgain() {
        assertThat(timestampsOf(0, 0, 1, 3)).containsExactly(100, 100, 101, -1);

        assertThat(timestampsOf(1, 2, 3)).containsExactly(101, 102, -1);
        assertThat(read).containsExactly(0L, 1L, 3L, 2L, 3L);
    }

    @Test
    void aRecordThatWasRemovedIsForgotten() throws Exception {
        assertThat(timestampsOf(0)).containsExactly(100);

        partition.cleaning().clean(new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE), CleaningPace.FREE);

        assertThat(timestampsOf(0)).containsExactly(101);
    }

    private long[] timestampsOf(long... offsets) {
        return times.of(partition.log(), offsets, offset -> {
            read.add(offset);
            return partition.reads().timestampAt(offset);
        });
    }
}
