package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Brings pages of a mapped file into memory, by reading them through the file. Any thread that may wait for the disk.
 *
 * <p><b>No thread may wait for the disk inside an access to mapped memory.</b> The JVM can pause a thread that is in a
 * system call, but not one that is in a page fault. The next garbage collection would wait for the disk, and all other
 * threads with it. So only {@link MappedBatches} and {@link IndexFile} hand out mapped bytes. Both want to know which
 * bytes will be used, and pass them through this class unless they are known to be in memory.
 *
 * <p>An interrupt closes a file for all its users, so readers of logs are interrupted only if they hang at a stop.
 * These gaps remain:
 *
 * <ul>
 *   <li>A page can be evicted between the check and its use, as when a response waits for a slow client. Without TLS,
 *       the event loop then reads it in a system call, which blocks that loop but no garbage collection.
 *   <li>An append stores its index entries through the mapping, which can wait for the file system's journal.
 *   <li>Cold records are accessed twice, so Linux keeps them as long as the ends of the logs, which they can evict.
 *   <li>Whether a reader is near the end is judged for each log alone, so it can get the wrong workers.
 *   <li>A deleted index has only its mapping. On Windows, faults wait for the disk of the temporary copy.
 * </ul>
 */
final class ColdPages {
    /** Up to this size a copy costs less than a transfer. */
    private static final int COPIED_BYTES = 64 << 10;

    /** Nobody reads it, so all threads may write it at once. */
    private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(COPIED_BYTES);

    /** A transfer to it reads pages without copying them. On other systems it may read nothing. */
    private static final @Nullable Path NULL_DEVICE =
            "Linux".equals(System.getProperty("os.name")) ? Path.of("/dev/null") : null;

    private ColdPages() {}

    /**
     * Waits until the bytes from {@code start} up to {@code end} (exclusive) are in memory.
     *
     * @return {@code end}, or less if the file ends before it
     */
    static int load(FileChannel file, int start, int end) throws IOException {
        try (FileChannel sink = end - start > COPIED_BYTES ? openNullDevice() : null) {
            int position = start;
            while (position < end) {
                int left = end - position;
                long read = sink != null
                        ? file.transferTo(position, left, sink)
                        : file.read(DISCARDED.slice(0, Math.min(left, COPIED_BYTES)), position);
                if (read <= 0) {
                    break;
                }
                position += (int) read;
            }
            return position;
        }
    }

    /** For one load, because an interrupt of its thread may close both channels of a transfer. */
    private static @Nullable FileChannel openNullDevice() {
        try {
            return NULL_DEVICE == null ? null : FileChannel.open(NULL_DEVICE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            return null; // the bytes are copied instead
        }
    }
}
