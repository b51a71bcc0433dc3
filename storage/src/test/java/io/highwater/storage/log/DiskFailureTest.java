package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.segment.LogSlice;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Single files of a log cannot be written or read. The tests create a directory with the file's name to cause this. */
class DiskFailureTest {
    private static final long NOW = LogFixture.NOW;

    @TempDir
    Path directory;

    private LogFixture fixture = new LogFixture(Path.of("unset"));

    @BeforeEach
    void newFixture() {
        fixture = new LogFixture(directory);
    }

    @Test
    void retentionDeletesFullSegmentsWhenThereIsNoSpaceForANewOne() throws IOException {
        PartitionLog log = fixture.with("retention.ms", 1_000).openClean();
        fixture.append(log, 0, NOW - 50_000, "a");
        Rolls.roll(log, NOW);
        fixture.append(log, 0, NOW - 40_000, "b");
        obstruct("00000000000000000002.log");

        assertThatThrownBy(() -> log.retain(NOW, 2)).isInstanceOf(IOException.class);

        assertThat(log.logStartOffset()).isEqualTo(1);
        assertThat(log.segmentCount()).isEqualTo(1);
        assertThat(LogFixture.readAll(log, 1)).containsExactly("1=b");
        log.abandon();
    }

    @Test
    void aTruncationNeedsNoDiskSpace() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 1, "a");
        fixture.append(log, 2, "b");
        obstruct("leader-epoch-checkpoint.tmp");
        obstruct("00000000000000000001.snapshot");

        log.truncateTo(1, NOW);

        assertThat(fixture.append(log, 3, "c").firstOffset()).isEqualTo(1);
        assertThat(LogFixture.readAll(log, 0)).containsExactly("0=a", "1=c");
        assertThat(log.endOffsetForEpoch(2).endOffset()).isEqualTo(1);
        log.abandon();
    }

    @Test
    void nothingIsAppendedBeforeATruncationIsCheckpointed() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 1, "a");
        fixture.append(log, 1, "b");
        fixture.checkpointFailure = new IOException("No space left on device");
        log.truncateTo(1, NOW);
        AppendResult refused = fixture.append(log, 2, "c");
        fixture.checkpointFailure = null;

        fixture.runTasks();

        assertThat(refused.diskFailure()).hasMessage("No space left on device");
        assertThat(fixture.append(log, 2, "c").firstOffset()).isEqualTo(1);
        log.close();
    }

    @Test
    void anInterruptedTruncationLeavesNoGap() throws IOException {
        PartitionLog log = fixture.openClean();
        for (String value : List.of("a", "b", "c", "d")) {
            fixture.append(log, 0, value);
            Rolls.roll(log, NOW);
        }
        obstruct("00000000000000000002.log.deleted");
        assertThatThrownBy(() -> log.truncateTo(0, NOW)).isInstanceOf(IOException.class);
        log.abandon();
        clear("00000000000000000002.log.deleted");

        PartitionLog recovered = fixture.openAfterCrash(0);

        assertThat(LogFixture.readAll(recovered, 0)).startsWith("0=a", "1=b");
        assertThat(LogFixture.readAll(recovered, 0)).hasSize((int) recovered.logEndOffset());
        recovered.close();
    }

    @Test
    void afterAFailedFlushLaterOnesDoNotMoveTheRecoveryPoint() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "a");
        Path index = directory.resolve("00000000000000000000.index");
        Files.move(index, directory.resolve("elsewhere"));
        obstruct(index.getFileName().toString());
        assertThatThrownBy(log::flush).isInstanceOf(IOException.class);
        clear(index.getFileName().toString());
        Files.move(directory.resolve("elsewhere"), index);

        assertThatThrownBy(log::flush).isInstanceOf(IOException.class).hasMessageContaining("earlier flush");
        assertThat(log.recoveryPoint()).isZero();
        assertThatThrownBy(log::close).as("not closed in order").isInstanceOf(IOException.class);
        PartitionLog recovered = fixture.openAfterCrash(0);
        assertThat(LogFixture.readAll(recovered, 0)).containsExactly("0=a");
        recovered.close();
    }

    @Test
    void aLogThatCannotBeOpenedKeepsNoFileOpen() throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "needs /proc");
        PartitionLog log = fixture.openClean();
        fixture.append(log, 1, "a");
        log.abandon();
        obstruct("leader-epoch-checkpoint.tmp");

        assertThatThrownBy(() -> fixture.openAfterCrash(0)).isInstanceOf(IOException.class);

        assertThat(openFiles()).isEmpty();
    }

    @Test
    void recordsBehindADamagedBatchCanBeRead() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, NOW, "a");
        fixture.append(log, 0, NOW + 1, "b");
        fixture.append(log, 0, NOW + 2, "c");
        log.close();
        damageSecondBatch();
        PartitionLog reopened = fixture.openClean();

        assertThatThrownBy(() -> reopened.read(1, 1_000, 3, true)).isInstanceOf(DamagedReadException.class);
        assertThatThrownBy(() -> LogFixture.offsetForTimestamp(reopened, NOW + 1))
                .isInstanceOf(DamagedReadException.class);
        assertThat(LogFixture.readAll(reopened, 2)).containsExactly("2=c");
        reopened.close();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the mapped copy of the segment stays whole")
    void aTruncationThatFindsDamageMakesTheNextStartRecover() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "a");
        fixture.append(log, 0, "b");
        Rolls.roll(log, NOW);
        fixture.append(log, 0, "c");
        fixture.append(log, 0, "d");
        log.flush();
        damageSecondBatch();
        Files.write(directory.resolve("00000000000000000002.snapshot"), new byte[] {1, 2, 3});

        assertThatThrownBy(() -> log.truncateTo(3, NOW)).isInstanceOf(CorruptRecordException.class);

        assertThat(log.isBroken()).isTrue();
        assertThatThrownBy(log::close).as("not closed in order").isInstanceOf(IOException.class);
        PartitionLog recovered = fixture.openAfterCrash(log.recoveryPoint());
        assertThat(DamagedLog.names(recovered.damage().list())).containsExactly("RECORDS 1-2");
        assertThat(LogFixture.readAll(recovered, 2)).containsExactly("2=c");
        recovered.close();
    }

    private void damageSecondBatch() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(
                directory.resolve("00000000000000000000.log").toFile(), "rw")) {
            file.seek(69 + 8);
            file.writeInt(0); // its length
        }
    }

    private void obstruct(String name) throws IOException {
        Files.createDirectories(directory.resolve(name).resolve("not empty"));
    }

    private void clear(String name) throws IOException {
        Files.delete(directory.resolve(name).resolve("not empty"));
        Files.delete(directory.resolve(name));
    }

    private List<String> openFiles() throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            descriptors.forEach(descriptor -> {
                try {
                    String file = Files.readSymbolicLink(descriptor).toString();
                    if (file.startsWith(directory.toRealPath().toString())) {
                        open.add(file);
                    }
                } catch (NoSuchFileException e) {
                    return; // the one that listed them
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return open;
    }

    @Test
    void aSegmentWithTheZerosOfATruncationIsFlushedToo() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "a");
        fixture.append(log, 0, "b".repeat(1_000));
        LogSlice reader = Objects.requireNonNull(log.read(1, 2_000, 2, true));
        log.truncateTo(1, LogFixture.NOW);
        fixture.append(log, 1, "c");
        reader.channel().close(); // so that an fsync shows

        assertThatThrownBy(log::flush).isInstanceOf(ClosedChannelException.class);

        reader.release();
        log.abandon();
    }

    @Test
    void aSegmentThatCouldNotBeDeletedIsDeletedByTheNextRetention() throws IOException {
        LogFixture fixture = new LogFixture(directory).with("internal.segment.bytes", 100);
        try (PartitionLog log = fixture.openClean()) {
            List.of("a", "b", "c").forEach(value -> fixture.append(log, 0, value));
            fixture.runSoonTasks();
            Path inTheWay = Files.createDirectory(directory.resolve("00000000000000000000.index.deleted"));
            log.raiseLogStartOffset(2);
            log.retain(LogFixture.NOW, 3);
            assertThatThrownBy(fixture::runSoonTasks).isInstanceOf(IOException.class);
            fixture.soon.clear();
            Files.delete(inTheWay);

            log.retain(LogFixture.NOW, 3);
            fixture.runSoonTasks();

            assertThat(directory).isDirectoryNotContaining("glob:**[01].log");
        }
    }
}
