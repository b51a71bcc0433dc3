package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AsideFilesTest {
    private static final long MAX_AGE_MS = 10 * AsideFiles.MIN_AGE_MS;

    @TempDir
    Path directory;

    private long nowMs = 1_000;

    /** What other files take of the disk. */
    private long usedBytes;

    @Test
    void aFileIsKeptWithItsCauseUntilItIsTooOld() throws Exception {
        Path folder = Objects.requireNonNull(keep(open(), 60));
        AsideFiles restarted = open();
        nowMs += MAX_AGE_MS;
        restarted.expire();
        assertThat(folder.resolve("file")).hasSize(60);
        assertThat(folder.resolve("cause.txt")).content().contains("damage");
        assertThat(restarted.sizeBytes()).isEqualTo(60);
        assertThat(LogDirectory.partitionDirectories(directory)).isEmpty();

        nowMs++;
        restarted.expire();

        assertThat(folder).doesNotExist();
        assertThat(restarted.sizeBytes()).isZero();
    }

    @Test
    void onlyAnOldFolderGivesWayToANewOne() throws IOException {
        AsideFiles aside = open();
        Path first = keep(aside, 60);
        assertThat(keep(aside, 60)).isNull();
        Path second = keep(aside, 30);

        nowMs += AsideFiles.MIN_AGE_MS;

        assertThat(keep(aside, 60)).exists();
        assertThat(first).doesNotExist();
        assertThat(second).exists();
        assertThat(aside.sizeBytes()).isEqualTo(90);
    }

    @Test
    void routineFoldersUseOnlyTheRoomThatTheOthersLeaveAlsoAfterARestart() throws IOException {
        AsideFiles aside = open();
        Path rare = keep(aside, 40);
        nowMs += AsideFiles.MIN_AGE_MS;
        Path first = keepRoutine(aside, 30);
        Path second = keepRoutine(aside, 30);

        assertThat(keepRoutine(aside, 61)).isNull();
        Path third = keepRoutine(aside, 30);
        assertThat(first).doesNotExist();
        assertThat(second).exists();

        AsideFiles restarted = open();
        assertThat(keep(restarted, 30)).exists();
        assertThat(second).doesNotExist();
        assertThat(third).exists();
        assertThat(rare).exists();
        assertThat(restarted.sizeBytes()).isEqualTo(100);

        nowMs += 2 * MAX_AGE_MS;
        restarted.expire();
        assertThat(third).doesNotExist();
    }

    @Test
    void theNumberOfRoutineFoldersIsLimited() throws IOException {
        AsideFiles aside = new AsideFiles(directory, () -> new AsideFiles.Limits(1 << 20, MAX_AGE_MS), () -> nowMs);
        Path first = keepRoutine(aside, 1);

        for (int i = 0; i < AsideFiles.MAX_ROUTINE_FOLDERS; i++) {
            keepRoutine(aside, 1);
        }

        assertThat(first).doesNotExist();
        assertThat(aside.sizeBytes()).isEqualTo(AsideFiles.MAX_ROUTINE_FOLDERS);
    }

    @ParameterizedTest(name = "routine: {0}")
    @ValueSource(booleans = {false, true})
    void allFoldersTogetherTakeASmallShareOfTheDisk(boolean isRoutine) throws IOException {
        AsideFiles aside = onDiskOf(2_000);

        for (int i = 0; i < 50; i++) {
            var unused = isRoutine ? keepRoutine(aside, 30) : keep(aside, 30);
        }

        assertThat(aside.sizeBytes()).isEqualTo(90);
    }

    @Test
    void foldersOfAnEarlierProcessShrinkToThatShare() throws IOException {
        AsideFiles earlier = onDiskOf(1 << 20);
        Path rare = keep(earlier, 60);
        Path oldest = keepRoutine(earlier, 40);
        Path newest = keepRoutine(earlier, 40);
        assertThat(AsideFiles.leftIn(directory).sizeBytes()).isEqualTo(140);

        onDiskOf(2_000).expire();

        assertThat(oldest).doesNotExist();
        assertThat(Arrays.asList(rare, newest)).allMatch(Files::exists);
    }

    @Test
    void theyGiveWayLongBeforeTheDiskIsFullAndRoutineOnesFirst() throws IOException {
        AsideFiles aside = onDiskOf(2_000);
        Path rare = keep(aside, 60);
        Path routine = keepRoutine(aside, 40);

        for (usedBytes = 0; usedBytes <= 2_000; usedBytes += 20) {
            aside.giveWay();

            assertThat(Files.exists(routine)).as("at %d", usedBytes).isEqualTo(usedBytes <= 900);
            assertThat(Files.exists(rare)).as("at %d", usedBytes).isEqualTo(usedBytes <= 940);
        }
        usedBytes = 1_000;
        assertThat(keep(aside, 1)).isNull();
    }

    @Test
    void aFolderGoesWithItsTopicUnlessItsIdIsUnreadable() throws IOException {
        Path rare = Objects.requireNonNull(keep(open(), 10));
        Path routine = Objects.requireNonNull(keepRoutine(open(), 10));
        Path other = Objects.requireNonNull(keep(open(), 10));
        Path unreadable = Objects.requireNonNull(keep(open(), 10));
        Files.writeString(unreadable.resolve(PartitionMetadata.FILE_NAME), "?");
        Uuid stays = PartitionMetadata.readTopicId(other);
        AsideFiles restarted = open();

        restarted.removeTopics(id -> !id.equals(stays));

        assertThat(List.of(rare, routine, other, unreadable))
                .filteredOn(Files::exists)
                .containsExactly(other, unreadable);
        assertThat(restarted.sizeBytes()).isEqualTo(20);
    }

    private AsideFiles onDiskOf(long totalBytes) {
        return new AsideFiles(
                directory,
                () -> new AsideFiles.Limits(Long.MAX_VALUE, MAX_AGE_MS),
                () -> nowMs,
                () -> new DiskSpace(
                        totalBytes - usedBytes - AsideFiles.leftIn(directory).sizeBytes(), totalBytes));
    }

    private static @Nullable Path keepRoutine(AsideFiles aside, int bytes) throws IOException {
        return aside.keep(new TopicIdPartition(Uuid.randomUuid(), 0, "orders"), "deleted", new AsideFiles.Content() {
            @Override
            public boolean writeTo(Path folder, long maxBytes) throws IOException {
                Files.write(folder.resolve("file"), new byte[bytes <= maxBytes ? bytes : 0]);
                return bytes <= maxBytes;
            }

            @Override
            public boolean isRoutine() {
                return true;
            }
        });
    }

    private AsideFiles open() {
        return new AsideFiles(directory, () -> new AsideFiles.Limits(100, MAX_AGE_MS), () -> nowMs);
    }

    private @Nullable Path keep(AsideFiles aside, int bytes) throws IOException {
        return aside.keep(
                new TopicIdPartition(Uuid.randomUuid(), 0, "x".repeat(249)),
                "damage",
                Files.write(directory.resolve("file"), new byte[bytes]));
    }
}
