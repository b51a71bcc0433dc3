package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a sync that has failed, or may have, the page cache proves nothing. */
class FailedSyncTest {
    @TempDir
    Path directory;

    /** Linux fails each sync of {@code /dev/null}. */
    @ParameterizedTest
    @ValueSource(strings = {"index", "timeindex"})
    @EnabledOnOs(OS.LINUX)
    void nothingIsAcknowledgedAfterAFailedSync(String suffix) throws IOException {
        LogFixture fixture = new LogFixture(directory);
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, idempotent());
        Path file = directory.resolve("00000000000000000000." + suffix);
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("/dev/null"));

        assertThatThrownBy(log::flush).isInstanceOf(IOException.class);
        Files.delete(file);

        assertThat(fixture.append(log, 0, idempotent()).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(fixture.append(log, 0, "new").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThatThrownBy(log::close).isInstanceOf(IOException.class);
        assertThatThrownBy(log::flush).as("of a write that still waits").isInstanceOf(IOException.class);
        assertThat(log.recoveryPoint()).isZero();

        Path mark = directory.resolve(".highwater-failed-sync");
        assertThat(mark).as("for the next process").exists();
        try (PartitionLog recovered = fixture.openAfterCrash(0)) {
            assertThat(recovered.logEndOffset()).isOne();
            assertThat(mark).doesNotExist();
        }
    }

    @Test
    void aFlushOfALogThatHasFailedAndIsClosedDoesNotSucceed() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "a");
        log.fail(new IllegalStateException("a bug"));
        log.abandon();

        assertThatThrownBy(log::flush).hasMessageContaining("before it was flushed");
    }

    @Test
    void aDuplicateOfARecoveredBatchWaitsForAFlush() throws IOException {
        LogFixture fixture = new LogFixture(directory).with("flush.messages", 1);
        PartitionLog killed = fixture.openClean();
        fixture.append(killed, 0, idempotent());
        killed.abandon();

        try (PartitionLog log = fixture.openAfterCrash(0)) {
            AppendResult before = fixture.append(log, 0, idempotent());
            log.flush();
            AppendResult after = fixture.append(log, 0, idempotent());

            assertThat(before).matches(result -> result.duplicate() && result.mustFlush());
            assertThat(after).matches(result -> result.duplicate() && !result.mustFlush());
        }
    }

    @Test
    void aWriteBackCannotHideAnErrorFromAFlushBesideIt() {
        LogSyncs syncs = new LogSyncs(LogFixture.PARTITION, cause -> {});
        FutureTask<Boolean> flush = new FutureTask<>(() -> {
            syncs.run(() -> {});
            return true;
        });
        Thread flusher = new Thread(flush);
        SyncFailedException lost = new SyncFailedException("No space left on device");

        assertThatThrownBy(() -> syncs.run(() -> {
                    flusher.start();
                    while (flusher.isAlive() && flusher.getState() != Thread.State.BLOCKED) {
                        Thread.onSpinWait();
                    }
                    throw lost;
                }))
                .isSameAs(lost);

        assertThatThrownBy(flush::get).rootCause().isSameAs(lost);
    }

    private static MemoryRecords idempotent() {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 0, 0, LogFixture.simple(NOW, "a"));
    }
}
