package io.highwater.controlplane;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Makes the temporary folders of this module's tests in memory, if the system has room there. On a disk, the tests would
 * spend most of their time in fsync.
 */
public final class InMemory implements TempDirFactory {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final long MIN_FREE_BYTES = 1L << 30;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
        return Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MIN_FREE_BYTES
                ? Files.createTempDirectory(MEMORY, "highwater-test")
                : Files.createTempDirectory("highwater-test");
    }
}
