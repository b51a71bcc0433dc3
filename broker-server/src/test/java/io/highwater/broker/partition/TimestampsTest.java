package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.net.LogLines;
import io.highwater.replication.Leadership;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TimestampsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"delete,retention.ms", "compact,min.compaction.lag.ms"})
    void aTimestampInTheFutureIsLoggedOnceWithWhatItHoldsUp(String policy, String setting) {
        try (PartitionRoom room = new PartitionRoom(directory);
                LogLines log = new LogLines("io.highwater.storage.log")) {
            Partition partition = leader(
                    room,
                    Map.of(
                            "cleanup.policy",
                            policy,
                            setting,
                            "1000",
                            "message.timestamp.after.max.ms",
                            "" + Long.MAX_VALUE));
            produce(partition, Batches.of(room.clock.wallMs() * 1000, "microseconds"));

            partition.maintenance().retain();
            partition.maintenance().retain();

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("orders-0", "00000000000000000000.log", "future", setting);
        }
    }

    @Test
    void aCompactedTombstoneKeepsItsTimestamp() throws Exception {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = leader(room, Map.of("cleanup.policy", "compact", "internal.segment.bytes", "100"));
            long writtenMs = room.clock.wallMs();
            produce(
                    partition,
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord(writtenMs, Utils.utf8("deleted"), null)));
            produce(partition, Batches.of(writtenMs, "next"));

            partition.cleaning().clean(new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE), CleaningPace.FREE);

            assertThat(partition.reads().timestampAt(0)).isEqualTo(writtenMs);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void eachRecordOfABatchHasItsOwnTimestamp(CompressionType codec) {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = leader(room, Map.of());
            long firstMs = room.clock.wallMs() - 60_000;
            SimpleRecord[] records = new SimpleRecord[10];
            Arrays.setAll(records, at -> new SimpleRecord(firstMs + 5_000L * at, Utils.utf8("value")));
            produce(partition, MemoryRecords.withRecords(Compression.of(codec).build(), records));

            for (int offset = 0; offset < records.length; offset++) {
                assertThat(partition.reads().timestampAt(offset)).isEqualTo(records[offset].timestamp());
            }
        }
    }

    private static Partition leader(PartitionRoom room, Map<String, String> settings) {
        Partition partition = room.partition(0, settings);
        partition.lead(new Leadership(0, 0, List.of(1), List.of(1), List.of(), List.of()));
        return partition;
    }

    private static void produce(Partition partition, MemoryRecords records) {
        AppendOutcome outcome = partition
                .leaderSide()
                .produce(records, VerificationGuards.NONE, (short) 1, 0, ValidationBudget.unbounded())
                .await();
        assertThat(outcome.error()).isEqualTo(Errors.NONE);
    }
}
