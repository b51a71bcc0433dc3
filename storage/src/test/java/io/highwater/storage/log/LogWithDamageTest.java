package io.highwater.storage.log;

import static io.highwater.storage.log.DamagedLog.BATCH_BYTES;
import static io.highwater.storage.log.DamagedLog.END;
import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A damaged log keeps its bounds, refuses what is damaged, and serves the rest. */
class LogWithDamageTest {
    private static final String ALL_FILES = ".log .index .timeindex .snapshot";

    private DamagedLog damaged;

    @BeforeEach
    void fill(@TempDir(factory = InMemory.class) Path directory) throws IOException {
        damaged = new DamagedLog(directory);
    }

    @AfterEach
    void close() {
        damaged.close();
    }

    @ParameterizedTest(name = "byte {1} of the batch at {0}")
    @CsvSource({
        "24,7", "24,3", "26,7", "24,8", "24,11", "24,13", "24,70", "20,8", "38,7", "64,8", "76,8", "78,7", "78,8",
        "78,70"
    })
    void readsStopBeforeDamageAndWorkBehindIt(int offset, int at) throws IOException {
        damaged.flip(offset, at, 0x04);

        damaged.scrub();

        damaged.assertRefusesOnly(offset, offset + 2);
        damaged.restart(() -> {});
        damaged.assertRefusesOnly(offset, offset + 2);
        assertThat(damaged.log.logEndOffset()).isEqualTo(END);
    }

    @ParameterizedTest(name = "{1} of segment {0}")
    @CsvSource({"0,.log", "20,.log", "60,.log", "0," + ALL_FILES, "60," + ALL_FILES})
    void aSegmentThatIsMissingAtTheStartIsKnownDamage(int base, String kinds) throws IOException {
        damaged.restart(() -> damaged.delete(base, kinds));

        assertThat(damaged.known()).containsExactly("RECORDS " + base + "-" + (base + 20));
        damaged.assertRefusesOnly(base, base + 20);
        damaged.crash(0, () -> {});
        damaged.assertRefusesOnly(base, base + 20);
        assertThat(damaged.fixture.append(damaged.log, 5, "next").firstOffset()).isEqualTo(END);
    }

    /** A compaction or repair leaves the old files for a minute. */
    @ParameterizedTest(name = "{1} of segment {0}, after segment {2} was replaced")
    @CsvSource({"0,.log,0", "20,.log,20", "0," + ALL_FILES + ",40"})
    void theFilesOfAReplacedSegmentHideNoMissingOne(int base, String kinds, int replaced) throws IOException {
        damaged.crash(END, () -> {
            for (String kind : List.of(".log", ".index", ".timeindex")) {
                Files.copy(damaged.file(replaced, kind), damaged.file(replaced, kind + ".deleted"));
            }
            damaged.delete(base, kinds);
        });

        assertThat(damaged.known()).containsExactly("RECORDS " + base + "-" + (base + 20));
    }

    @Test
    void aSwapHidesNoMissingSegmentBeforeIt() throws IOException {
        damaged.crash(END, () -> {
            Files.move(damaged.file(40, ".log"), damaged.file(40, ".log.swap"));
            damaged.delete(0, ".log");
        });

        damaged.assertRefusesOnly(0, 20);
    }

    @Test
    void aMissingFirstSegmentIsKnownDamageAlsoIfItWasNotFlushed() throws IOException {
        damaged.crash(0, () -> damaged.delete(0, ".log"));

        damaged.assertRefusesOnly(0, 20);
    }

    @Test
    void aDeletionThatWasInterruptedIsNoDamage() throws IOException {
        damaged.crash(END, () -> Files.move(damaged.file(0, ".log"), damaged.file(0, ".log.deleted")));

        assertThat(damaged.scrub()).isEmpty();
        assertThat(damaged.log.logStartOffset()).isEqualTo(20);
    }

    @Test
    void anIndexThatACompactionLeftBehindIsNoMissingSegment() throws IOException {
        damaged.restart(() -> Files.createFile(damaged.file(30, ".index")));

        damaged.assertRefusesOnly(0, 0);
        assertThat(damaged.scrub()).isEmpty();
    }

    @Test
    void aReadDoesNotSkipASegmentThatLeftNoTrace() throws IOException {
        damaged.restart(() -> damaged.delete(20, ALL_FILES));

        damaged.assertRefusesOnly(20, 40);
        assertThat(damaged.failedReads).contains(20L);
        assertThat(damaged.scrub()).containsExactly("RECORDS 20-40");
    }

