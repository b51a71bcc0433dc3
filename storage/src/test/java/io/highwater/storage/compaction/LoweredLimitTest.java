package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.log.LogView;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A topic's limits apply to what is written. Records that were stored before they were lowered are not corrupt. */
class LoweredLimitTest {
    private static final String LARGE = "v".repeat(2_000);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aSearchByTimeFindsARecordAboveTheLimits(CompressionType codec) throws IOException {
        TestLog log = withLoweredLimits(codec);

        TimestampedOffset first = log.log().inOneState(view -> view.offsetForTimestamp(1));
        TimestampedOffset latest = log.log().inOneState(LogView::offsetOfMaxTimestamp);

        assertThat(first).isEqualTo(new TimestampedOffset(TestLog.NOW, 0, 0)).isEqualTo(latest);
        log.close();
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aCompactionKeepsARecordAboveTheLimits(CompressionType codec) throws Exception {
        TestLog log = withLoweredLimits(codec);

        log.clean(0, TestLog.NOW);
        log.reopenAfterCrash();

        assertThat(log.contents()).containsExactly("1 a=" + LARGE);
        assertThat(log.log().damage().list()).isEmpty();
        log.close();
    }

    private TestLog withLoweredLimits(CompressionType codec) throws IOException {
        TestLog log = new TestLog(directory);
        log.append(
                MemoryRecords.withRecords(
                        Compression.of(codec).build(), TestLog.records(TestLog.NOW, "a", LARGE, "a", LARGE)),
                TestLog.CLIENT,
                TestLog.NOW);
        log.roll();
        log.set("max.decompressed.message.bytes", "1000");
        log.set("max.message.bytes", "70");
        return log;
    }
}
