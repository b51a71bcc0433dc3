package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PlacedBatchesTest {
    private static final long COPY = BatchValidator.FIRST_PLACING_PRODUCER_ID;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void theyKeepTheirOffsetsTimesAndCodecAndGetTheLeadersEpoch(CompressionType codec) throws IOException {
        LogFixture fixture = new LogFixture(directory)
                .with("message.timestamp.type", "LogAppendTime")
                .with("compression.type", "gzip");
        try (PartitionLog log = fixture.openClean()) {
            AppendResult result = place(
                    log,
                    MoveState.NONE,
                    batch(codec, COPY, 0, 9, 2, 5),
                    batch(codec, COPY, 10, 19),
                    batch(codec, COPY, 20, 29, 20));

            assertThat(result.error()).isEqualTo(Errors.NONE);
            assertThat(fixture.append(log, 3, "next").firstOffset()).isEqualTo(30);
        }
        try (PartitionLog log = fixture.openAfterCrash(0)) {
            assertThat(log.logEndOffset()).isEqualTo(31);
            assertThat(log.damage().list()).isEmpty();
        }
        try (FileRecords stored =
                FileRecords.open(directory.resolve("00000000000000000000.log").toFile(), false)) {
            assertThat(stored.batches()).allMatch(batch -> batch.partitionLeaderEpoch() == 3);
            assertThat(stored.records())
                    .extracting(each -> each.offset() + " at " + each.timestamp())
                    .startsWith("2 at 2", "5 at 5", "20 at 20");
            assertThat(stored.firstBatch().compressionType()).isEqualTo(codec);
        }
    }

    @Test
    void whatWouldLeaveAHoleOrDisturbAProducerIsRefusedAsAWhole() throws IOException {
        CompressionType none = CompressionType.NONE;
        ByteBuffer good = batch(none, COPY, 5, 5, 5);
        SimpleRecord record = new SimpleRecord(new byte[1]);
        Map<String, List<ByteBuffer>> invalid = Map.of(
                "a hole", List.of(good, batch(none, COPY, 7, 7, 7)),
                "an overlap", List.of(good, good),
                "a record outside", List.of(batch(none, COPY, 5, 6, 5, 7)),
                "a real producer", List.of(good, batch(none, 12, 6, 6, 6)),
                "too many offsets", List.of(good, batch(none, COPY, 6, 5L + Integer.MAX_VALUE)),
                "a transaction",
                        List.of(
                                good,
                                MemoryRecords.withTransactionalRecords(
                                                6, Compression.NONE, COPY, (short) 0, 6, 0, record)
                                        .buffer()),
                "a marker",
                        List.of(
                                good,
                                MemoryRecords.withEndTransactionMarker(
                                                6,
                                                0,
                                                0,
                                                COPY,
                                                (short) 0,
                                                new EndTransactionMarker(ControlRecordType.ABORT, 0))
                                        .buffer()));
        try (PartitionLog log = new LogFixture(directory).openClean()) {
            place(log, MoveState.NONE, batch(none, COPY, 0, 4));

            invalid.forEach((what, batches) -> assertThat(place(log, MoveState.NONE, batches.toArray(ByteBuffer[]::new))
                            .error())
                    .as(what)
                    .isEqualTo(Errors.INVALID_RECORD));
            for (long first : List.of(4L, 6L)) {
                assertThat(place(log, MoveState.NONE, batch(none, COPY, first, 9))
                                .error())
                        .isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
            }
            assertThat(log.logEndOffset()).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTopicTakesOnlyTheWritesThatExpectItsStateAndNoMarkerDuringAMove(MoveState state) throws IOException {
        LogFixture fixture = new LogFixture(directory).with(MoveState.SETTING, state.text());
        try (PartitionLog log = fixture.openClean()) {
            for (MoveState expected : MoveState.values()) {
                long end = log.logEndOffset();
                assertThat(place(log, expected, batch(CompressionType.NONE, COPY, end, end))
                                .error())
                        .isEqualTo(expected == state ? Errors.NONE : Errors.POLICY_VIOLATION);
            }
            assertThat(fixture.append(log, 3, "ordinary").error())
                    .isEqualTo(state == MoveState.NONE ? Errors.NONE : Errors.POLICY_VIOLATION);
            MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                    12, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0));

            assertThat(append(log, AppendOrigin.marker((short) 1), marker).error())
                    .isEqualTo(Errors.NONE);

            assertThat(log.logEndOffset()).isEqualTo(state == MoveState.NONE ? 3 : 1);
        }
    }

    private static AppendResult place(PartitionLog log, MoveState expected, ByteBuffer... batches) {
        ByteBuffer all = ByteBuffer.allocate(10_000);
        Stream.of(batches).forEach(batch -> all.put(batch.duplicate()));
        return append(log, AppendOrigin.placing(expected), MemoryRecords.readableRecords(all.flip()));
    }

    private static AppendResult append(PartitionLog log, AppendOrigin origin, MemoryRecords records) {
        return log.append(
                new BatchValidator()
                        .validate(records, log.settings(), origin, LogFixture.NOW, ValidationBudget.unbounded()),
                origin,
                3,
                LogFixture.NOW);
    }

    /** Each record has its offset as its timestamp. */
    private static ByteBuffer batch(CompressionType codec, long producerId, long first, long last, long... offsets) {
        ByteBuffer bytes = ByteBuffer.allocate(1_000);
        if (offsets.length == 0) {
            DefaultRecordBatch.writeEmptyHeader(
                    bytes,
                    RecordBatch.MAGIC_VALUE_V2,
                    producerId,
                    (short) 0,
                    (int) first,
                    first,
                    last,
                    -1,
                    TimestampType.CREATE_TIME,
                    -1,
                    false,
                    false);
            return bytes.flip();
        }
        var builder = MemoryRecords.builder(
                bytes, Compression.of(codec).build(), first, producerId, (short) 0, (int) first, false);
        LongStream.of(offsets)
                .forEach(offset -> builder.appendWithOffset(offset, new SimpleRecord(offset, new byte[] {'v'})));
        builder.overrideLastOffset(last);
        return builder.build().buffer();
    }
}
