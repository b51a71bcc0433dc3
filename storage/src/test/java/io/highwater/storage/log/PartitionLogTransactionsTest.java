package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.validation.BatchValidator;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionLogTransactionsTest {
    private static final long NOW = LogFixture.NOW;

    @TempDir
    Path directory;

    private LogFixture fixture = new LogFixture(Path.of("unset"));

    @BeforeEach
    void newFixture() {
        fixture = new LogFixture(directory);
    }

    @Test
    void theLastStableOffsetWaitsUntilTheMarkerOfATransactionIsCommitted() throws IOException {
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "before");
        transactional(log, 7, 0, "a", "b");
        assertThat(log.lastStableOffset(log.logEndOffset())).isEqualTo(1);

        end(log, 7, ControlRecordType.COMMIT);
        assertThat(log.lastStableOffset(log.logEndOffset())).isEqualTo(1);
        log.onHighWatermark(4);

        assertThat(log.lastStableOffset(4)).isEqualTo(4);
        log.close();
    }

    @Test
    void theLastStableOffsetIsNeverBelowTheLogStart() throws IOException {
        PartitionLog log = fixture.openClean();
        transactional(log, 7, 0, "a", "b", "c");

        log.raiseLogStartOffset(2);

        assertThat(log.lastStableOffset(log.logEndOffset())).isEqualTo(2);
        log.close();
    }

    @Test
    void aRecoveryKeepsATransactionWithRemoteBatchesInALogThatWasOnceCompacted() throws IOException {
        fixture.with("remote.storage.enable", true).with("local.retention.bytes", 1);
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "compacted");
        transactional(log, 7, 0, "a");
        Rolls.roll(log, NOW);
        end(log, 7, ControlRecordType.ABORT);
        log.onCopied(2, log.epochs());
        log.retain(NOW, 3);
        fixture.runTasks();
        log.close();
        fixture.firstDirtyOffset = 1;

        PartitionLog recovered = fixture.openAfterCrash(0);

        assertThat(recovered.localStartOffset()).isEqualTo(2);
        assertThat(LogFixture.abortedTransactions(recovered, 0, 2))
                .extracting(AbortedTxn::firstOffset)
                .containsExactly(1L);
        recovered.close();
    }

    @Test
    void aSegmentWithAbortedTransactionsTakesTheRoomOfTwo() throws IOException {
        PartitionLog log = fixture.openClean();
        transactional(log, 7, 0, "a");
        end(log, 7, ControlRecordType.ABORT);
        Rolls.roll(log, NOW);
        fixture.append(log, 0, "b");
        fixture.runTasks();
        fixture.openSegments.closeUnused();

        assertThat(aborted(log)).hasSize(1);
        assertThat(LogFixture.readAll(log, 2)).hasSize(1);

        assertThat(fixture.openSegments.count()).as("with room for two").isOne();
        log.close();
    }

    @Test
    void abortedTransactionsAreListedForTheSlicesWithTheirRecords() throws IOException {
        PartitionLog log = fixture.openClean();
        transactional(log, 7, 0, "a");
        transactional(log, 8, 0, "b");
        end(log, 7, ControlRecordType.ABORT);
        end(log, 8, ControlRecordType.COMMIT);

        assertThat(aborted(log)).containsExactly(new AbortedTxn(7, 0, 2, 1));
        log.close();
        PartitionLog reopened = fixture.openClean();
        assertThat(aborted(reopened)).containsExactly(new AbortedTxn(7, 0, 2, 1));
        reopened.close();
    }

    @Test
    void recoveryFindsAbortedAndOpenTransactionsAgain() throws IOException {
        PartitionLog log = fixture.openClean();
        transactional(log, 7, 0, "a");
        end(log, 7, ControlRecordType.ABORT);
        transactional(log, 8, 0, "b");
        log.abandon();

        PartitionLog recovered = fixture.openAfterCrash(0);

        assertThat(aborted(recovered)).containsExactly(new AbortedTxn(7, 0, 1, 2));
        recovered.onHighWatermark(3);
        assertThat(recovered.lastStableOffset(3)).isEqualTo(2);
        assertThat(recovered.producers().oldestTransaction(NOW)).isEqualTo(new OpenTransaction(8, 0, 2, 0));
        recovered.close();
    }

    @Test
    void truncationRemovesTheProducerStateBehindIt() throws IOException {
        PartitionLog log = fixture.openClean();
        idempotent(log, 7, 0, "a");
        idempotent(log, 7, 1, "b");

        log.truncateTo(1, NOW);
        AppendResult again = idempotent(log, 7, 1, "b");

        assertThat(again.duplicate()).isFalse();
        assertThat(again.firstOffset()).isEqualTo(1);
        log.close();
    }

    @Test
    void aDuplicateGetsTheFirstOffsetsAndIsNotWritten() throws IOException {
        PartitionLog log = fixture.openClean();
        idempotent(log, 7, 0, "a", "b");
        fixture.append(log, 0, "other");

        AppendResult again = idempotent(log, 7, 0, "a", "b");

        assertThat(again.duplicate()).isTrue();
        assertThat(again.firstOffset()).isZero();
        assertThat(again.lastOffset()).isEqualTo(1);
        assertThat(log.logEndOffset()).isEqualTo(3);
        assertThat(idempotent(log, 7, 5, "c").error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        log.close();
    }

    private List<AbortedTxn> aborted(PartitionLog log) throws IOException {
        LogSlice slice = Objects.requireNonNull(log.read(0, 10_000, log.logEndOffset(), true));
        List<AbortedTxn> found = log.inOneState(view -> view.abortedTransactions(slice));
        slice.release();
        return found;
    }

    private AppendResult idempotent(PartitionLog log, long producerId, int sequence, String... values) {
        return fixture.append(
                log,
                0,
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) 0, sequence, LogFixture.simple(NOW, values)));
    }

    private void transactional(PartitionLog log, long producerId, int sequence, String... values) {
        AppendResult result = fixture.append(
                log,
                0,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, (short) 0, sequence, LogFixture.simple(NOW, values)));
        assertThat(result.error()).isEqualTo(Errors.NONE);
    }

    private void end(PartitionLog log, long producerId, ControlRecordType how) {
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                0, NOW, 0, producerId, (short) 0, new EndTransactionMarker(how, 0));
        ValidatedRecords validated = new BatchValidator()
                .validate(marker, log.settings(), AppendOrigin.COORDINATOR, NOW, ValidationBudget.unbounded());
        assertThat(log.append(validated, AppendOrigin.COORDINATOR, 0, NOW).error())
                .isEqualTo(Errors.NONE);
    }
}
