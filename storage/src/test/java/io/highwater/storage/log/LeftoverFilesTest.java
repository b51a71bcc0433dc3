package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The name of a segment's file does not prove that the log can do without its records. */
class LeftoverFilesTest {
    @TempDir(factory = InMemory.class)
    Path temporary;

    static List<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (String suffix : List.of(".cleaned", ".deleted", ".swap")) {
            for (int segment = 0; segment < 3; segment++) {
                for (String policy : List.of("delete", "compact")) {
                    for (boolean isOnlyCopy : List.of(true, false)) {
                        all.add(Arguments.of(suffix, segment, policy, isOnlyCopy, true));
                        all.add(Arguments.of(suffix, segment, policy, isOnlyCopy, false));
                    }
                }
            }
        }
        return all;
    }

    @ParameterizedTest(name = "{0} of segment {1}, {2}, the only copy: {3}, clean: {4}")
    @MethodSource("cases")
    void aLeftoverIsKeptAsideIfItIsTheOnlyCopy(
            String suffix, int segment, String policy, boolean isOnlyCopy, boolean isClean) throws IOException {
        LogFixture fixture = threeSegments("p").with("cleanup.policy", policy);
        byte[] records = Files.readAllBytes(file(fixture, segment, ""));
        Files.write(file(fixture, segment, suffix), records);
        Files.createFile(
                fixture.directory.resolve(SegmentFiles.name(segment, ".index.cleaned"))); // no swap is finished
        if (isOnlyCopy) {
            Files.delete(file(fixture, segment, ""));
        }

        fixture.open(0, 3, isClean).close();

        assertThat(file(fixture, segment, suffix)).doesNotExist();
        assertThat(keptAside("p").contains(ByteBuffer.wrap(records))).isEqualTo(isOnlyCopy);
    }

    @Test
    void recordsBelowTheStartOfTheLogAreNotKept() throws IOException {
        LogFixture fixture = threeSegments("p");
        Files.move(file(fixture, 0, ""), file(fixture, 0, ".deleted"));

        fixture.open(1, 3, true).close();

        assertThat(keptAside("p")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSegmentThatACompactionHasRemovedWithItsIndexIsNotKept(boolean withIndex) throws IOException {
        LogFixture fixture = threeSegments("p").with("cleanup.policy", "compact");
        fixture.firstDirtyOffset = 2;
        Files.move(file(fixture, 1, ""), file(fixture, 1, ".deleted"));
        if (withIndex) {
            Files.delete(SegmentFiles.file(fixture.directory, 1, SegmentFiles.OFFSET_INDEX));
        }

        fixture.open(0, 3, true).close();

        assertThat(keptAside("p")).hasSize(withIndex ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSwapThatIsCutOrChangedAtAnyByteDestroysNoRecord(boolean isCut) throws IOException {
        byte[] first = Files.readAllBytes(file(threeSegments("p"), 0, ""));
        for (int at = 0; at < first.length; at++) {
            LogFixture fixture = threeSegments("p" + at);
            List<ByteBuffer> before = segmentsBelow(fixture.directory);
            byte[] swap = Arrays.copyOf(first, isCut ? at : first.length);
            if (!isCut) {
                swap[at] ^= 0x10;
            }
            Files.write(file(fixture, 0, ".swap"), swap);

            fixture.openAfterCrash(3).close();

            // The checksum covers neither the first 8 bytes, with the offset, nor the epoch in bytes 12 to 15.
            boolean isNoticed = isCut ? at > 0 : at >= 16;
            assertThat(segmentsBelow(isNoticed ? fixture.directory : temporary.resolve("p" + at)))
                    .as("byte %d", at)
                    .containsAll(before);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aRestartSoonAfterRetentionKeepsNothing(int expired) throws IOException {
        LogFixture fixture = threeSegments("p").with("retention.ms", 1);
        try (PartitionLog log = fixture.open(0, 3, true)) {
            log.prepareRetention(LogFixture.NOW + 10);
            log.retain(LogFixture.NOW + 10, expired);
            fixture.runSoonTasks();
        }
        assertThat(file(fixture, expired - 1, ".deleted")).exists();

        fixture.open(0, 3, true).close();

        assertThat(keptAside("p")).isEmpty();
    }

    @Test
    void aLogOpensAgainWhileItsDelayedDeletionsRun() throws IOException {
        LogFixture fixture = threeSegments("p");
        Files.move(file(fixture, 0, ""), file(fixture, 0, ".deleted"));
        Files.move(file(fixture, 1, ""), file(fixture, 1, ".deleted"));
        fixture.aside = (cause, content) -> {
            Files.deleteIfExists(file(fixture, 1, ".deleted")); // after the listing
            return null;
        };

        try (PartitionLog log = fixture.open(0, 3, true)) {
            assertThat(log.logEndOffset()).isEqualTo(3);
        }
    }

    private LogFixture threeSegments(String name) throws IOException {
        Path home = Files.createDirectory(temporary.resolve(name));
        LogFixture fixture = new LogFixture(home.resolve("orders-0"));
        fixture.aside = LogOpenOptions.Aside.in(
                new AsideFiles(
                        home,
                        () -> new AsideFiles.Limits(1 << 20, 1),
                        () -> 1,
                        () -> new DiskSpace(1L << 40, 1L << 40)),
                new TopicIdPartition(Uuid.randomUuid(), LogFixture.PARTITION));
        Files.createDirectory(fixture.directory);
        for (int offset = 0; offset < 3; offset++) {
            Files.write(
                    file(fixture, offset, ""),
                    Utils.toArray(LogFixture.placed(offset, 0, "a").buffer()));
        }
        fixture.openAfterCrash(0).close();
        fixture.highWatermark = 3;
        return fixture;
    }

    private static Path file(LogFixture fixture, long baseOffset, String suffix) {
        return SegmentFiles.file(fixture.directory, baseOffset, SegmentFiles.LOG + suffix);
    }

    private List<ByteBuffer> keptAside(String name) throws IOException {
        return segmentsBelow(Files.createDirectories(temporary.resolve(name).resolve(AsideFiles.DIRECTORY_NAME)));
    }

    private static List<ByteBuffer> segmentsBelow(Path directory) throws IOException {
        List<ByteBuffer> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.getFileName().toString().contains(SegmentFiles.LOG))
                    .toList()) {
                found.add(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return found;
    }
}
