package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.harness.PageCache;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.PageCacheClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other systems may not tell that the pages of a file are in memory before its mapping has been used. */
@EnabledOnOs(OS.LINUX)
class ReadAheadTest {
    private static final int BATCHES = 300;
    private static final int MAX_BYTES = 50_000;

    @TempDir(factory = ColdPagesTest.OnDisk.class)
    private Path directory;

    private LogFixture fixture;
    private PartitionLog log;

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @ParameterizedTest
    @CsvSource({"100, 1", "100, 50000", "30000, 1", "30000, 50000", "30000, 300000"})
    void eachReadGetsWhatItWouldWithoutARange(int indexIntervalBytes, int maxBytes) throws Exception {
        open(indexIntervalBytes);
        long end = log.logEndOffset();
        List<String> expected = new ArrayList<>();
        for (long offset = 0; offset < end; offset++) {
            expected.add(reads(offset, maxBytes));
        }

        int covered = 0;
        for (int offset = 0; offset < end; offset++) {
            covered += log.readAhead().covers(offset, maxBytes, false) ? 1 : 0;
            assertThat(reads(offset, maxBytes)).as("from %d", offset).isEqualTo(expected.get(offset));
            fetch(offset, maxBytes);
        }

        assertThat(covered).isGreaterThan((int) end / 2);
    }

    @Test
    void aRangeEndsWithTime() throws Exception {
        openWithRange();

        fixture.nanos += PageCacheClock.LIFE_NANOS / 2;

        assertThat(log.readAhead().covers(20, MAX_BYTES, false)).isFalse();
    }

    @Test
    void aRangeEndsWithATruncation() throws Exception {
        openWithRange();

        log.truncateTo(10, NOW);
        fill(7);

        assertThat(log.readAhead().covers(20, MAX_BYTES, false)).isFalse();
    }

    @Test
    void aLargerReadAndOneThatIsDueForACheckAreNotCovered() throws Exception {
        openWithRange();
        assertThat(log.readAhead().covers(20, MAX_BYTES + 1, false)).isFalse();

        log.checks().watch(new DamageWatcher() {
            @Override
            public boolean isCheckDue() {
                return true;
            }
        });

        assertThat(log.readAhead().covers(20, MAX_BYTES, false)).isFalse();
    }

    @Test
    void aSlowReaderCausesNoWork() throws Exception {
        open(100);

        for (int offset = 0; offset < 100; offset += 10) {
            assertThat(fetch(offset, MAX_BYTES)).isFalse();
            fixture.nanos += PageCacheClock.LIFE_NANOS / 2;
        }
    }

    @Test
    void evictedRecordsAreNotCoveredAndNotLookedForAgainAtOnce() throws Exception {
        open(100);
        fetch(0, MAX_BYTES);
        Callable<?> look = Objects.requireNonNull(log.readAhead().after(read(2, MAX_BYTES, Long.MAX_VALUE), MAX_BYTES));
        fixture.openSegments.closeUnused(); // mapped pages cannot be evicted
        log.flush();
        fixture.openSegments.closeUnused();
        PageCache.evict(directory);
        read(2, 1, Long.MAX_VALUE);
        try (FileChannel file = FileChannel.open(directory.resolve("00000000000000000000.log"))) {
            assumeFalse(
                    file.map(FileChannel.MapMode.READ_ONLY, 0, 1 << 20).isLoaded(),
                    "the checkout is on no disk, or the system reads far ahead");
        }

        look.call();

        assertThat(log.readAhead().covers(20, MAX_BYTES, false)).isFalse();
        assertThat(fetch(4, MAX_BYTES)).isFalse();
    }

    private void openWithRange() throws Exception {
        open(100);
        fetch(0, MAX_BYTES);
        fetch(10, MAX_BYTES);
        assertThat(log.readAhead().covers(20, MAX_BYTES, true)).isTrue();
    }

    /** Two segments, none of which is hot. */
    private void open(int indexIntervalBytes) throws IOException {
        fixture = new LogFixture(directory)
                .with("internal.segment.bytes", 3 << 20)
                .with("index.interval.bytes", indexIntervalBytes);
        log = fixture.openClean();
        fill(11);
        fixture.nanos += PageCacheClock.LIFE_NANOS;
    }

    private void fill(int step) {
        for (int i = 0; i < BATCHES; i++) {
            fixture.append(log, 0, "v".repeat(1 + i * step % 29 * 1_000), "second");
        }
    }

    /** Returns whether it has caused work. */
    private boolean fetch(long offset, int maxBytes) throws Exception {
        Callable<?> work = log.readAhead().after(read(offset, maxBytes, Long.MAX_VALUE), maxBytes);
        if (work != null) {
            work.call();
        }
        return work != null;
    }

    private String reads(long offset, int maxBytes) throws IOException {
        StringBuilder all = new StringBuilder();
        for (long ahead : new long[] {1, 2, 5, 50, 150, 1_000}) {
            all.append(read(offset, maxBytes, offset + ahead));
        }
        return all.toString();
    }

    private LogSlice read(long offset, int maxBytes, long bound) throws IOException {
        LogSlice slice = Objects.requireNonNull(log.read(offset, maxBytes, bound, true));
        slice.release();
        return slice;
    }
}
