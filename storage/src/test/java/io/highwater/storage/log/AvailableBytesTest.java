package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.PageCacheClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AvailableBytesTest {
    private static final int MAX_BYTES = 500;

    @TempDir
    private Path directory;

    @Test
    void countsWhatAReadGetsForEachOffsetAndBoundWhileTheLogGrowsAndRolls() throws IOException {
        LogFixture fixture = new LogFixture(directory).with("internal.segment.bytes", 700);
        try (PartitionLog log = fixture.openClean()) {
            List<AvailableBytes> counters = new ArrayList<>();
            for (int end = 0; end < 20; end++) {
                counters.add(log.availableFrom(end));
                for (int offset = 0; offset <= end; offset++) {
                    for (int bound = 0; bound <= end; bound++) {
                        assertThat(counters.get(offset).below(bound, MAX_BYTES, true))
                                .as("from %d to %d of %d", offset, bound, end)
                                .isIn(read(log, offset, bound), readBeforeRoll(log, offset, bound));
                    }
                }
                fixture.append(log, 0, "v".repeat(3 * end));
            }
            assertThat(log.segmentCount()).isGreaterThan(2);
        }
    }

    @Test
    void aFetchThatHasWaitedForLongIsCountedWithoutTheDisk() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        try (PartitionLog log = fixture.openClean()) {
            fixture.append(log, 0, "before");
            AvailableBytes counter = log.availableFrom(1);
            assertThat(counter.below(1, MAX_BYTES, false)).isZero();

            for (int i = 0; i < 4; i++) {
                fixture.nanos += PageCacheClock.LIFE_NANOS;
                fixture.append(log, 0, "new");
            }

            assertThat(counter.below(5, MAX_BYTES, false)).isEqualTo(read(log, 1, 5));
            assertThat(log.availableFrom(1).below(5, MAX_BYTES, false)).isEqualTo(AvailableBytes.COLD);
        }
    }

    @Test
    void aPositionFromBeforeATruncationIsNotUsedForANewFetch() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        try (PartitionLog log = fixture.openClean()) {
            fixture.append(log, 0, "long".repeat(20));
            assertThat(log.availableFrom(1).below(1, MAX_BYTES, true)).isZero();

            log.truncateTo(0, NOW);
            fixture.append(log, 0, "a");
            fixture.append(log, 0, "b");

            assertThat(log.availableFrom(1).below(2, MAX_BYTES, true)).isEqualTo(read(log, 1, 2));
        }
    }

    private static int read(PartitionLog log, long offset, long bound) throws IOException {
        return read(log, offset, bound, log.segmentBaseOffset(bound));
    }

    /** A bound between two segments may have been found as the end of the first. */
    private static int readBeforeRoll(PartitionLog log, long offset, long bound) throws IOException {
        return read(log, offset, bound, log.segmentBaseOffset(bound - 1));
    }

    private static int read(PartitionLog log, long offset, long bound, long segmentOfBound) throws IOException {
        LogSlice slice = Objects.requireNonNull(log.read(offset, MAX_BYTES, bound, true));
        slice.release();
        boolean isAll = !slice.isEmpty() && slice.segmentBaseOffset() < segmentOfBound;
        return isAll ? AvailableBytes.PLENTY : slice.sizeBytes();
    }
}
