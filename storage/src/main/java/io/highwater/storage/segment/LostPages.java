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
 * that saw the failure. Any thread with a pin, also during appends and truncations.
 */
final class LostPages {
    private static final Logger log = LoggerFactory.getLogger(LostPages.class);
    private static final int CHUNK_BYTES = UncachedFile.READ_BYTES;

    private final LogFile file;
    private final Disk disk;

    /** Later bytes are written by this log, which sees their failures itself. */
    private final int end;

    /** The system reports a failure once, and a second caller must not miss it. Guarded by this. */
    private @Nullable SyncFailedException failure;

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
        this.end = file.end();
    }

    /** When this returns, a sync that succeeds covers the whole file. Writes only what it cannot find on the disk. */
    synchronized void rewrite() throws IOException {
        if (failure != null) {
            throw failure;
        }
        if (end == 0) {
            return;
        }
        try (FileChannel uncached = tryToOpen()) {
            List<Integer> rewritten = new ArrayList<>();
            for (long position = 0; position < end; position += CHUNK_BYTES) {
                if (compare(uncached, (int) position) != Chunk.SAME) {
                    file.rewrite((int) position, (int) Math.min(CHUNK_BYTES, end - position));
                    rewritten.add((int) position);
                }
            }
            if (!rewritten.isEmpty()) {
                file.force();
                confirm(uncached, rewritten);
            }
        } catch (SyncFailedException e) {
            failure = e;
            throw e;
        }
    }

    /** A file system may take a page that it has lost for one that needs no new block. */
    private void confirm(@Nullable FileChannel uncached, List<Integer> rewritten) throws IOException {
        for (int position : rewritten) {
            int truncations = file.truncations();
            if (compare(uncached, position) == Chunk.DIFFERENT && file.truncations() == truncations) {
                throw new SyncFailedException("the disk does not keep " + file.path() + " from byte " + position
                        + " on, although it was written again; mount the file system anew");
            }
        }
        if (uncached != null) {
            log.warn(
                    "The disk lacked parts of {}, from byte {} on; they are written again",
                    file.path(),
                    rewritten.get(0));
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
        int size = Math.min(CHUNK_BYTES, Math.min(end, file.end()) - position);
        if (size <= 0) {
            return Chunk.SAME; // truncated meanwhile
        }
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
