package io.highwater.storage.compaction;

import static io.highwater.storage.compaction.TestLog.CLIENT;
import static io.highwater.storage.compaction.TestLog.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.LogTail;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.log.WritePreparation;
import java.io.IOException;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A compaction replaces segments while a worker walks through them without the partition's lock. */
class ReplacedDuringWalkTest {
    private static final int IN_FLIGHT = 5;

    /** Each bit says whether a segment begins with that batch. */
    static IntStream rolls() {
        return IntStream.range(1, 1 << IN_FLIGHT);
    }

    @ParameterizedTest
    @MethodSource("rolls")
    void theFirstWriteAfterAStartKnowsAllBatchesInFlight(int rolls, @TempDir Path directory) throws Exception {
        TestLog test = restartedLog(directory, rolls);
        WritePreparation preparation = test.log().preparation();
        ValidatedRecords first = test.validated(batch(0), CLIENT, NOW);

        boolean isReady = compactDuring(test, () -> preparation.attempt(() -> preparation.isReadyFor(first, NOW)));

        assertThat(isReady).isTrue();
        for (int sequence = 0; sequence < IN_FLIGHT; sequence++) {
            AppendResult again = test.log().append(test.validated(batch(sequence), CLIENT, NOW), CLIENT, 0, NOW);
            assertThat(again.error()).as("sequence %d", sequence).isEqualTo(Errors.NONE);
            assertThat(again.duplicate()).as("sequence %d", sequence).isTrue();
        }
        test.close();
    }

    @ParameterizedTest
    @MethodSource("rolls")
    void aTailThatIsKeptAsideHasAllItsBatches(int rolls, @TempDir Path directory, @TempDir Path aside)
            throws Exception {
        TestLog test = restartedLog(directory, rolls);

        boolean isWhole = compactDuring(test, () -> new LogTail(test.log(), 1).writeTo(aside, Long.MAX_VALUE));

        List<Long> kept = new ArrayList<>();
        for (Path file : AsideFiles.list(aside)) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(file)))
                    .batches()
                    .forEach(batch -> kept.add(batch.lastOffset()));
        }
        assertThat(isWhole).isTrue();
        assertThat(kept).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
        test.close();
    }

    /** Only the active segment is open, so the walk waits for the lock of the open segments at the oldest one. */
    private static boolean compactDuring(TestLog test, Callable<Boolean> walk) throws Exception {
        FutureTask<Boolean> result = new FutureTask<>(walk);
        Thread worker = new Thread(result);
        synchronized (test.openSegments) {
            worker.start();
            while (!waitsFor(worker, test.openSegments)) {
                assertThat(result).isNotDone();
                worker.join(1);
            }
            test.clean(0, NOW);
        }
        return result.get();
    }

    private static boolean waitsFor(Thread thread, Object monitor) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        LockInfo lock = info == null ? null : info.getLockInfo();
        return lock != null && lock.getIdentityHashCode() == System.identityHashCode(monitor);
    }

    private static TestLog restartedLog(Path directory, int rolls) throws IOException {
        TestLog test = new TestLog(directory, "file.delete.delay.ms", "0");
        test.put("price", "old", "price", "new");
        for (int sequence = 0; sequence < IN_FLIGHT; sequence++) {
            if ((rolls & (1 << sequence)) != 0) {
                test.roll();
            }
            test.append(batch(sequence), CLIENT, NOW);
        }
        test.close();
        test.reopen();
        assertThat(test.contents()).hasSize(2 + IN_FLIGHT); // and leaves the active segment open
        return test;
    }

    private static MemoryRecords batch(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, TestLog.records(NOW, "key " + sequence, "value"));
    }
}
