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
