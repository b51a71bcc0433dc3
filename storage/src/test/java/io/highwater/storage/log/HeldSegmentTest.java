package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.WINDOWS, disabledReason = "only on Windows")
class HeldSegmentTest {
    @Test
    void retentionReturnsToASegmentThatAnotherProgramHasHeld(@TempDir Path directory) throws IOException {
        LogFixture fixture =
                new LogFixture(directory).with("internal.segment.bytes", 100).with("retention.bytes", 1);
        PartitionLog log = fixture.openClean();
        fixture.append(log, 0, "a");
        fixture.append(log, 0, "b");
        Path first = directory.resolve("0".repeat(20) + ".log");
        Closeable reader = new FileInputStream(first.toFile());
        try (reader) {
            assertThat(log.retain(NOW, 2)).isOne();
            fixture.runTasks();
        }
        assertThat(first).exists();

        log.retain(NOW, 2);
        fixture.runTasks();

        assertThat(directory).isDirectoryNotContaining("glob:**" + "0".repeat(20) + "*");
        log.close();
    }
}
