package io.highwater.storage.segment;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the pages of a file that a failed sync has lost, and writes them again. The system marks such pages as clean:
 * reads show them, the next sync succeeds without them, and they are gone after a reboot. That outlasts the process
 * that saw the failure. For a recovery, while nothing else changes the file.
 *
 * <p>A log's unflushed segments are checked after a failed sync, also in a new process. A log with
 * {@code flush.messages} or with transactions is checked after every crash, which reads those segments a second time.
 * Where the file system has no reads past the page cache, the segments are written again as a whole.
 * Pages that the system has dropped before are lost on this replica. The metadata log gets no such check.
 */
final class LostPages {
    private static final Logger log = LoggerFactory.getLogger(LostPages.class);
    private static final int CHUNK_BYTES = UncachedFile.READ_BYTES;

    private final LogFile file;
    private final Disk disk;

    /** Opens a file for reads past the page cache. */
    interface Disk {
        FileChannel open(Path file) throws IOException;
    }

    private enum Chunk {
        SAME,
        DIFFERENT,
        UNREADABLE
    }

    LostPages(LogFile file, Disk disk) {
        this.file = file;
        this.disk = disk;
    }

    /** When this returns, a sync that succeeds covers the whole file. Writes only what it cannot find on the disk. */
    void rewrite() throws IOException {
        int end = file.end();
        if (end == 0) {
            return;
        }
        try (FileChannel uncached = tryToOpen()) {
            List<Integer> rewritten = new ArrayList<>();
            boolean hasLacked = false;
            for (long position = 0; position < end; position += CHUNK_BYTES) {
                Chunk chunk = compare(uncached, (int) position);
                if (chunk != Chunk.SAME) {
                    file.rewrite((int) position, (int) Math.min(CHUNK_BYTES, end - position));
                    rewritten.add((int) position);
                    hasLacked |= chunk == Chunk.DIFFERENT;
                }
            }
            if (!rewritten.isEmpty()) {
                file.force();
                confirm(uncached, rewritten);
            }
            if (hasLacked) {
                log.warn("The disk lacked parts of {}; they are written again", file.path());
            }
        }
    }

    /** A file system may take a page that it has lost for one that needs no new block. */
    private void confirm(@Nullable FileChannel uncached, List<Integer> rewritten) throws IOException {
        for (int position : rewritten) {
            if (compare(uncached, position) == Chunk.DIFFERENT) {
                throw new SyncFailedException("the disk does not keep " + file.path() + " from byte " + position
                        + " on, although it was written again; mount the file system anew");
            }
        }
    }

    private @Nullable FileChannel tryToOpen() {
        try {
            return disk.open(file.path());
        } catch (IOException e) {
            log.debug("{} is written again as a whole: {}", file.path(), e.toString());
            return null;
        }
    }

    private Chunk compare(@Nullable FileChannel uncached, int position) {
        int size = Math.min(CHUNK_BYTES, file.end() - position);
        if (uncached == null) {
            return Chunk.UNREADABLE;
        }
        ByteBuffer cached = ByteBuffer.allocate(size);
        try {
            file.readInto(cached, position, position + size);
            return UncachedFile.has(uncached, position, cached.flip()) ? Chunk.SAME : Chunk.DIFFERENT;
        } catch (IOException e) {
            return Chunk.UNREADABLE; // as a block of a thin volume may be that was never written
        }
    }
}
