package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.InMemory;
import io.highwater.storage.log.BackgroundTasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the log's owner may do between any two reads and writes of a pass. */
class ChangesDuringCompactionTest {
    private static final long PRODUCER = 7;
    private static final int ROUNDS = 3;

    @TempDir(factory = InMemory.class)
    Path directory;

    @ParameterizedTest(name = "log start {0}, segments of {1} bytes")
    @CsvSource({"5,1000000", "9,330"})
    void thePassGoesOnWithWhatRetentionHasLeft(long logStart, String segmentBytes) throws Exception {
        TestLog undisturbed = filled("undisturbed", segmentBytes);
        int steps = clean(undisturbed, -1, () -> {});
        List<String> expected = undisturbed.contents().stream()
                .filter(each -> Long.parseLong(each.substring(0, each.indexOf(' '))) >= logStart)
                .toList();
        undisturbed.close();
        assertThat(steps).isGreaterThan(4 * ROUNDS);

        for (int step = 0; step < steps; step++) {
            TestLog log = filled("step-" + step, segmentBytes);

            clean(log, step, () -> {
                log.log().raiseLogStartOffset(logStart);
                log.log().retain(TestLog.NOW, log.highWatermark());
            });

            assertThat(log.contents()).as("retention before step %d", step).isEqualTo(expected);
            assertThat(log.log().firstDirtyOffset()).isEqualTo(4L * ROUNDS + 1);
            log.close();
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "log start {0}, segments of {1} bytes")
    @CsvSource({"1,1000000", "15,1000000", "1,330", "5,330", "15,330"})
    void theSameWithOtherLogStarts(long logStart, String segmentBytes) throws Exception {
        thePassGoesOnWithWhatRetentionHasLeft(logStart, segmentBytes);
    }

    @Test
    void retentionMayDeleteEverythingWithAnAbortedTransactionInTheActiveSegment() throws Exception {
        TestLog log = filled("purged", "1000000");
        log.set("retention.ms", "1");

        clean(log, 1, () -> log.log().retain(TestLog.NOW + 2, log.highWatermark()));

        assertThat(log.log().sizeBytes()).isZero();
        log.put("a", "new");
        assertThat(log.contents()).containsExactly("15 a=new");
        log.close();
    }

    @Test
    void nothingIsRemovedAfterThePolicyHasBecomeDelete() throws Exception {
        TestLog log = filled("changed", "1000000");
        List<String> before = log.contents();

        assertThatThrownBy(() -> clean(log, 3, () -> log.set("cleanup.policy", "delete")))
                .isInstanceOf(CleaningAbortedException.class)
                .hasMessageContaining("cleanup.policy");

        assertThat(log.contents()).isEqualTo(before);
        log.close();
    }

    /** The last segment has the entry for an aborted record in the one before it. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"00000000000000000009.log,7", "00000000000000000013.txnindex,9"})
    void damageDuringThePassEndsItBeforeItReplacesAnything(String file, int at) throws Exception {
        TestLog undisturbed = filled("undisturbed", "1000000");
        int steps = clean(undisturbed, -1, () -> {});
        undisturbed.close();

        for (int step : List.of(0, steps - 1)) {
            TestLog log = filled("step-" + step, "1000000");
            long sizeBytes = log.log().sizeBytes();
            Path damaged = log.log().directory().resolve(file);
            byte[] bytes = Files.readAllBytes(damaged);
            bytes[at] ^= 2;

            assertThatThrownBy(() -> clean(log, step, () -> Files.write(damaged, bytes, StandardOpenOption.WRITE)))
                    .hasMessageMatching("the log has \\[damaged.*|entry 0 of .*txnindex has changed");

            assertThat(log.log().sizeBytes()).isEqualTo(sizeBytes);
            log.close();
        }
    }

    /** Each segment ends inside a transaction that is aborted in the next one, where the same producer then commits. */
    private TestLog filled(String name, String segmentBytes) throws IOException {
        TestLog log = new TestLog(
                directory.resolve(name),
                "cleanup.policy",
                "compact,delete",
                "file.delete.delay.ms",
                "0",
                "internal.segment.bytes",
                segmentBytes);
        int sequence = 0;
        for (int round = 0; round <= ROUNDS; round++) {
            log.putInTransaction(PRODUCER, sequence++, "key-0", "aborted");
            log.roll();
            log.end(PRODUCER, ControlRecordType.ABORT);
            if (round < ROUNDS) {
                log.putInTransaction(PRODUCER, sequence++, "key-" + round, "committed");
                log.end(PRODUCER, ControlRecordType.COMMIT);
            }
        }
        log.put("last", "1");
        return log;
    }

    /** Returns the number of reads and writes. */
    private static int clean(TestLog log, int step, BackgroundTasks.Task change) throws Exception {
        AtomicInteger steps = new AtomicInteger();
        log.clean(
                TestLog.PLENTY,
                log.range(0, TestLog.NOW),
                bytes -> {
                    if (steps.getAndIncrement() == step) {
                        log.soon("the change", change);
                    }
                },
                TestLog.NOW);
        return steps.get();
    }
}
