package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment began inside a transaction, so its snapshot says "open"; since then the marker was compacted away. */
class OldSnapshotTest {
    private static final long PRODUCER = 7;
    private static final long SECOND_SEGMENT = 2;
    private static final String LARGE = "x".repeat(600_000);

    @TempDir(factory = InMemory.class)
    Path directory;

    private TestLog log;

    @BeforeEach
    void compactATransactionAway() throws Exception {
        log = new TestLog(directory, "delete.retention.ms", "1");
        log.put("a", LARGE);
        log.putInTransaction(PRODUCER, 0, "k", "old");
        log.put("b", LARGE);
        log.end(PRODUCER, ControlRecordType.COMMIT);
        log.put("k", "new");
        log.log().producers().removeExpired(TestLog.NOW);
        log.log().producers().removeExpired(2 * TestLog.NOW);
        log.roll();
        log.put("c", LARGE);
        for (int pass = 0; pass < 3; pass++) {
            log.clean(0, TestLog.NOW + 10L * pass);
        }
        assertThat(log.contents()).doesNotContain("3 COMMIT");
        log.recoveryPoint = SECOND_SEGMENT;
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"compact", "delete"})
    void aRecoveryDoesNotOpenItAgain(String policyNow) throws IOException {
        log.set("cleanup.policy", policyNow);

        log.reopenAfterCrash();

        assertThat(log.lastStableOffset()).isEqualTo(6);
    }

    @Test
    void norAfterItsFirstSegmentWasDeleted() throws IOException {
        log.log().raiseLogStartOffset(SECOND_SEGMENT);
        log.log().retain(TestLog.NOW, log.highWatermark());

        log.reopenAfterCrash();

        assertThat(log.lastStableOffset()).isEqualTo(6);
    }

    @Test
    void aRecoveryBeginsBehindWhatIsKnownToBeCompacted() throws IOException {
        log.firstDirtyOffset = log.log().firstDirtyOffset();

        log.reopenAfterCrash();

        assertThat(log.log().producers().active()).isEmpty();
    }

    @Test
    void aTruncationDoesNotOpenItAgain() throws IOException {
        log.log().truncateTo(4, TestLog.NOW);

        assertThat(log.lastStableOffset()).isEqualTo(4);
    }

    @Test
    void aLaterTransactionOfTheProducerIsOpenFromItsOwnStart() throws IOException {
        log.putInTransaction(PRODUCER, 0, "k", "open");
        log.roll();

        log.reopenAfterCrash();

        assertThat(log.lastStableOffset()).isEqualTo(6);
        assertThat(log.highWatermark()).isEqualTo(7);
    }

    @Test
    void anOldIndexIsRebuiltWithoutGivingUpNewerSnapshots() throws IOException {
        log.close();
        Files.delete(SegmentFiles.file(directory, SECOND_SEGMENT, SegmentFiles.OFFSET_INDEX));

        log.reopen();

        assertThat(log.lastStableOffset()).isEqualTo(6);
        assertThat(log.log().producers().active()).isEmpty();
    }
}
