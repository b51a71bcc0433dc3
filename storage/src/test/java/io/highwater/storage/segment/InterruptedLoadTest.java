package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Newer versions of Java close both channels of a transfer whose thread is interrupted. */
class InterruptedLoadTest {
    private static final int BYTES = 1 << 20;

    @Test
    void otherFilesCanStillBeLoaded(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("records"), new byte[BYTES]);
        try (FileChannel interrupted = FileChannel.open(file);
                FileChannel other = FileChannel.open(file)) {
            Thread.currentThread().interrupt();
            try {
                assertThatThrownBy(() -> ColdPages.load(interrupted, 0, BYTES))
                        .isInstanceOf(ClosedByInterruptException.class);
            } finally {
                Thread.interrupted();
            }

            assertThat(ColdPages.load(other, 0, BYTES)).isEqualTo(BYTES);
        }
    }
}