    @ParameterizedTest(name = "segment {0}, {1} bytes into a batch, running: {2}")
    @CsvSource({"20,0,false", "20,30,false", "60,0,false", "60,30,false", "20,0,true", "20,30,true", "60,30,true"})
    void aCutFileLosesOnlyWhatWasCut(int base, int rest, boolean running) throws IOException {
        if (running) {
            damaged.cut(base, 3 * BATCH_BYTES + rest);
        } else {
            damaged.restart(() -> damaged.cut(base, 3 * BATCH_BYTES + rest));
        }

        assertThat(damaged.scrub()).containsExactly("RECORDS " + (base + 6) + "-" + (base + 20));
        damaged.assertRefusesOnly(base + 6, base + 20);
    }

    @ParameterizedTest(name = "{0}, {1} batches")
    @CsvSource({"delete,0", "compact,0", "compact,3"})
    void aCutBetweenBatchesIsFoundAlsoAfterTheSegmentWasUsed(String policy, int batches) throws IOException {
        damaged.fixture.with("cleanup.policy", policy);
        damaged.restart(() -> damaged.cut(20, batches * BATCH_BYTES));

        LogFixture.offsetForTimestamp(damaged.log, Long.MAX_VALUE);

        assertThat(damaged.scrub()).containsExactly("RECORDS " + (20 + 2 * batches) + "-40");
    }

    @Test
    void aFileThatIsRemovedWhileItIsClosedFailsOnlyItsReads() throws IOException {
        damaged.delete(20, ".log");

        damaged.assertRefusesOnly(20, 40);
        assertThat(damaged.scrub()).containsExactly("RECORDS 20-40");
    }

    @ParameterizedTest(name = "byte {0}")
    @ValueSource(ints = {2, 8, 70})
    void aRecoveryKeepsWhatFollowsFlushedDamage(int at) throws IOException {
        damaged.crash(70, () -> damaged.flip(64, at, 1));

        damaged.assertRefusesOnly(64, 66);
    }

    @Test
    void aRebuildOfIndexesOrProducersCutsNothing() throws IOException {
        damaged.crash(END, () -> {
            damaged.flip(4, 8, 0x80);
            damaged.flip(24, 70, 1);
            damaged.delete(20, ".index");
            for (int offset = 20; offset <= END; offset += 20) {
                damaged.delete(offset, ".snapshot");
            }
        });

        assertThat(damaged.known()).containsExactly("RECORDS 4-6", "RECORDS 24-26");
        assertThat(damaged.read(26)).hasSize(14);
    }

    @Test
    void aRestoredFileIsServedAgain() throws IOException {
        damaged.flip(24, 70, 1);
        damaged.scrub();

        damaged.restart(() -> damaged.flip(24, 70, 1));

        damaged.assertRefusesOnly(0, 0);
        assertThat(damaged.fixture.directory.resolve(KnownDamage.FILE_NAME)).doesNotExist();
    }

    @Test
    void damageGoesWithItsRecords() throws IOException {
        damaged.cut(0, 0);
        damaged.flip(64, 70, 1);
        damaged.scrub();

        damaged.log.raiseLogStartOffset(10);
        damaged.log.truncateTo(50, NOW);

        assertThat(damaged.known()).containsExactly("RECORDS 10-20");
        damaged.log.truncateFullyAndStartAt(15, NOW);
        assertThat(damaged.fixture.directory.resolve(KnownDamage.FILE_NAME)).doesNotExist();
    }

    @ParameterizedTest(name = "to offset {0}")
    @CsvSource({"65,64", "66,66", "69,68"})
    void aDamagedSegmentCanBeTruncated(int wanted, int end) throws IOException {
        damaged.flip(64, 8, 1);
        damaged.scrub();

        damaged.log.truncateTo(wanted, NOW);

        assertThat(damaged.fixture.append(damaged.log, 5, "next").firstOffset()).isEqualTo(end);
        assertThat(damaged.read(end)).containsExactly((long) end);
        assertThat(damaged.scrub()).isEqualTo(end > 64 ? List.of("RECORDS 64-66") : List.of());
    }

    @Test
    void aSearchByTimeIsRefusedOnlyIfItsAnswerMayBeDamaged() throws IOException {
        damaged.flip(24, 8, 1);
        damaged.scrub();

        assertThat(LogFixture.offsetForTimestamp(damaged.log, NOW + 11))
                .isEqualTo(new TimestampedOffset(NOW + 11, 22, 2));
        assertThatThrownBy(() -> LogFixture.offsetForTimestamp(damaged.log, NOW + 12))
                .isInstanceOf(DamagedReadException.class);
        assertThat(LogFixture.offsetForTimestamp(damaged.log, NOW + 14))
                .isEqualTo(new TimestampedOffset(NOW + 14, 28, 2));
    }
}
