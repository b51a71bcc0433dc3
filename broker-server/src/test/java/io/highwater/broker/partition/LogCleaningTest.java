package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.compaction.CleaningResult;
import io.highwater.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower compacts its log by itself. */
class LogCleaningTest {
    private static final int LEADER = 2;
    private static final int COMMITTED = 8;
    private static final CleanerSettings SETTINGS = new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE);

    @TempDir
    Path directory;

    private PartitionRoom room;
    private Partition partition;

    @BeforeEach
    void followWithTenRecordsInFiveSegments() {
        room = new PartitionRoom(directory);
        partition = room.partition(0, Map.of("cleanup.policy", "compact", "internal.segment.bytes", "200"));
        partition.follow(LEADER, 1, 1);
        for (int offset = 0; offset < 10; offset++) {
            append(offset, "key", Integer.toString(offset));
        }
        assertThat(partition.log().segmentCount()).isEqualTo(5);
    }

    @AfterEach
    void close() {
        room.close();
    }

    @Test
    void onlyWhatIsCommittedIsCompacted() throws Exception {
        CleaningResult result = partition.cleaning().clean(SETTINGS, CleaningPace.FREE);

        assertThat(result.endOffset()).isEqualTo(COMMITTED);
        assertThat(values()).containsExactly("7", "8", "9");
    }

    @Test
    void theRecoveryPointIsStoredBeforeTheFirstPass() throws Exception {
        List<Long> stored = new ArrayList<>();

        partition.cleaning().clean(SETTINGS, bytes -> stored.add(room.storedRecoveryPoint));

        assertThat(stored.get(0)).isGreaterThanOrEqualTo(COMMITTED);
    }

    @Test
    void aTruncationDoesNotWaitForItAndEndsIt() throws Exception {
        AtomicBoolean truncated = new AtomicBoolean();

        assertThatThrownBy(() -> partition.cleaning().clean(SETTINGS, bytes -> {
                    if (truncated.compareAndSet(false, true)) {
                        partition
                                .followerSide()
                                .onAnswer(next(), answer(new EpochEnd(1, 9)), MemoryRecords.EMPTY)
                                .await();
                    }
                }))
                .isInstanceOf(CleaningAbortedException.class);

        assertThat(partition.logEndOffset()).isEqualTo(9);
        assertThat(values()).contains("7", "8").doesNotContain("9");
        assertThat(room.failures).isEmpty();
    }

    /** The leader has compacted its log before the follower fetched from it. */
    @Test
    void theNextRecordMayComeAfterAGap() throws Exception {
        append(25, "other", "value");
        append(31, "key", "newest");

        partition.cleaning().clean(SETTINGS, CleaningPace.FREE);

        assertThat(partition.logEndOffset()).isEqualTo(32);
        assertThat(values()).containsExactly("7", "8", "9", "value", "newest");
    }

    private void append(long offset, String key, String value) {
        MemoryRecords record = MemoryRecords.withRecords(
                offset, Compression.NONE, 1, new SimpleRecord(room.clock.wallMs(), Utils.utf8(key), Utils.utf8(value)));
        assertThat(partition
                        .followerSide()
                        .onAnswer(next(), answer(null), record)
                        .await())
                .isEqualTo(FetcherAction.GO_ON);
    }

    /** Of all records, committed or not. */
    private List<String> values() throws IOException {
        List<String> values = new ArrayList<>();
        for (long next = 0; next < partition.logEndOffset(); ) {
            LogSlice slice = partition
                    .fetch(new FetchSpec(next, 1 << 20, true, -1, -1, Isolation.LOG_END, false, null))
                    .slice();
            ByteBuffer copy =
                    ByteBuffer.allocate(slice.sizeBytes()).put(slice.view()).flip();
            slice.release();
            for (RecordBatch batch : MemoryRecords.readableRecords(copy).batches()) {
                batch.forEach(record -> values.add(Utils.utf8(record.value())));
                next = batch.nextOffset();
            }
        }
        return values;
    }

    private FetchPosition next() {
        return Objects.requireNonNull(partition.followerSide().next());
    }

    private static LeaderAnswer answer(@Nullable EpochEnd diverging) {
        return new LeaderAnswer(null, COMMITTED, 0, diverging);
    }
}
