package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The first bytes of a file, mapped into memory. The only class that maps, forces and unmaps.
 *
 * <p>A region may be longer than its file: pages beyond the end of the file become readable when the file grows. Access
 * to such a page before that is a SIGBUS, which the JVM throws later as an {@link InternalError}, or which kills the
 * process. Users must therefore read only below the end of the data, hold a lease on the {@link Segment}, and obey
 * {@link ColdPages}.
 *
 * <p>On Windows it is a {@link #IS_COPY copy} of the file.
 */
final class MappedRegion implements AutoCloseable {
    /**
     * Whether regions are copies. Then a writer of the file calls {@link #onWritten}, and a writer of the region calls
     * {@link #writeTo}.
     */
    static final boolean IS_COPY = FileRules.OF_WINDOWS;

    private final Supplier<Path> path;
    private final MappingArena arena;
    private final MappedByteBuffer bytes;
    private volatile boolean isClosed;

    private MappedRegion(Supplier<Path> path, MappingArena arena, MemorySegment memory) {
        this.path = path;
        this.arena = arena;
        this.bytes = (MappedByteBuffer) memory.asByteBuffer();
    }

    /**
     * Maps the first {@code sizeBytes} bytes. A shorter file is extended (sparse), as by {@link FileChannel#map}; the
     * caller cuts it back if necessary.
     */
    static MappedRegion map(Supplier<Path> path, FileChannel channel, MapMode mode, int sizeBytes, MappingArena arena)
            throws IOException {
        Arena shared = arena.acquire();
        try {
            if (!IS_COPY) {
                return new MappedRegion(path, arena, channel.map(mode, 0, sizeBytes, shared));
            }
            FileChannel copy = MappedCopy.newFile();
            arena.closeAfterUnmapping(copy);
            return new MappedRegion(path, arena, MappedCopy.map(channel, copy, mode, sizeBytes, shared));
        } catch (IOException | RuntimeException | Error e) {
            arena.release();
            throw e;
        }
    }

    int sizeBytes() {
        return bytes.capacity();
    }

    /** The whole region, big endian. All threads share the buffer, so use absolute positions only. */
    ByteBuffer bytes() {
        return open();
    }

    private MappedByteBuffer open() {
        if (isClosed) {
            throw new IllegalStateException("the mapping of " + path.get() + " is used after it was closed");
        }
        return bytes;
    }

    /** A view of some bytes, with its own position. Invalid after {@link #close()}. */
    ByteBuffer view(int position, int sizeBytes) {
        return open().slice(position, sizeBytes);
    }

    /** Stores what has been written to the file at {@code position}, as far as the region reaches. */
    void onWritten(ByteBuffer data, long position) {
        if (position < sizeBytes()) {
            open().put((int) position, data, data.position(), (int) Math.min(data.remaining(), sizeBytes() - position));
        }
    }

    /** Writes the bytes from {@code start} up to {@code end} (exclusive) to the same place in the file. */
    void writeTo(FileChannel file, int start, int end) throws IOException {
        FileBytes.write(file, open().slice(start, end - start), start);
    }

    /** Whether these bytes are in memory; costs a system call. A copy waits for no log directory, so it always is. */
    boolean isLoaded(int position, int sizeBytes) {
        return IS_COPY || open().slice(position, sizeBytes).isLoaded();
    }

    /** Writes changed pages of the first {@code sizeBytes} bytes to the disk and waits for it. */
    void force(int sizeBytes) throws IOException {
        if (sizeBytes > 0 && !IS_COPY) {
            try {
                open().force(0, sizeBytes);
            } catch (UncheckedIOException e) {
                throw FileRules.syncFailed(new IOException("cannot write a mapped file: " + e.getMessage(), e));
            }
        }
    }

    /**
     * Unmaps the region, with the last one of its arena. From then on, access to an earlier view throws the JDK's {@link
     * IllegalStateException}. A second call does nothing.
     */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            arena.release();
        }
    }
}
