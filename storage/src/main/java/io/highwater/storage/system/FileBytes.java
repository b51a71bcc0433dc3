package io.highwater.storage.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads and writes files without large hidden buffers. The JDK passes heap memory through a direct buffer of the same
 * size, which the thread then keeps, and a node can have hundreds of disk workers. Any thread. Hot.
 */
public final class FileBytes {
    /** So much of a heap buffer is passed to the JDK at once, and so a thread keeps no more direct memory. */
    static final int SLICE_BYTES = 64 << 10;

    private FileBytes() {}

    /** Reads until the buffer is full or the file ends. Returns how many bytes it has read, or -1 at the end. */
    public static int read(FileChannel file, ByteBuffer target, long position) throws IOException {
        int start = target.position();
        int limit = target.limit();
        try {
            while (target.position() < limit) {
                if (file.read(nextSlice(target, limit), position + target.position() - start) < 0) {
                    return target.position() == start ? -1 : target.position() - start;
                }
            }
            return limit - start;
        } finally {
            target.limit(limit);
        }
    }

    /** Writes all that remains of the buffer, and returns how many bytes that were. */
    public static int write(FileChannel file, ByteBuffer source, long position) throws IOException {
        int start = source.position();
        int limit = source.limit();
        try {
            while (source.position() < limit) {
                file.write(nextSlice(source, limit), position + source.position() - start);
            }
            return limit - start;
        } finally {
            source.limit(limit);
        }
    }

    /** The same at the position of the channel, which it advances. */
    public static void write(FileChannel file, ByteBuffer source) throws IOException {
        int limit = source.limit();
        try {
            while (source.position() < limit) {
                file.write(nextSlice(source, limit));
            }
        } finally {
            source.limit(limit);
        }
    }

    /** As {@link java.nio.file.Files#readAllBytes}, for a regular file. */
    public static byte[] readAll(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            if (file.size() >= Integer.MAX_VALUE) {
                throw new IOException(path + " has " + file.size() + " bytes, too many to read at once");
            }
            byte[] bytes = new byte[(int) file.size()];
            int count = Math.max(0, read(file, ByteBuffer.wrap(bytes), 0));
            return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
        }
    }

    private static ByteBuffer nextSlice(ByteBuffer buffer, int limit) {
        return buffer.isDirect()
                ? buffer
                : buffer.limit(buffer.position() + Math.min(SLICE_BYTES, limit - buffer.position()));
    }
}
