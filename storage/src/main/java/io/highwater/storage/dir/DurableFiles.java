package io.highwater.storage.dir;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes small files so that a crash leaves the old one or the new one. Blocking: for start, stop and disk workers. */
public final class DurableFiles {
    private static final String TEMPORARY = ".tmp";

    private DurableFiles() {}

    /**
     * Replaces a file's content: writes a temporary file, fsyncs it, renames it over the old one and fsyncs the
     * directory.
     *
     * @throws IOException if any step failed; the temporary file is then removed if that is possible
     */
    public static void replace(Path file, String content) throws IOException {
        replaceWhole(file, content);
        syncName(file);
    }

    /** Fsyncs the directory that contains a file or directory. */
    public static void syncName(Path entry) throws IOException {
        Path directory = entry.toAbsolutePath().getParent();
        if (directory != null) {
            syncDirectory(directory);
        }
    }

    /** As {@link #replace}, but a power failure may undo it until the directory is fsynced. */
    static void replaceWhole(Path file, String content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                FileBytes.write(channel, StandardCharsets.UTF_8.encode(content));
                channel.force(true);
            }
            FileRules.rename(temporary, file);
        } catch (IOException e) {
            deleteQuietly(temporary, e);
            throw e;
        }
    }

    /**
     * Fsyncs a directory, so that files created, renamed or deleted in it stay so after a crash.
     *
     * @throws IOException if the disk failed
     */
    public static void syncDirectory(Path directory) throws IOException {
        FileRules.syncDirectory(directory);
    }

    private static void deleteQuietly(Path file, IOException cause) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
