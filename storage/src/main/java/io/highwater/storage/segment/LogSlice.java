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
 * <p>The read has brought the bytes into memory. They are available as a mapped {@link #view()} and as a region of the
 * file, which is cheaper to send if {@link #prefersFileRegion()}. Empty slices need not be released, but may be.
 */
public final class LogSlice {
    /** From this size on, sending a region of the file costs less CPU than sending the mapped bytes. */
    public static final int FILE_REGION_MIN_BYTES = 256 << 10;

    /** See {@link #holdForResponse}. */
    public static final int ALWAYS = -1;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final @Nullable Segment segment;

    private final @Nullable MappedBatches batches;
    private final ByteBuffer bytes;
    private final @Nullable Runnable releaseRemote;
    private final long fetchOffset;
    private final long segmentBaseOffset;
    private final int position;
    private final int sizeBytes;

    /** When the read had the bytes in memory, by the {@link PageCacheClock}. */
    private final long loadedAt;

    private final AtomicBoolean released = new AtomicBoolean();

    /** Set before the slice is shared. */
    private boolean isHeld;

    /** Loads the bytes. Takes a lease and a pin of its own, for a caller that has both. */
    static LogSlice in(Segment segment, long fetchOffset, int position, int sizeBytes) throws IOException {
        MappedBatches batches = segment.positions().batchesBelow(Math.max(segment.sizeBytes(), position + sizeBytes));
        batches.require(position, sizeBytes);
        return in(
                segment,
                batches,
                fetchOffset,
                position,
                sizeBytes,
                segment.shape().cache().clock().now());
    }

    /** The same for bytes that were in memory at {@code loadedAt}. */
    static LogSlice in(
            Segment segment, MappedBatches batches, long fetchOffset, int position, int sizeBytes, long loadedAt)
            throws IOException {
        ByteBuffer bytes = batches.view(position, sizeBytes);
        segment.leaseAgain();
        segment.handles().pin();
        return new LogSlice(
                segment, batches, bytes, null, fetchOffset, segment.baseOffset(), position, sizeBytes, loadedAt);
    }

    private LogSlice(
            @Nullable Segment segment,
            @Nullable MappedBatches batches,
            ByteBuffer bytes,
            @Nullable Runnable releaseRemote,
            long fetchOffset,
            long segmentBaseOffset,
            int position,
            int sizeBytes,
            long loadedAt) {
        this.segment = segment;
        this.batches = batches;
        this.bytes = bytes;
        this.loadedAt = loadedAt;
        this.releaseRemote = releaseRemote;
        this.fetchOffset = fetchOffset;
        this.segmentBaseOffset = segmentBaseOffset;
        this.position = position;
        this.sizeBytes = sizeBytes;
    }

    /** A slice without bytes. Segment and position are where they would be, or -1 if unknown. */
    public static LogSlice empty(long fetchOffset, long segmentBaseOffset, int position) {
        return new LogSlice(null, null, NOTHING, null, fetchOffset, segmentBaseOffset, position, 0, 0);
    }

    /** Batches from a remote store. They have no file; {@link #release()} calls {@code release}. */
    public static LogSlice of(long fetchOffset, ByteBuffer batches, Runnable release) {
        return new LogSlice(
                null, null, batches.slice().asReadOnlyBuffer(), release, fetchOffset, -1, -1, batches.remaining(), 0);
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

    /**
     * Whether its segment was deleted, or its log closed, at least {@code file.delete.delay.ms} ago. It can still be read,
     * but may keep the whole segment on the disk.
     */
    public boolean isOverdue() {
        return segment != null && segment.areReadersOverdue();
    }

    /**
     * Asks whether a response may keep this slice until its client has read it. If not, too many segments are kept open
     * in that way, and the caller releases the slice.
     *
     * @param ofResponse how many slices the response has already; {@link #ALWAYS} if it must not be refused
     */
    public boolean holdForResponse(int ofResponse) {
        isHeld = segment != null && segment.handles().hold(ofResponse);
        return isHeld || segment == null;
    }

    /** Whether it is held for a response, while other responses get hardly any room. */
    public boolean holdsUpOthers() {
        return isHeld && inFile(segment).shape().cache().held().areShort();
    }

    /** Whether the slice is so large that a file region is cheaper to send. */
    public boolean prefersFileRegion() {
        return segment != null && sizeBytes >= FILE_REGION_MIN_BYTES;
    }

    /**
     * The bytes, read-only and without a copy; each call returns a new view. Must not be accessed after
     * {@link #release()}. A caller that does not use them immediately must check {@link #isInMemory} first.
     */
    public ByteBuffer view() {
        return bytes.duplicate();
    }

    /**
     * The file to transfer {@link #sizeBytes()} bytes from, beginning at {@link #position()}.
     *
     * @throws IllegalStateException if the slice is empty
     */
    public FileChannel channel() {
        return inFile(batches).channel();
    }

    /** Whether so many bytes from an index of the {@link #view} on are still in memory. Costs nothing at first. */
    public boolean isInMemory(int index, int length) {
        return segment == null
                || segment.shape().cache().clock().isRecent(loadedAt)
                || inFile(batches).areInMemory(position + index, length);
    }

    /** Brings such bytes into memory again. Waits for the disk. */
    public void load(int index, int length) throws IOException {
        inFile(batches).load(position + index, length);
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
            if (isHeld) {
                inFile(segment).handles().endHold();
            }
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
