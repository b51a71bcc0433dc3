package io.highwater.storage.segment;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions whose markers lie in a segment, ascending by marker offset. The file is created with the
 * first of them. Read and written through a channel, not mapped: it is rare and small.
 *
 * <p>One writer; readers see the entries that are complete.
 */
final class AbortedTxnIndex implements Closeable {
    static final int ENTRY_SIZE = 34;
    private static final short VERSION = 0;

    private final long baseOffset;
    private volatile Supplier<Path> path;
    private volatile boolean exists;
    private volatile int entries;

    /** Number of truncations: a reader that finds it changed may have read beyond the end. */
    private volatile int truncations;

    private volatile @Nullable FileChannel channel;

    /** {@code exists} tells whether there is a file; the caller has listed the directory anyway. */
    AbortedTxnIndex(Supplier<Path> path, long baseOffset, boolean exists) throws IOException {
        this.path = path;
        this.baseOffset = baseOffset;
        this.exists = exists;
        if (exists) {
            entries = (int) (Files.size(path()) / ENTRY_SIZE);
        }
    }

    Path path() {
        return path.get();
    }

    /** Whether there is a file; without one there is nothing to rename or delete. */
    boolean exists() {
        return exists;
    }

    boolean isOpen() {
        return channel != null;
    }

    /** Opens the file, or creates it. */
    void open() throws IOException {
        channel();
    }

    void movedTo(Path newPath) {
        path = () -> newPath;
    }

    int entries() {
        return entries;
    }

    /** Adds a transaction; marker offsets must ascend. */
    void append(AbortedTxn txn) throws IOException {
        int at = entries;
        if (at > 0 && entry(at - 1).lastOffset() >= txn.lastOffset()) {
            throw new IllegalStateException(txn + " is not above the last one of " + path() + ", " + entry(at - 1));
        }
        ByteBuffer buffer = ByteBuffer.allocate(ENTRY_SIZE);
        buffer.putShort(VERSION)
                .putLong(txn.producerId())
                .putLong(txn.firstOffset())
                .putLong(txn.lastOffset())
                .putLong(txn.lastStableOffset())
                .flip();
        long position = (long) at * ENTRY_SIZE;
        while (buffer.hasRemaining()) {
            channel().write(buffer, position + buffer.position());
        }
        entries = at + 1;
    }

    /**
     * Adds the transactions that overlap [fetchOffset, upperBoundOffset) to {@code found}.
     *
     * @return whether no later segment can hold more of them
     */
    boolean collect(long fetchOffset, long upperBoundOffset, List<AbortedTxn> found) throws IOException {
        int version = truncations;
        try {
            return collect(fetchOffset, upperBoundOffset, entries, found);
        } catch (IOException e) {
            if (truncations != version) {
                return false; // the records in question were truncated as well
            }
            throw e;
        }
    }

    private boolean collect(long fetchOffset, long upperBoundOffset, int count, List<AbortedTxn> found)
            throws IOException {
        for (int i = firstEndingFrom(fetchOffset, count); i < count; i++) {
            AbortedTxn txn = entry(i);
            if (txn.firstOffset() < upperBoundOffset) {
                found.add(txn);
            }
            if (txn.lastStableOffset() >= upperBoundOffset) {
                return true;
            }
        }
        return false;
    }

    /** Drops transactions whose marker is at {@code offset} or later. */
    void truncateTo(long offset) throws IOException {
        int kept = firstEndingFrom(offset, entries);
        if (kept < entries) {
            truncated(kept);
            channel().truncate((long) kept * ENTRY_SIZE);
        }
    }

    void reset() throws IOException {
        truncated(0);
        if (exists()) {
            channel().truncate(0);
        }
    }

    /**
     * Whether the entries are plausible: known version, offsets inside this segment, ascending. An incomplete entry at
     * the end counts as damage.
     *
     * @param endOffset of the segment (exclusive), as far as it is known
     */
    boolean isPlausible(long endOffset) throws IOException {
        long previous = baseOffset - 1;
        for (int i = 0; i < entries; i++) {
            AbortedTxn txn = entry(i);
            if (read(i).getShort(0) != VERSION
                    || txn.lastOffset() <= previous
                    || txn.lastOffset() >= endOffset
                    || !isWithin(txn.firstOffset(), txn.lastOffset())
                    || !isWithin(txn.lastStableOffset(), txn.lastOffset() + 1)) {
                return false;
            }
            previous = txn.lastOffset();
        }
        return !exists() || channel().size() == (long) entries * ENTRY_SIZE;
    }

    private static boolean isWithin(long offset, long largest) {
        return offset >= 0 && offset <= largest;
    }

    void force() throws IOException {
        if (exists) {
            channel().force(true);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        FileChannel current = channel;
        channel = null;
        if (current != null) {
            current.close();
        }
    }

    private void truncated(int kept) {
        entries = kept; // before the counter, or a reader could take the old number for valid after the truncation
        int version = truncations + 1; // one writer
        truncations = version;
    }

    private int firstEndingFrom(long offset, int count) throws IOException {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(middle).lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private AbortedTxn entry(int slot) throws IOException {
        ByteBuffer buffer = read(slot);
        return new AbortedTxn(buffer.getLong(2), buffer.getLong(10), buffer.getLong(18), buffer.getLong(26));
    }

    private ByteBuffer read(int slot) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(ENTRY_SIZE);
        long position = (long) slot * ENTRY_SIZE;
        while (buffer.hasRemaining()) {
            if (channel().read(buffer, position + buffer.position()) < 0) {
                throw new EOFException("entry " + slot + " is beyond the end of " + path());
            }
        }
        return buffer.flip();
    }

    private synchronized FileChannel channel() throws IOException {
        FileChannel current = channel;
        if (current == null) {
            current = exists
                    ? FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE)
                    : FileChannel.open(
                            path(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            channel = current;
            exists = true;
        }
        return current;
    }
}
