package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * The aborted transactions whose markers lie in a segment, ascending by marker offset. The file is created with the
 * first of them. Read and written through a channel, not mapped: it is rare, and usually small.
 *
 * <p>The file has no checksum, so {@link AbortDigests} are kept in memory: a change of the file misleads no reader.
 *
 * <p>One writer; readers see the entries that are complete.
 */
final class AbortedTxnIndex implements Closeable {
    static final int ENTRY_SIZE = 34;
    private static final short VERSION = 0;

    private static final int ENTRIES_PER_READ = 1024;

    private final long baseOffset;
    private volatile Supplier<Path> path;
    private volatile boolean exists;
    private volatile AbortDigests digests = AbortDigests.NONE;
    private volatile boolean isDistrusted;

    /** Whether the file still has entries that {@link #hideFrom} has dropped. Writer only. */
    private boolean hasHidden;

    private volatile @Nullable FileChannel channel;

    /** {@code exists} tells whether there is a file; the caller has listed the directory anyway. */
    AbortedTxnIndex(Supplier<Path> path, long baseOffset, boolean exists) throws IOException {
        this.path = path;
        this.baseOffset = baseOffset;
        this.exists = exists;
        if (exists) {
            digests = readDigests(Integer.MAX_VALUE);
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
        return digests.entries();
    }

    /** How many entries {@link #collect} may read from that offset on. Does not read the file. */
    int entriesFrom(long offset) {
        AbortDigests known = digests;
        int block = known.firstBlockFrom(offset - baseOffset);
        int skipped = block == known.fullBlocks() ? countBelow(offset - baseOffset, known.rest()) : 0;
        return known.entries() - block * AbortDigests.BLOCK_ENTRIES - skipped;
    }

    /** Whether {@link #collect} can do anything but find nothing. */
    boolean mayAnswer() {
        return entries() > 0 || isDistrusted;
    }

    void distrust() {
        isDistrusted = true;
    }

    /** Of the entries as they were read or written. */
    int checksum() {
        return digests.checksum();
    }

    /** Whether the file no longer has the entries that were read or written. A truncation meanwhile may look so. */
    boolean hasChanged() throws IOException {
        AbortDigests known = digests;
        try {
            AbortDigests stored = known.entries() == 0 ? known : readDigests(known.entries());
            return stored.entries() != known.entries() || stored.checksum() != known.checksum();
        } catch (NoSuchFileException e) {
            return true;
        }
    }

    /** Adds a transaction; marker offsets must ascend. */
    void append(AbortedTxn txn) throws IOException {
        int at = entries();
        long lastOffset = baseOffset + digests.lastOffset();
        if (at > 0 && lastOffset >= txn.lastOffset()) {
            throw new IllegalStateException(
                    txn + " is not above the last one of " + path() + ", at offset " + lastOffset);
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
            FileBytes.write(channel(), buffer, position + buffer.position());
        }
        digests = digests.with(digest(buffer.flip()));
    }

    /**
     * Adds the transactions that overlap [fetchOffset, upperBoundOffset) to {@code found}.
     * @return whether no later segment can hold more of them
     * @throws CorruptRecordException if an entry is not what was read or written
     */
    boolean collect(long fetchOffset, long upperBoundOffset, List<AbortedTxn> found) throws IOException {
        if (isDistrusted) {
            throw new CorruptRecordException(path().getFileName() + " is being replaced by a repair");
        }
        AbortDigests known = digests;
        long from = fetchOffset - baseOffset;
        for (int block = known.firstBlockFrom(from); block <= known.fullBlocks(); block++) {
            boolean isFull = block < known.fullBlocks();
            ByteBuffer stored = isFull ? readBlock(known, block) : readRest(known, from);
            for (int at = 0; at < stored.limit(); at += ENTRY_SIZE) {
                AbortedTxn txn = parse(stored, at);
                if (txn.lastOffset() < fetchOffset) {
                    continue;
                }
                if (txn.firstOffset() < upperBoundOffset) {
                    found.add(txn);
                }
                if (txn.allEndedBelow() >= upperBoundOffset) {
                    return true;
                }
            }
        }
        return false;
    }

    /** New readers see no transaction whose marker is at {@code offset} or later. Call {@link #eraseHidden} next. */
    void hideFrom(long offset) throws IOException {
        AbortDigests known = digests;
        long from = offset - baseOffset;
        if (known.entries() > 0 && known.lastOffset() >= from) {
            digests = below(known, from);
            hasHidden = true;
        }
    }

    void eraseHidden() throws IOException {
        if (hasHidden) {
            channel().truncate((long) entries() * ENTRY_SIZE);
            hasHidden = false;
        }
    }

    private AbortDigests below(AbortDigests known, long from) throws IOException {
        int block = known.firstBlockFrom(from);
        if (known.before(block).lastOffset() + 1 >= from) {
            return known.before(block);
        }
        try {
            long[] all = digestsOf(known, block);
            return known.before(block, Arrays.copyOf(all, countBelow(from, all)));
        } catch (CorruptRecordException | EOFException changed) {
            // Which entries stay is unknown. One that matches nothing lets readers and checks find that.
            return known.before(block, AbortDigests.digest(from - 1, 0));
        }
    }

    void reset() throws IOException {
        digests = AbortDigests.NONE;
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
        for (int i = 0; i < entries(); i++) {
            ByteBuffer stored = read(i, 1);
            AbortedTxn txn = parse(stored, 0);
            if (stored.getShort(0) != VERSION
                    || txn.lastOffset() <= previous
                    || txn.lastOffset() >= endOffset
                    || txn.firstOffset() < 0
                    || txn.firstOffset() > txn.lastOffset()
                    || txn.lastStableOffset() < 0) {
                return false;
            }
            previous = txn.lastOffset();
        }
        return !exists() || channel().size() == (long) entries() * ENTRY_SIZE;
    }

    void force() throws IOException {
        if (exists) {
            FileRules.sync(channel(), true);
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

    private static int countBelow(long relativeOffset, long[] digests) {
        int count = 0;
        while (count < digests.length && AbortDigests.offsetOf(digests[count]) < relativeOffset) {
            count++;
        }
        return count;
    }

    /** Those of a full block are made from the file, and checked. */
    private long[] digestsOf(AbortDigests known, int block) throws IOException {
        return block == known.fullBlocks() ? known.rest() : digests(readBlock(known, block));
    }

    private ByteBuffer readBlock(AbortDigests known, int block) throws IOException {
        ByteBuffer stored = read(block * AbortDigests.BLOCK_ENTRIES, AbortDigests.BLOCK_ENTRIES);
        if (!known.matches(block, digests(stored))) {
            throw new CorruptRecordException("block " + block + " of " + path().getFileName() + " has changed");
        }
        return stored;
    }

    /** The entries behind the full blocks, from a relative offset on. */
    private ByteBuffer readRest(AbortDigests known, long from) throws IOException {
        long[] rest = known.rest();
        int first = countBelow(from, rest);
        int slot = known.fullBlocks() * AbortDigests.BLOCK_ENTRIES + first;
        ByteBuffer stored = read(slot, rest.length - first);
        int changed = Arrays.mismatch(digests(stored), Arrays.copyOfRange(rest, first, rest.length));
        if (changed >= 0) {
            throw new CorruptRecordException(
                    "entry " + (slot + changed) + " of " + path().getFileName() + " has changed");
        }
        return stored;
    }

    private long[] digests(ByteBuffer stored) {
        long[] found = new long[stored.limit() / ENTRY_SIZE];
        Arrays.setAll(found, i -> digest(stored.slice(i * ENTRY_SIZE, ENTRY_SIZE)));
        return found;
    }

    private long digest(ByteBuffer entry) {
        long relative = Math.max(0, Math.min(parse(entry, 0).lastOffset() - baseOffset, Integer.MAX_VALUE));
        return AbortDigests.digest(relative, Crc32C.compute(entry, 0, ENTRY_SIZE));
    }

    /** Opens the file by itself, so that it needs no pin. */
    private AbortDigests readDigests(int maxEntries) throws IOException {
        AbortDigests found = AbortDigests.NONE;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path()), ENTRIES_PER_READ * ENTRY_SIZE)) {
            byte[] entry = new byte[ENTRY_SIZE];
            for (int slot = 0; slot < maxEntries && in.readNBytes(entry, 0, ENTRY_SIZE) == ENTRY_SIZE; slot++) {
                found = found.with(digest(ByteBuffer.wrap(entry)));
            }
        }
        return found;
    }

    private static AbortedTxn parse(ByteBuffer buffer, int at) {
        return new AbortedTxn(
                buffer.getLong(at + 2), buffer.getLong(at + 10), buffer.getLong(at + 18), buffer.getLong(at + 26));
    }

    private ByteBuffer read(int slot, int count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(count * ENTRY_SIZE);
        long position = (long) slot * ENTRY_SIZE;
        while (buffer.hasRemaining()) {
            if (FileBytes.read(channel(), buffer, position + buffer.position()) < 0) {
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
