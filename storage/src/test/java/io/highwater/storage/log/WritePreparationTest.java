package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.OwnThread;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritePreparationTest {
    @TempDir
    Path directory;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void halfASegment() throws IOException {
        fixture = new LogFixture(directory).with("internal.segment.bytes", 200).with("retention.ms", 1);
        log = fixture.openClean();
        log.preparation().run(() -> tryToAppend("a"));
    }

    @AfterEach
    void close() {
        log.abandon();
    }

    @Test
    void filesAreCreatedBetweenTwoAttempts() throws IOException {
        String large = "x".repeat(100);
        assertThat(tryToAppend(large)).isFalse();

        log.preparation().run(() -> createsNoFile(() -> tryToAppend(large)));

        assertThat(log.segmentCount()).isEqualTo(2);
        assertThat(LogFixture.readAll(log, 0)).containsExactly("0=a", "1=" + large);
    }

    @Test
    void theOldSegmentDoesNotGrowWhileTheNextIsPrepared() throws IOException {
        List<Boolean> others = new ArrayList<>();

        log.preparation().run(() -> {
            log.preparation().isReadyFor(batch("x".repeat(100)), NOW); // and gives up, as a former leader does
            others.add(OwnThread.supply(() -> tryToAppend("small")).join());
        });

        assertThat(others).containsExactly(false, false);
        assertThat(tryToAppend("b")).isTrue();
        log.abandon();
        log = fixture.openAfterCrash(0);
        assertThat(LogFixture.readAll(log, 0)).containsExactly("0=a", "1=b");
    }

    @Test
    void aRollThatHasBegunIsCompletedUnderNewSettings() throws IOException {
        log.preparation().run(() -> {
            if (Files.exists(directory.resolve("00000000000000000001.log"))) {
                log.updateSettings(TestLogSettings.of(Map.of()));
            }
            tryToAppend("x".repeat(100));
        });

        assertThat(log.segmentBaseOffset(1)).isOne();
        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aFileThatCannotBeCreatedLeavesTheLogUsable() throws IOException {
        Files.createDirectory(directory.resolve("00000000000000000001.log"));

        assertThatThrownBy(() -> log.preparation().run(() -> tryToAppend("x".repeat(100))))
                .isInstanceOf(IOException.class);

        assertThat(tryToAppend("b")).isTrue();
        assertThat(LogFixture.readAll(log, 0)).containsExactly("0=a", "1=b");
    }

    @Test
    void retentionOfTheLastSegmentHasTheNextPrepared() throws IOException {
        log.preparation().run(() -> createsNoFile(() -> log.retain(NOW + 2, 1)));

        assertThat(log.logStartOffset()).isOne();
    }

    @Test
    void theFirstAbortHasItsIndexPrepared() throws IOException {
        FetchedRecords abort = FetchedRecords.of(
                MemoryRecords.withEndTransactionMarker(
                        1, NOW, 0, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0)),
                0);
        assertThat(log.preparation().isReadyFor(abort, NOW)).isFalse();

        log.preparation().run(() -> createsNoFile(() -> log.preparation().isReadyFor(abort, NOW)));

        assertThat(directory.resolve("00000000000000000000.txnindex")).exists();
        assertThat(log.preparation().isReadyFor(abort, NOW)).isTrue();
    }

    @Test
    void aBusyLogRarelyNeedsAWorker() throws IOException {
        log.updateSettings(TestLogSettings.of(Map.of()));
        Rolls.roll(log, NOW);
        String value = "x".repeat(8_000);
        log.preparation().run(() -> tryToAppend(value));

        for (int i = 0; i < 1_000; i++) {
            assertThat(tryToAppend(value)).as("append %d", i).isTrue();
        }
    }

    private void createsNoFile(BackgroundTasks.Task underTheLock) {
        String[] before = directory.toFile().list();
        assertThatCode(underTheLock::run).doesNotThrowAnyException();
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder(before);
    }

    private boolean tryToAppend(String value) {
        ValidatedRecords batch = batch(value);
        return log.preparation().isReadyFor(batch, NOW)
                && !log.append(batch, AppendOrigin.CLIENT, 0, NOW).isRefused();
    }

    private ValidatedRecords batch(String value) {
        return new BatchValidator()
                .validate(
                        LogFixture.records(NOW, value),
                        log.settings(),
                        AppendOrigin.CLIENT,
                        NOW,
                        ValidationBudget.unbounded());
    }
}
