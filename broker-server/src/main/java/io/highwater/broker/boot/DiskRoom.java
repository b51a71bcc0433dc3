package io.highwater.broker.boot;

import io.highwater.broker.replicas.DiskReserve;
import io.highwater.storage.dir.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Checks before a start that the disks have space for the files that it writes: identity, metadata log and checkpoints.
 */
final class DiskRoom {
    /** Much more than a start writes. With less, a disk counts as full. */
    static final long LEAST_BYTES = 1 << 20;

    private DiskRoom() {}

    /**
     * Checks the disks of all directories, also of those that do not exist yet. On a full disk, it deletes the reserved
     * space that a killed process has left, and the files that are kept aside.
     *
     * @throws StartRefusedException if a disk is still full
     */
    static void check(Collection<Path> directories, long leastBytes) {
        for (Path directory : directories) {
            if (finding(directory, leastBytes) != null) {
                DiskReserve.releaseLeftover(directory);
            }
            String finding = finding(directory, leastBytes);
            if (finding != null) {
                throw new StartRefusedException(finding);
            }
        }
    }

    /**
     * Returns a sentence if there is less free space, otherwise null. Also null if the free space is unknown; then
     * opening the directory will report the reason.
     */
    static @Nullable String finding(Path directory, long leastBytes) {
        Path existing = directory.toAbsolutePath();
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (existing == null) {
            return null;
        }
        try {
            long usableBytes = DiskSpace.of(existing).usableBytes();
            return usableBytes >= leastBytes
                    ? null
                    : "the disk of log directory " + directory + " is full: " + usableBytes
                            + " bytes are free, but a start needs " + leastBytes;
        } catch (IOException e) {
            return null;
        }
    }
}
