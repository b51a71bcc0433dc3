package io.highwater.storage.segment;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** Reads that go to the disk, past the page cache. Any thread. */
public final class UncachedFile {
    /** Positions and sizes of reads must be multiples of the file system's block size. This is one of all usual sizes. */
    static final int READ_BYTES = 1 << 20;

    /** Buffers must begin at such a multiple too. With larger blocks, reads fail. */
    private static final int ALIGNMENT_BYTES = 128 << 10;

    /** Only a garbage collection frees such a buffer, and a start may read thousands of files. */
    private static final Queue<ByteBuffer> SPARE_BUFFERS = new ArrayBlockingQueue<>(8);

    private UncachedFile() {}

    /** Whether the file has the {@code expected} bytes at that position; at most {@link #READ_BYTES}. */
    static boolean has(FileChannel uncached, int position, ByteBuffer expected) throws IOException {
        // No heap buffer: the JDK would keep an aligned one for each thread that has read.
        ByteBuffer spare = SPARE_BUFFERS.poll();
        ByteBuffer stored = spare != null
                ? spare
                : ByteBuffer.allocateDirect(READ_BYTES + ALIGNMENT_BYTES).alignedSlice(ALIGNMENT_BYTES);
        try {
            uncached.read(stored.clear().limit(READ_BYTES), position);
            return stored.slice(0, Math.min(stored.position(), expected.remaining()))
                    .equals(expected);
        } finally {
            SPARE_BUFFERS.offer(stored);
        }
    }

    /** Also fails if the system or the file system has no such reads. */
    public static FileChannel open(Path file) throws IOException {
        if (FileRules.OF_WINDOWS) {
            throw new IOException("on Windows, Java never closes a file that it has read past the page cache");
        }
        try {
            // By name, because the compiler warns of every use of the module jdk.unsupported.
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(file, StandardOpenOption.READ, (OpenOption) direct);
        } catch (ReflectiveOperationException | UnsupportedOperationException e) {
            throw new IOException("cannot read " + file + " past the page cache", e);
        }
    }
}
