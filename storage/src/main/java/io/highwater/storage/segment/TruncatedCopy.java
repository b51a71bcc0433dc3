package io.highwater.storage.segment;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates a file of batches without changing it: a copy of the remaining bytes takes its name.
 *
 * <p>After {@code sendfile} has returned, the socket still refers to the file's pages, for a time that nothing tells.
 * Even a plain truncation writes zeros into those at the new end, and appends then fill them with other records.
 */
final class TruncatedCopy {
    private static final Logger log = LoggerFactory.getLogger(TruncatedCopy.class);

    /** Kafka deletes such a file at its start too. */
    private static final String SUFFIX = ".copy" + SegmentFiles.DELETED;

    /** The copy must not fill the disk for other logs. */
    private static final long ROOM_FOR_APPENDS_BYTES = 16 << 20;

    private TruncatedCopy() {}

    /**
     * Waits for the disk. After a crash, the name leads to the whole file or to the whole copy.
     *
     * @return the copy, open; null if none could be made, and nothing has changed
     * @throws IOException if the file may have been replaced
     */
    static @Nullable FileChannel replace(Path path, FileChannel file, int sizeBytes) throws IOException {
        if (FileRules.OF_WINDOWS) {
            return null; // an open file cannot be replaced there
        }
        Path copy = path.resolveSibling(path.getFileName() + SUFFIX);
        try {
            write(file, sizeBytes, copy);
            FileRules.rename(copy, path);
        } catch (IOException e) {
            log.warn(
                    "{} is truncated in place, so a consumer may get a corrupt batch; it cannot be copied: {}",
                    path,
                    e.toString());
            FileRules.deleteIfExists(copy);
            return null;
        }
        FileRules.syncDirectory(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static void write(FileChannel file, int sizeBytes, Path copy) throws IOException {
        try (FileChannel target = FileChannel.open(
                copy, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            // Of the whole file: for readers, zeros may take the place of the removed bytes.
            if (copy.toFile().getUsableSpace() < file.size() + ROOM_FOR_APPENDS_BYTES) {
                throw new IOException("the disk has no room for " + file.size() + " bytes more");
            }
            for (long position = 0; position < sizeBytes; ) {
                long copied = file.transferTo(position, sizeBytes - position, target);
                if (copied == 0) {
                    throw new IOException("it ends before byte " + sizeBytes);
                }
                position += copied;
            }
            FileRules.sync(target, true);
        }
    }
}
