package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read: consecutive batches of one segment; a size limit may have cut the last one. It is a lease:
 * until {@link #release()} the bytes stay mapped and the file stays open, even if the segment is deleted. Can be read
 * from any thread, and must be released once, by any thread.
 *
 * <p>The bytes are available as a mapped {@link #view()} and as a region of the file, which is cheaper to send if
 * {@link #prefersFileRegion()}. Empty slices need not be released, but may be.
 */
public final class LogSlice {
    /** From this size on, sending a region of the file costs less CPU than sending the mapped bytes. */
    public static final int FILE_REGION_MIN_BYTES = 256 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final @Nullable Segment segment;

    // Those of the time of the read: a truncation may put a copy into the file's place.
    private final @Nullable FileChannel channel;
    private final @Nullable MappedRegion mapping;

    private final ByteBuffer remote;
    private final @Nullable Runnable releaseRemote;
    private final long fetchOffset;
    private final long segmentBaseOffset;
    private final int position;
    private final int sizeBytes;
    private final AtomicBoolean released = new AtomicBoolean();

    /** Takes a lease and a pin of its own, for a caller that has both. */
    static LogSlice in(Segment segment, long fetchOffset, int position, int sizeBytes) throws IOException {
        FileChannel channel = segment.logFile().channel();
        MappedRegion mapping = segment.logFile().mapped(position + sizeBytes);
        segment.leaseAgain();
        segment.handles().pin();
        return new LogSlice(
                segment, channel, mapping, NOTHING, null, fetchOffset, segment.baseOffset(), position, sizeBytes);
    }

    private LogSlice(
            @Nullable Segment segment,
            @Nullable FileChannel channel,
            @Nullable MappedRegion mapping,
            ByteBuffer remote,
            @Nullable Runnable releaseRemote,
            long fetchOffset,
            long segmentBaseOffset,
            int position,
            int sizeBytes) {
        this.segment = segment;
        this.channel = channel;
        this.mapping = mapping;
        this.remote = remote;
        this.releaseRemote = releaseRemote;
        this.fetchOffset = fetchOffset;
        this.segmentBaseOffset = segmentBaseOffset;
        this.position = position;
        this.sizeBytes = sizeBytes;
    }

    /** A slice without bytes. Segment and position are where they would be, or -1 if unknown. */
    public static LogSlice empty(long fetchOffset, long segmentBaseOffset, int position) {
        return new LogSlice(null, null, null, NOTHING, null, fetchOffset, segmentBaseOffset, position, 0);
    }

    /** Batches from a remote store. They have no file; {@link #release()} calls {@code release}. */
    public static LogSlice of(long fetchOffset, ByteBuffer batches, Runnable release) {
        return new LogSlice(
                null,
                null,
                null,
                batches.slice().asReadOnlyBuffer(),
                release,
                fetchOffset,
                -1,
                -1,
                batches.remaining());
    }

    /** The requested offset. The first batch contains it or, if none does, is the first one behind it. */
    public long fetchOffset() {
        return fetchOffset;
    }

    /** Base offset of the segment that holds the bytes. */
    public long segmentBaseOffset() {
        return segmentBaseOffset;
    }

    /** Position of the first byte in the segment's file. */
    public int position() {
        return position;
    }

    /** Number of bytes; 0 if there is nothing to read. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Whether there is nothing to read. */
    public boolean isEmpty() {
        return sizeBytes == 0;
    }

    /** Whether a truncation has removed some of the bytes since the read. They may become zeros. */
    public boolean isTruncated() {
        return segment != null && segment.sizeBytes() < (long) position + sizeBytes;
    }

    /** Whether the slice is so large that a file region is cheaper to send. */
    public boolean prefersFileRegion() {
        return segment != null && sizeBytes >= FILE_REGION_MIN_BYTES;
    }

    /**
     * The bytes, read-only and without a copy; each call returns a new view. Must not be accessed after
     * {@link #release()}.
     *
     * @throws IOException if the file cannot be mapped
     */
    public ByteBuffer view() throws IOException {
        return segment == null ? remote.duplicate() : inFile(mapping).view(position, sizeBytes);
    }

    /**
     * The file to transfer {@link #sizeBytes()} bytes from, beginning at {@link #position()}.
     *
     * @throws IllegalStateException if the slice is empty
     */
    public FileChannel channel() {
        return inFile(channel);
    }

    /**
     * Whether the bytes are probably in memory, so that an event loop may read them. Costs nothing near the end of the
     * log, and a system call (2-40 us) elsewhere.
     *
     * @throws IOException if the file cannot be mapped
     */
    public boolean hot() throws IOException {
        return segment == null
                || segment.hotTail().coversPosition(position)
                || inFile(mapping).isLoaded(position, sizeBytes);
    }

    /**
     * Reads the bytes into memory; for a disk worker.
     *
     * @throws IOException if the file cannot be mapped
     */
    public void load() throws IOException {
        if (segment != null) {
            inFile(mapping).load(position, sizeBytes);
        }
    }

    /**
     * Returns the lease.
     *
     * @throws IllegalStateException if it was returned before
     */
    public void release() {
        if (segment == null && releaseRemote == null) {
            return;
        }
        if (!released.compareAndSet(false, true)) {
            throw new IllegalStateException("released twice: " + this);
        }
        if (releaseRemote != null) {
            releaseRemote.run();
        } else {
            inFile(segment).handles().unpin();
            inFile(segment).release();
        }
    }

    private <T> T inFile(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("an empty slice has no file: " + this);
        }
        return part;
    }

    @Override
    public String toString() {
        return "LogSlice(offset " + fetchOffset + ", segment " + segmentBaseOffset + ", " + sizeBytes + " bytes at "
                + position + (released.get() ? ", released)" : ")");
    }
}
