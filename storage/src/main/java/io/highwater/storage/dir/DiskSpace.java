package io.highwater.storage.dir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * The size of a file system.
 *
 * @param usableBytes what can still be written
 * @param totalBytes all of it
 */
public record DiskSpace(long usableBytes, long totalBytes) {
    private static final long LEFT_FREE_BYTES = 1L << 30;

    /**
     * Asks the file system of a directory. {@link Files#getFileStore} would also look for its mount point, which a
     * chroot may not have.
     *
     * @throws IOException if the directory is missing, or its disk does not answer
     */
    public static DiskSpace of(Path directory) throws IOException {
        File file = directory.toFile();
        DiskSpace space = new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
        if (space.totalBytes == 0) {
            Files.readAttributes(directory, BasicFileAttributes.class); // throws the reason, which File does not tell
        }
        return space;
    }

    /** What is free beyond 1 GiB, or half of a smaller disk. If it is negative, no file that can go should stay. */
    public long spareBytes() {
        return usableBytes - Math.min(LEFT_FREE_BYTES, totalBytes / 2);
    }
}
