package io.highwater.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.backup.store.BackupCatalog;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TopicPlanTest {
    @Test
    void smallRecordsNeedNoHigherLimitThanTheTopicOrKafkaHas() {
        assertThat(limitOf(Map.of(), 1_000)).isLessThan(1 << 20);
        for (int own : List.of(2_000, 100_000, 512 << 10, 540_000, 1 << 20, Integer.MAX_VALUE)) {
            assertThat(limitOf(Map.of("max.message.bytes", "" + own), 1_000)).isEqualTo(own);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLimitTakesARecordThatDoesNotCompress(CompressionType codec) {
        for (int size : List.of(1_000, 2_000, 70_000, 1_100_000)) {
            byte[] value = new byte[size];
            new Random(size).nextBytes(value);
            MemoryRecords batch =
                    MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(value));
            int recordBytes = batch.records().iterator().next().sizeInBytes();

            assertThat(limitOf(Map.of("max.message.bytes", "1"), recordBytes)).isBetween(batch.sizeInBytes(), 2 * size);
        }
    }

    private static int limitOf(Map<String, String> own, int largestRecordBytes) {
        BackupCatalog.Topic source = new BackupCatalog.Topic("orders", "id", own, List.of());
        return Integer.parseInt(new TopicPlan(source, "orders", 1, 0, null, largestRecordBytes, false)
                .settingsWhileWriting()
                .getOrDefault("max.message.bytes", "0"));
    }
}
