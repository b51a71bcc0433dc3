package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.harness.PageCache;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.PageCacheClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose files have really left the page cache. The kernel counts what the test's thread reads, and how. */
@EnabledOnOs(OS.LINUX)
class ColdPagesTest {
    private static final int RECORDS = 300;
    private static final String VALUE = "v".repeat(5_000);

    @TempDir(factory = OnDisk.class)
    private Path directory;

    /** The system's temporary directory may be in memory. */
    static final class OnDisk implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Files.createDirectories(Path.of("target")), "cold");
        }
    }

    enum Work {
        READ,
        CHECKED_READ,
        SEARCH_BY_TIME,
        LARGEST_TIMESTAMP,
        APPEND,
        TRUNCATION,
        RETENTION,
        START,
        START_WITH_A_WRONG_INDEX,
        RECOVERY
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("portable")
    void noPageFaultWaitsForTheDisk(Work work) throws IOException {
        costOf(work, directory.resolve("first")); // the JVM's own files may be cold too

        Cost cost = costOf(work, directory.resolve("second"));

        assumeTrue(cost.readBytes > 0, "the checkout is on no disk");
        assertThat(cost.majorFaults).isZero();
    }

    private static Cost costOf(Work work, Path directory) throws IOException {
        LogFixture fixture = new LogFixture(Files.createDirectory(directory)).with("internal.segment.bytes", 1 << 20);
        try (PartitionLog log = fixture.openClean()) {
            fill(fixture, log);
        }
        if (work == Work.START_WITH_A_WRONG_INDEX) {
            Files.write(directory.resolve("00000000000000000000.index"), new byte[] {1});
        }
        boolean starts = work.compareTo(Work.START) >= 0;
        if (starts) {
            PageCache.evict(directory);
        }
        Cost before = Cost.now();
        try (PartitionLog log = work == Work.RECOVERY ? fixture.openAfterCrash(0) : fixture.openClean()) {
            if (!starts) {
                fixture.openSegments.closeUnused();
                PageCache.evict(directory);
                before = Cost.now();
            }
            switch (work) {
                case CHECKED_READ -> log.inOneState(view -> sum(view.readChecked(100, 100_000)));
                case SEARCH_BY_TIME -> LogFixture.offsetForTimestamp(log, NOW + 100);
                case LARGEST_TIMESTAMP -> LogFixture.offsetOfMaxTimestamp(log);
                case APPEND -> fill(fixture, log);
                case TRUNCATION -> log.truncateTo(100, NOW);
                case RETENTION -> log.retain(NOW + RECORDS, RECORDS);
                default -> log.inOneState(view -> sum(view.read(100, 500_000, RECORDS, true)));
            }
            return Cost.now().minus(before);
        }
    }

    @Test
    void aNewRecordOfAQuietLogIsReadWithoutTheDisk() throws IOException {
        LogFixture fixture = new LogFixture(directory);
        try (PartitionLog log = fixture.openClean()) {
            fill(fixture, log);
            fixture.nanos += PageCacheClock.LIFE_NANOS;
            for (int i = 0; i < 3; i++) {
                fixture.append(log, 0, VALUE);
            }
            assertThat(log.isHot(RECORDS - 1)).isFalse();
            // The search for these has no shortcut. Whatever it reads before the new records shows as corruption.
            int oldBytes = log.inOneState(view -> Objects.requireNonNull(view.read(RECORDS, 1, RECORDS + 3, true))
                    .position());
            try (var file =
                    Files.newByteChannel(directory.resolve("00000000000000000000.log"), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(oldBytes));
            }

            assertThat(log.isHot(RECORDS)).isTrue();
            assertThat(LogFixture.readAll(log, RECORDS)).hasSize(3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAppendToAnEvictedPageIsNotReadyUntilAWorkerHasLoadedIt(boolean loadsAhead) throws IOException {
        LogFixture fixture = new LogFixture(directory);
        try (PartitionLog log = fixture.openClean()) {
            fill(fixture, log);
            FetchedRecords next = FetchedRecords.of(LogFixture.placed(RECORDS, 0, "new"), 0);
            WritePreparation preparation = log.preparation();
            preparation.attempt(() -> preparation.isReadyFor(next, NOW));
            fixture.nanos += PageCacheClock.LIFE_NANOS;
            assertThat(preparation.isReadyFor(next, NOW)).isTrue();
            PageCache.evict(directory);
            Cost before = Cost.now();

            boolean wasReady = preparation.isReadyFor(next, NOW);
            Files.readAllBytes(directory.resolve("00000000000000000000.log"));
            assumeTrue(Cost.now().minus(before).readBytes > 0, "the checkout is on no disk");
            PageCache.evict(directory);
            if (loadsAhead) {
                log.inOneState(view -> {
                    view.loadEnd();
                    return true;
                });
            } else {
                preparation.attempt(() -> preparation.isReadyFor(next, NOW));
            }

            assertThat(wasReady).isFalse();
            assertThat(preparation.isReadyFor(next, NOW)).isTrue();
        }
    }

    private static void fill(LogFixture fixture, PartitionLog log) throws IOException {
        for (int i = 0; i < RECORDS; i++) {
            fixture.append(log, 0, NOW + i, VALUE);
        }
        fixture.runSoonTasks();
    }

    /** Touches every byte. */
    private static long sum(@Nullable LogSlice slice) {
        CRC32C checksum = new CRC32C();
        checksum.update(Objects.requireNonNull(slice).view());
        return checksum.getValue();
    }

    private record Cost(long readBytes, long majorFaults) {
        static Cost now() throws IOException {
            String stat = Files.readString(Path.of("/proc/thread-self/stat"));
            String io = Files.readString(Path.of("/proc/thread-self/io"));
            return new Cost(
                    Long.parseLong(io.replaceAll("(?s).*\nread_bytes: (\\d+).*", "$1")),
                    Long.parseLong(stat.substring(stat.lastIndexOf(") ")).split(" ", -1)[10]));
        }

        Cost minus(Cost earlier) {
            return new Cost(readBytes - earlier.readBytes, majorFaults - earlier.majorFaults);
        }
    }
}
