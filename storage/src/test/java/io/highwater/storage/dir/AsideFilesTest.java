package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AsideFilesTest {
    private static final long MAX_AGE_MS = 10 * AsideFiles.MIN_AGE_MS;

    @TempDir
    Path directory;

    private long nowMs = 1_000;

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
