package io.highwater.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * For tests that flush and delete thousands of files, and make their own faults: a folder in memory, if the system has
 * room there. On a disk they would spend most of their time waiting.
 */
public final class InMemory implements TempDirFactory {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final long MIN_FREE_BYTES = 1L << 30;

    /** The caller deletes it. */
    public static Path newDirectory() throws IOException {
        return Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MIN_FREE_BYTES
                ? Files.createTempDirectory(MEMORY, "highwater-test")
                : Files.createTempDirectory("highwater-test");
    }

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
        return newDirectory();
    }
}
