package io.highwater.storage.compaction;

import static io.highwater.storage.compaction.TestLog.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The log changes while a reader without the partition's lock uses it. */
class ChangedDuringReadTest {
    private static final int RECORDS = 8;

    @TempDir
    Path directory;

    enum Change {
        APPEND,
        ROLL,
        COMPACTION,
        DELETION,
        RETENTION,
        TRUNCATION,
        RESTART,
        CLOSE;

        void make(TestLog test) throws Exception {
            switch (this) {
                case APPEND -> test.put("k", "new");
                case ROLL -> test.roll();
                case COMPACTION -> test.clean(0, NOW);
                case DELETION -> test.log().raiseLogStartOffset(1);
                case RETENTION -> {
                    test.log().raiseLogStartOffset(RECORDS / 2);
                    test.log().retain(NOW, RECORDS);
                }
                case TRUNCATION -> test.log().truncateTo(1, NOW);
                case RESTART -> test.log().truncateFullyAndStartAt(100, NOW);
                case CLOSE -> test.close();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aReadRunsAgainUnlessTheLogHasOnlyGrown(Change change) throws Exception {
        TestLog test = twoSegments();
        AtomicInteger attempts = new AtomicInteger();

        LogSlice first = test.log().inOneState(view -> {
            if (attempts.incrementAndGet() > 1) {
                return null;
            }
            LogSlice slice = view.read(0, 1_000, RECORDS, true);
            view.keepSlice();
            change.make(test);
            return slice;
        });

        assertThat(attempts).hasValue(change == Change.APPEND || change == Change.ROLL ? 1 : 2);
        if (first != null) {
            first.release();
        }
        test.close();
        assertThat(test.openSegments.count())
                .as("segments that a dropped result keeps open")
                .isZero();
    }

    @Test
    void aReadThatIsAlwaysOvertakenEndsWithARetriableError() throws IOException {
        TestLog test = twoSegments();

        assertThatThrownBy(() -> test.log().inOneState(view -> {
                    test.log().truncateFullyAndStartAt(view.logEndOffset() + 1, NOW);
                    throw new IOException("of a state that is gone");
                }))
                .isInstanceOf(RetriableException.class)
                .hasMessageContaining("has changed during each of 100 reads");
        test.close();
    }

    /** From where the slice is read, where the log is truncated, and whether the process dies before the release. */
    static Stream<Arguments> truncations() {
        return Stream.of(0, 2, 4, 6)
                .flatMap(from -> Stream.of(0, 1, 3, 4, 5, 7)
                        .flatMap(to -> Stream.of(Arguments.of(from, to, false), Arguments.of(from, to, true))));
    }

    @ParameterizedTest
    @MethodSource("truncations")
    void aResponseThatWaitsNeverShowsWhatWasAppendedAfterATruncation(int from, int to, boolean dies)
            throws IOException {
        TestLog test = twoSegments();
        LogSlice waiting = test.log().read(from, 1_000, RECORDS, true);

        ByteBuffer read =
                ByteBuffer.allocate(waiting.sizeBytes()).put(waiting.view()).flip();

        test.log().truncateTo(to, NOW);
        for (int offset = to; offset < RECORDS; offset++) {
            test.put("k", "new");
        }

        assertThat(StandardCharsets.ISO_8859_1.decode(waiting.view()).toString())
                .doesNotContain("new");
        assertThat(waiting.isTruncated()).isEqualTo(!waiting.view().equals(read));
        assertWhole(test, to);
        if (dies) {
            test.recoveryPoint = test.log().recoveryPoint();
            test.reopenAfterCrash();
        }
        waiting.release();
        test.log().flush();
        assertThat(test.log().recoveryPoint()).isEqualTo(RECORDS);
        assertWhole(test, to);
        test.close();
    }

    @Test
    void anIndexIsTrimmedAfterTheReadersOfItsTruncatedEntries() throws IOException {
        TestLog test = twoSegments();
        Path index = SegmentFiles.file(directory, 0, SegmentFiles.OFFSET_INDEX);
        LogSlice reader = test.log().read(0, 1_000, RECORDS, true);
        test.log().truncateTo(1, NOW);
        test.roll();
        assertThat(index).isNotEmptyFile();

        reader.release();
        test.log().flush();

        assertThat(index).isEmptyFile();
        test.close();
    }

    @Test
    void aTransactionThatLosesItsAbortMarkerIsUnstableThroughoutTheTruncation() throws IOException {
        TestLog test = new TestLog(directory);
        test.put("k", "committed");
        test.putInTransaction(7, 0, "k", "aborted");
        test.put("k", "truncated");
        test.roll();
        test.end(7, ControlRecordType.ABORT);
        List<Long> stable = new ArrayList<>();
        test.onDeletion = () -> stable.add(test.lastStableOffset());

        test.log().truncateTo(2, NOW);

        assertThat(stable).containsOnly(1L);
        assertThat(test.lastStableOffset()).isEqualTo(1);
        test.close();
    }

    @Test
    void aCompactionThatBeginsInsideATruncationIsOutdated() throws IOException {
        TestLog test = twoSegments();
        List<LogCompaction> begun = new ArrayList<>();
        test.onDeletion = () -> begun.add(test.log().compaction());

        test.log().truncateTo(2, NOW);

        assertThat(begun).isNotEmpty().allMatch(LogCompaction::isOutdated);
        begun.forEach(LogCompaction::close);
        test.close();
    }

    private static void assertWhole(TestLog test, int truncatedTo) throws IOException {
        for (long offset = 0; offset < Long.MAX_VALUE; ) {
            offset = test.log().checks().check(offset, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        }
        assertThat(test.log().damage().list()).isEmpty();
        assertThat(test.contents())
                .isEqualTo(IntStream.range(0, RECORDS)
                        .mapToObj(offset -> offset + (offset < truncatedTo ? " k=old" : " k=new"))
                        .toList());
    }

    private TestLog twoSegments() throws IOException {
        TestLog test = new TestLog(directory);
        for (int offset = 0; offset < RECORDS; offset++) {
            if (offset == RECORDS / 2) {
                test.roll();
            }
            test.put("k", "old");
        }
        return test;
    }
}
