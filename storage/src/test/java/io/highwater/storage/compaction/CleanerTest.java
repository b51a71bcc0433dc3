package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.MoveState;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.validation.BatchValidator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CleanerTest {
    private static final long NOW = TestLog.NOW;
    private static final long DAY_MS = 86_400_000;

    @TempDir
    Path directory;

    @Test
    void theNewestValueOfEachKeyStaysAtItsOffset() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1", "b", "1");
        log.put("a", "2");
        log.roll();
        log.put("b", "2"); // in the active segment, which no pass looks at

        CleaningResult result = log.clean(0, NOW);

        assertThat(result.endOffset()).isEqualTo(3);
        assertThat(log.contents()).containsExactly("1 b=1", "2 a=2", "3 b=2");
        log.close();
    }

    /** A copy that keeps offsets ends so if its source ends with a marker. A power loss can take all that follows it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptyBatchAtTheEndOfASegmentStaysAlsoIfItsProducerIsForgotten(boolean isFollowed) throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1");
        ByteBuffer empty = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                empty,
                RecordBatch.MAGIC_VALUE_V2,
                BatchValidator.FIRST_PLACING_PRODUCER_ID,
                (short) 0,
                1,
                1,
                9,
                -1,
                TimestampType.CREATE_TIME,
                -1,
                false,
                false);
        log.append(MemoryRecords.readableRecords(empty.flip()), AppendOrigin.placing(MoveState.NONE), NOW);
        log.roll();
        if (isFollowed) {
            log.put("b", "1");
        }
        log.log().producers().removeExpired(NOW);
        log.log().producers().removeExpired(NOW + 30 * DAY_MS);
        assertThat(log.log().producers().knows(BatchValidator.FIRST_PLACING_PRODUCER_ID))
                .isFalse();

        log.clean(0, NOW);
        log.reopenAfterCrash();

        LogSlice slice = log.log().read(1, 1 << 20, 10, true);
        assertThat(slice).isNotNull();
        assertThat(MemoryRecords.readableRecords(slice.view()).firstBatch().nextOffset())
                .isEqualTo(10);
        slice.release();
        log.close();
    }

    /** A reader that knows the old value needs time to see that it is gone. */
    @Test
    void aTombstoneOutlivesWhatItDeletesByTheTimeThatTheTopicSays() throws Exception {
        TestLog log = new TestLog(directory, "delete.retention.ms", Long.toString(DAY_MS));
        log.put("a", "1");
        log.roll();
        log.put("a", null);
        log.roll();
        log.put("other", "1");

        log.clean(0, NOW);
        assertThat(log.contents()).containsExactly("1 a=null", "2 other=1");
        log.clean(0, NOW + DAY_MS - 1);
        assertThat(log.contents()).containsExactly("1 a=null", "2 other=1");
        log.clean(0, NOW + DAY_MS);
        assertThat(log.contents()).containsExactly("2 other=1");
        log.close();
    }

    @Test
    void recordsOfAnAbortedTransactionGoAndDoNotReplaceOthers() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "committed");
        log.putInTransaction(7, 0, "a", "aborted");
        log.end(7, ControlRecordType.ABORT);
        log.roll();
        log.put("other", "1");

        log.clean(0, NOW);

        assertThat(log.contents()).containsExactly("0 a=committed", "2 ABORT", "3 other=1");
        log.close();
    }

    @Test
    void anOpenTransactionEndsTheRange() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1");
        log.roll();
        log.putInTransaction(7, 0, "a", "2");
        log.roll();
        log.put("other", "1");

        assertThat(log.range(0, NOW).endOffset()).isEqualTo(1);
        log.close();
    }

    /** Its producer sends the batch again if the answer was lost: the next start has to know the sequence. */
    @Test
    void aProducerIsRememberedThoughAllItsRecordsAreGone() throws Exception {
        TestLog log = new TestLog(directory);
        log.putInTransaction(7, 0, "a", "1");
        log.end(7, ControlRecordType.COMMIT);
        log.put("a", "2");
        log.roll();
        log.put("other", "1");

        log.clean(0, NOW);
        log.reopenAfterCrash();

        assertThat(log.log().producers().active()).singleElement().satisfies(producer -> {
            assertThat(producer.producerId()).isEqualTo(7);
            assertThat(producer.lastSequence()).isZero();
        });
        log.close();
    }

    @Test
    void recordsWithoutAKeyGo() throws Exception {
        TestLog log = new TestLog(directory, "cleanup.policy", "delete");
        log.put(null, "from before the topic was compacted", "a", "1");
        log.roll();
        log.set("cleanup.policy", "compact");
        log.put("other", "1");

        CleaningResult result = log.clean(0, NOW);

        assertThat(result.withoutKey()).isEqualTo(1);
        assertThat(log.contents()).containsExactly("1 a=1", "2 other=1");
        log.close();
    }

    @Test
    void aReaderGoesOnWithWhatItHas() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1");
        log.put("a", "2");
        log.roll();
        log.put("other", "1");
        LogSlice slice = Objects.requireNonNull(log.log().read(0, 1_000, 3, true));
        ByteBuffer before =
                ByteBuffer.allocate(slice.sizeBytes()).put(slice.view()).flip();

        log.clean(0, NOW);

        assertThat(slice.view()).isEqualTo(before);
        slice.release();
        assertThat(log.contents()).containsExactly("1 a=2", "2 other=1");
        log.close();
    }

    @Test
    void aTruncationMeanwhileEndsThePassAndStays() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1");
        log.put("a", "2");
        log.roll();
        log.put("other", "1");
        DirtyRange range = log.range(0, NOW);
        CleanerSettings settings = new CleanerSettings(1 << 16, 0.9, 1 << 16, Long.MAX_VALUE);

        assertThatThrownBy(() -> log.clean(settings, range, bytes -> truncate(log, 1), NOW))
                .isInstanceOf(CleaningAbortedException.class);

        assertThat(log.contents()).containsExactly("0 a=1");
        log.reopenAfterCrash();
        assertThat(log.contents()).containsExactly("0 a=1");
        log.close();
    }

    private static void truncate(TestLog log, long offset) throws CleaningAbortedException {
        try {
            log.log().truncateTo(offset, NOW);
        } catch (IOException e) {
            throw new CleaningAbortedException(e.toString());
        }
    }

    @Test
    void aDamagedBatchIsNotWrittenAnewAsAGoodOne() throws Exception {
        TestLog log = new TestLog(directory);
        log.put("a", "1");
        log.roll();
        log.put("other", "1");
        try (FileChannel file =
                FileChannel.open(directory.resolve("00000000000000000000.log"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'b'}), 67);
        }

        assertThatThrownBy(() -> log.clean(0, NOW)).isInstanceOf(RuntimeException.class);

        assertThat(log.log().segmentCount()).isEqualTo(2);
        log.close();
    }

    @Test
    void aMapThatIsFullEndsThePassAndTheNextOneGoesOnThere() throws Exception {
        TestLog log = new TestLog(directory);
        for (int round = 0; round < 3; round++) {
            for (int key = 0; key < 20; key++) {
                log.put("key-" + key, "round " + round);
            }
        }
        log.roll();
        log.put("other", "1");
        Map<String, String> values = log.values();
        CleanerSettings small = new CleanerSettings(24 * 12, 0.9, 1 << 16, Long.MAX_VALUE);
        LogSettings.Compaction settings = log.settings().compaction();

        int passes = 0;
        long clean = 0;
        for (DirtyRange range = log.range(0, NOW);
                range.dirtyBytes() > 0 && clean < range.endOffset();
                range = log.range(clean, NOW)) {
            clean = log.clean(small, range, CleaningPace.FREE, NOW).endOffset();
            passes++;
        }

        assertThat(passes).isBetween(2, 10);
        assertThat(log.values()).isEqualTo(values);
        assertThat(log.contents()).hasSize(21);
        assertThat(log.range(clean, NOW).isDue(settings)).isFalse();
        log.close();
    }

    /** The second pass begins within a segment, behind the marker of an aborted transaction of the same producer. */
    @Test
    void aKeyThatWasDeletedInATransactionDoesNotComeBack() throws Exception {
        TestLog log = new TestLog(directory, "delete.retention.ms", "0");
        log.put("a", "1");
        log.putInTransaction(7, 0, "x", "aborted");
        log.end(7, ControlRecordType.ABORT);
        log.put("b", "1", "c", "1", "d", "1");
        log.putInTransaction(7, 1, "a", null);
        log.end(7, ControlRecordType.COMMIT);
        log.roll();
        log.put("other", "1");
        CleanerSettings threeKeys = new CleanerSettings(24 * 4, 0.9, 1 << 16, Long.MAX_VALUE);

        long clean = 0;
        for (int pass = 0; pass < 4; pass++) {
            DirtyRange range = log.range(clean, NOW);
            clean = log.clean(threeKeys, range, CleaningPace.FREE, NOW + pass).endOffset();
            assertThat(log.values()).doesNotContainKey("a");
        }

        assertThat(clean).isEqualTo(log.range(clean, NOW).endOffset());
        log.close();
    }

    @Test
    void smallSegmentsBecomeOne() throws Exception {
        TestLog log = new TestLog(directory);
        Map<String, String> expected = new HashMap<>();
        for (int i = 0; i < 50; i++) {
            log.put("key-" + i, "1");
            expected.put("key-" + i, "1");
            log.roll();
        }
        assertThat(log.log().segmentCount()).isEqualTo(51);

        log.clean(0, NOW);

        assertThat(log.log().segmentCount()).isEqualTo(2);
        assertThat(log.values()).isEqualTo(expected);
        log.close();
    }
}
