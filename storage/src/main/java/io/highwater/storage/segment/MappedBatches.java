package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The only way to the mapped batches of a segment. What is not in its {@link HotTail} is loaded before it is handed
 * out, as {@link ColdPages} demands. For one read, by one thread at a time, with a pin. Hot.
 */
final class MappedBatches {
    /** The least that is loaded, which usually has all headers between two entries of the offset index. */
    private static final int STEP_BYTES = 8 << 10;

    /** More than the kernel usually reads ahead. */
    private static final int BEYOND_READ_AHEAD_BYTES = 16 << 20;

    private final HotTail hotTail;
    private final PageCacheClock clock;
    private final int end;

    // Those of the time of the read: a truncation may put a copy into the file's place.
    private final FileChannel channel;
    private final MappedRegion region;

    // What the last call has left in memory.
    private int loadedStart;
    private int loadedEnd;

    /** @param end the bytes of the file that may be read */
    MappedBatches(LogFile file, HotTail hotTail, PageCacheClock clock, int end) throws IOException {
        this.channel = file.channel();
        this.region = file.mapped(end);
        this.hotTail = hotTail;
        this.clock = clock;
        this.end = end;
    }

    int end() {
        return end;
    }

    FileChannel channel() {
        return channel;
    }

    /** The caller knows that all bytes from this position on are in memory. */
    void assumeLoadedFrom(int position) {
        loadedStart = position;
        loadedEnd = end;
    }

    /** The whole mapping, of which only the header at this position may be read. */
    ByteBuffer header(int position) throws IOException {
        require(position, Math.min(BatchHeader.SIZE, end - position));
        return region.bytes();
    }

    /** Some bytes, for use at once. */
    ByteBuffer view(int position, int sizeBytes) throws IOException {
        require(position, sizeBytes);
        return region.view(position, sizeBytes);
    }

    /**
     * Whether one of the whole batches between two positions is wanted. Loads them one by one.
     *
     * @throws CorruptRecordException if a batch has an impossible length
     */
    boolean anyMatch(int from, int to, Predicate<RecordBatch> wanted) throws IOException {
        int position = from;
        while (position < to) {
            int size = BatchScan.sizeAt(this, position, to);
            // Without a size, the iterator tells a bad header from a batch that is cut off.
            ByteBuffer bytes = view(position, size < 0 ? Math.min(BatchHeader.SIZE, to - position) : size);
            BatchIterator batch = new BatchIterator(MemoryRecords.readableRecords(bytes));
            if (!batch.hasNext() || size < 0) {
                return false;
            }
            if (wanted.test(batch.next())) {
                return true;
            }
            position += size;
        }
        return false;
    }

    /** Whether some bytes are in memory now; costs a system call. */
    boolean areInMemory(int position, int sizeBytes) {
        return region.isLoaded(position, sizeBytes);
    }

    /**
     * Reads some bytes through the file.
     *
     * @throws CorruptRecordException if something else has cut the file
     */
    void load(int position, int sizeBytes) throws IOException {
        int wantedEnd = position + Math.min(Math.max(sizeBytes, STEP_BYTES), end - position);
        int reached = ColdPages.load(channel, position, wantedEnd);
        clock.onCached(reached - position);
        if (reached < position + sizeBytes) {
            throw new CorruptRecordException("the file of a segment ends before byte " + (position + sizeBytes));
        }
        loadedStart = position;
        loadedEnd = reached;
    }

    /** Loads some bytes, unless they are in memory. */
    void require(int position, int sizeBytes) throws IOException {
        if (position >= loadedStart && position + sizeBytes <= loadedEnd) {
            return;
        }
        if (hotTail.beforePosition(position) != null) {
            assumeLoadedFrom(position);
        } else if (sizeBytes > STEP_BYTES && isCached(position, sizeBytes)) {
            loadedStart = position;
            loadedEnd = position + sizeBytes;
        } else {
            load(position, sizeBytes);
        }
    }

    /**
     * Bytes that the kernel has only just read ahead do not count. Their first reader is made to read further ahead,
     * and that must be no event loop.
     */
    boolean isCached(int position, int sizeBytes) {
        int beyond = (int) Math.min((long) position + sizeBytes + BEYOND_READ_AHEAD_BYTES, end) - 1;
        return areInMemory(beyond, 1) && areInMemory(position, sizeBytes);
    }
}
