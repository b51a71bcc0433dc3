package io.highwater.storage.segment;

import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a file system can do of that which logs need, found out with one small file. Blocks on the disk.
 *
 * @param mapFailure why a file cannot be mapped for writing, as indexes are; null if it can
 */
public record FileSystemProbe(@Nullable String mapFailure, boolean ignoresCase) {
    /** A disk that takes no file at all gives no finding here: opening its directory reports that. */
    public static FileSystemProbe of(Path directory) {
        // Several nodes may probe the same parent of their new directories.
        String name = ".highwater-probe-" + Thread.currentThread().threadId() + "-" + Clock.SYSTEM.nanos();
        Path path = directory.resolve(name);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.write(0);
            return new FileSystemProbe(
                    mapFailure(path, file), Files.exists(directory.resolve(name.toUpperCase(Locale.ROOT))));
        } catch (IOException e) {
            return new FileSystemProbe(null, false);
        } finally {
            boolean unused = path.toFile().delete();
        }
    }

    private static @Nullable String mapFailure(Path path, RandomAccessFile file) {
        try {
            MappedRegion.map(() -> path, file.getChannel(), MapMode.READ_WRITE, 1, new MappingArena())
                    .close();
            return null;
        } catch (IOException e) {
            return Thread.currentThread().isInterrupted() ? null : String.valueOf(e.getMessage());
        }
    }

    /** The sentence that says why a log directory cannot be on this file system. */
    public Optional<String> refusal(Path logDirectory) {
        return Optional.ofNullable(mapFailure)
                .map(reason -> "the file system of log directory " + logDirectory + " cannot map files for writing ("
                        + reason
                        + "): use a local disk or a volume, not a folder that is shared with a virtual machine");
    }

    /** The sentence that says what a log directory cannot do on this file system. */
    public Optional<String> limit(Path logDirectory) {
        return ignoresCase
                ? Optional.of("the file system of log directory " + logDirectory
                        + " ignores letter case, so it cannot hold two topics whose names differ only in that")
                : Optional.empty();
    }
}
