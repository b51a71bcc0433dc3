package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;

/**
 * The first bytes of a file, mapped into memory. The only class that maps, forces and unmaps.
 *
 * <p>A region may be longer than its file: pages beyond the end of the file become readable when the file grows. Access
 * to such a page before that kills the process (SIGBUS), and so does access after {@link #close()}. Users must
 * therefore read only below the end of the data, hold a lease on the {@link Segment}, and obey {@link ColdPages}.
 *
 * <p>On Windows it is a {@link #IS_COPY copy} of the file.
 */
final class MappedRegion implements AutoCloseable {
    private static final FileMapper MAPPER = FileMapper.ofThisSystem();

    /**
     * Whether regions are copies. Then a writer of the file calls {@link #onWritten}, and a writer of the region calls
     * {@link #writeTo}.
     */
    static final boolean IS_COPY = FileRules.OF_WINDOWS;

    private final FileMapper.Mapping mapping;
    private final MappedByteBuffer bytes;

    private MappedRegion(FileMapper.Mapping mapping) {
        this.mapping = mapping;
        this.bytes = mapping.bytes();
    }

    /**
     * Maps the first {@code sizeBytes} bytes. A shorter file is extended (sparse), as by {@link FileChannel#map}; the
     * caller cuts it back if necessary.
     */
    static MappedRegion map(FileChannel channel, MapMode mode, int sizeBytes) throws IOException {
        return new MappedRegion(MAPPER.map(channel, mode, sizeBytes));
    }

    int sizeBytes() {
        return bytes.capacity();
    }

    /** The whole region, big endian. All threads share the buffer, so use absolute positions only. */
    ByteBuffer bytes() {
        return bytes;
    }

    /** A view of some bytes, with its own position. Invalid after {@link #close()}. */
    ByteBuffer view(int position, int sizeBytes) {
        return bytes.slice(position, sizeBytes);
    }

    /** Stores what has been written to the file at {@code position}, as far as the region reaches. */
    void onWritten(ByteBuffer data, long position) {
        if (position < sizeBytes()) {
            bytes.put((int) position, data, data.position(), (int) Math.min(data.remaining(), sizeBytes() - position));
        }
    }

    /** Writes the bytes from {@code start} up to {@code end} (exclusive) to the same place in the file. */
    void writeTo(FileChannel file, int start, int end) throws IOException {
        FileBytes.write(file, bytes.slice(start, end - start), start);
    }

    /** Whether these bytes are in memory; costs a system call. A copy waits for no log directory, so it always is. */
    boolean isLoaded(int position, int sizeBytes) {
        return IS_COPY || bytes.slice(position, sizeBytes).isLoaded();
    }

    /** Writes changed pages of the first {@code sizeBytes} bytes to the disk and waits for it. */
    void force(int sizeBytes) throws IOException {
        if (sizeBytes > 0 && !IS_COPY) {
            try {
                bytes.force(0, sizeBytes);
            } catch (UncheckedIOException e) {
                throw FileRules.syncFailed(new IOException("cannot write a mapped file: " + e.getMessage(), e));
            }
        }
    }

    /** Unmaps the region. No view may be accessed afterwards, and a second call may crash the JVM. */
    @Override
    public void close() {
        MAPPER.unmap(mapping);
    }
}
