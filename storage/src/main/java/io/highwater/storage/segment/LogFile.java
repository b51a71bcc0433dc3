package io.highwater.storage.segment;

import io.highwater.scheduling.Clock;
import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.system.OperatingSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment's file of batches: written through the channel, read through a mapping that is longer than the data. Hot.
 *
 * <p><b>The file is never longer than its data.</b> A mapping beyond the end needs a file of that length for a moment,
 * so {@link #mapped} extends the file, maps it, and cuts it back before anything else can write. The pages beyond the
 * end become readable when the file grows. A file that stays extended (as with {@code preallocate}) was tried: Kafka
 * recovers such a directory after a kill, but its dump tool fails with "Found record size 0 smaller than minimum record
 * overhead". Only a crash in that moment, or a {@link #truncate} while there are readers, leaves zeros in the file; a
 * recovery ends the log at them.
 *
 * <p>Owner: the partition's lock, except for {@link #mapped} and reads, which any thread may call on a leased segment.
 *
 * <p>The log may roll while a truncation's zeros are still there. After a crash in that time, Kafka may end the whole
 * log at the zeros. Highwater keeps the later segments.
 */
final class LogFile implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(LogFile.class);

    /** Size of the first mapping of a growing file; each following one is four times as long as needed. */
    private static final int SMALLEST_MAPPING = 16 << 20;

    /**
     * Written in front of the zeros that a truncation leaves if there are readers. It is not a valid batch (its length
     * is 0), so every recovery ends the segment there. This broker recognizes the mark: no records were lost, and the
     * next segment is still part of the log.
     */
    static final long TRUNCATION_MARK = 0xFFC0_70FF_7A11_0000L;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10).asReadOnlyBuffer();

    /** Null while the file is closed. Guarded by this, for writing. */
    private volatile @Nullable FileChannel channel;

    /** Whether {@link #path} still leads to this file. */
    private volatile boolean hasName = true;

    private volatile Supplier<Path> path;
    private final MappingArena arena = new MappingArena();
    private volatile @Nullable MappedRegion region;

    /**
     * Mappings that were replaced by longer ones. Readers may still use them, so they are unmapped with the segment. At
     * most a few.
     */
    private final List<MappedRegion> retired = new ArrayList<>();

    /** Of the files that copies have replaced, for their readers. Guarded by this. */
    private final List<FileChannel> replaced = new ArrayList<>();

    /** Whether one of the {@link #retired} mappings is of such a file, and so keeps its disk space. */
    private volatile boolean mapsReplacedFile;

    /** End of the data in bytes. Guarded by this. */
    private int end;

    /** Length of the file in bytes, at or above {@link #end}. Guarded by this. */
    private int length;

    /** For {@link #takeBack}. Guarded by this. */
    private int lengthBeforeAppend;

    /**
     * Whether the file is longer than its data, because it was truncated while there were readers; see {@link #trim}.
     */
    private volatile boolean hasZeros;

    /** See {@link SegmentCondition#isDamaged}. */
    private volatile boolean damaged;

    /** How often the file was truncated. Guarded by this, for writing. */
    private volatile int truncations;

    /** Whether it was changed since the last sync began. */
    private volatile boolean isUnsynced;

    /** Held by {@link #syncBeforeClose}, which takes away the system's only report of a failure. */
    private final Object syncingBeforeClose = new Object();

    /** Guarded by {@link #syncingBeforeClose}. */
    private @Nullable IOException failureBeforeClose;

    /** No mapping is longer than this, unless the file is. Guarded by this. */
    private int largestSize;

    /** When the file was last changed. Kept here, because a deleted file has no path to ask by. */
    private volatile long modifiedMs;

    private LogFile(Supplier<Path> path, @Nullable FileChannel channel, int length, int largestSize, long modifiedMs) {
        this.modifiedMs = modifiedMs;
        this.path = path;
        this.channel = channel;
        this.end = length;
        this.length = length;
        this.largestSize = largestSize;
    }

    /** Creates the file empty, or only finds its size. {@code largestSize} is the size to which it is expected to grow. */
    static LogFile open(Supplier<Path> name, int largestSize, boolean create) throws IOException {
        Path path = name.get();
        if (create) {
            return over(
                    name,
                    FileChannel.open(
                            path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    largestSize);
        }
        path.getFileSystem().provider().checkAccess(path, AccessMode.READ, AccessMode.WRITE);
        BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
        if (!file.isRegularFile()) {
            throw new IOException(path + " is not a regular file");
        }
        if (file.size() > Integer.MAX_VALUE) {
            throw new IOException(
                    path + " is " + file.size() + " bytes long; a segment has at most " + Integer.MAX_VALUE);
        }
        return new LogFile(
                name,
                null,
                (int) file.size(),
                largestSize,
                file.lastModifiedTime().toMillis());
    }

    /** Uses an open channel to an empty file, and closes it in the end. */
    static LogFile over(Supplier<Path> path, FileChannel channel, int largestSize) {
        return new LogFile(path, channel, 0, largestSize, Clock.SYSTEM.wallMs());
    }

    /** The arena of its mappings, which the segment's indexes share. */
    MappingArena arena() {
        return arena;
    }

    long modifiedMs() {
        return modifiedMs;
    }

    void setModifiedMs(long timeMs) throws IOException {
        Files.setLastModifiedTime(path(), FileTime.fromMillis(timeMs));
        modifiedMs = timeMs;
    }

    Path path() {
        return path.get();
    }

    void movedTo(Path newPath) {
        path = () -> newPath;
    }
    /** Opens the file if necessary. */
    FileChannel channel() throws IOException {
        FileChannel current = channel;
        return current != null ? current : reopen();
    }

    /** From now on the file is not opened again. */
    void forgetName() {
        hasName = false;
    }

    boolean isDamaged() {
        return damaged;
    }

    void markDamaged() {
        damaged = true;
    }

    synchronized int end() {
        return end;
    }

    /** Whether {@link #trim} has something to do. */
    boolean hasZeros() {
        return hasZeros;
    }

    synchronized void expectAtMost(int newLargestSize) {
        largestSize = newLargestSize;
    }

    /**
     * Appends {@code data}. If that fails, readers see none of it.
     *
     * @throws IOException if the disk is full or has failed; the incomplete data was cut off again
     */
    synchronized void append(ByteBuffer data) throws IOException {
        int size = data.remaining();
        try {
            write(data, end);
        } catch (IOException | RuntimeException e) {
            undo(size, e);
            throw e;
        }
        appended(size);
    }

    /** Removes the bytes of the last append, which no reader has seen. */
    synchronized void takeBack(int oldEnd) throws IOException {
        end = oldEnd;
        if (lengthBeforeAppend > end) {
            zero(end, length); // readers from before a truncation may still use these pages
            mark();
            hasZeros = true;
        } else {
            cut();
        }
    }

    /** Memory that covers at least the first {@code end} bytes; those must have been written. */
    MappedRegion mapped(int end) throws IOException {
        MappedRegion current = region;
        return current != null && current.sizeBytes() >= end ? current : map(end);
    }

    synchronized int retiredMappings() {
        return retired.size();
    }

    boolean mapsReplacedFile() {
        return mapsReplacedFile;
    }

    /** Whether {@link #mapped} has nothing to do for so many bytes. */
    boolean isMapped(long sizeBytes) {
        MappedRegion current = region;
        return current != null && current.sizeBytes() >= sizeBytes;
    }

    /** Whether an append finds the partly filled last page in memory, or else the kernel reads it. The file is mapped. */
    boolean isLastPageLoaded(int dataEnd) {
        MappedRegion current = region;
        return dataEnd % OperatingSystem.pageBytes() == 0 || (current != null && current.isLoaded(dataEnd - 1, 1));
    }

    /** Maps the data, and so many bytes that are about to be appended. */
    synchronized void mapAhead(int moreBytes) throws IOException {
        int needed = end + moreBytes;
        if (needed > largestSize) {
            largestSize = Integer.MAX_VALUE; // segment.bytes has been raised
        }
        map(needed);
    }

    /**
     * Removes everything from {@code newEnd} on. The caller has published the new end before.
     *
     * @param leased whether there may be readers of the removed bytes. These are then overwritten with
     *     {@link #TRUNCATION_MARK} and zeros, and {@link #trim} cuts them off later: access to a mapped page beyond the
     *     end of the file kills the process
     */
    synchronized void truncate(int newEnd, boolean leased) throws IOException {
        int version = truncations + 1;
        truncations = version;
        hasZeros = false; // so that readers do not wait for the lock to trim; the caller trims after this if it can
        end = newEnd;
        if (leased) {
            zero(newEnd, length);
            mark();
            hasZeros = length > newEnd;
        } else {
            cut();
            closeReplaced();
        }
    }

    /**
     * Before a {@link #truncate}: goes on in a {@link TruncatedCopy}, if one can be made. Slices and sockets keep the old
     * file, which does not change any more. Waits for the disk, but readers do not.
     */
    void continueInCopy(int newEnd) throws IOException {
        FileChannel old = channel();
        FileChannel copy = TruncatedCopy.replace(path(), old, newEnd);
        if (copy != null) {
            switchTo(copy, old, newEnd);
        }
    }

    private synchronized void switchTo(FileChannel copy, FileChannel old, int newEnd) throws IOException {
        try {
            if (length > newEnd) { // a reader with the old end may yet map the copy
                FileBytes.write(copy, ByteBuffer.allocate(1), length - 1);
            }
        } catch (IOException e) {
            copy.close();
            throw e;
        }
        int version = truncations + 1;
        truncations = version; // a trim that is under way must look for readers again
        replaced.add(old);
        MappedRegion current = region;
        if (current != null) {
            retired.add(current);
            mapsReplacedFile = true;
        }
        region = null;
        channel = copy;
    }

    /** Cuts the zeros off behind the data. There must be no reader from before the truncation. */
    void trim() throws IOException {
        trim(truncations);
    }

    /**
     * As {@link #trim()}, but only if there are no readers. Any thread: meanwhile a new reader may come and the owner
     * may truncate again, and then the new zeros must stay. So the file is cut only if no truncation has happened since
     * the leases were checked.
     */
    void trimZeros(Leases leases) throws IOException {
        boolean done = false;
        while (!done && hasZeros) {
            int truncationsBefore = truncations();
            done = !leases.hasNoReaders() || trim(truncationsBefore);
        }
    }

    /** How often the file was truncated so far. */
    int truncations() {
        return truncations;
    }

    /** Returns false, and does nothing, if the file was truncated since then: there may be readers of the new zeros. */
    synchronized boolean trim(int truncationsBefore) throws IOException {
        if (truncations != truncationsBefore) {
            return false;
        }
        if (length > end && isOpen()) {
            cut();
        }
        closeReplaced();
        return true;
    }

    /** Reads from {@code position} until the buffer is full, or up to {@code end}, without mapping the file. */
    void readInto(ByteBuffer buffer, int position, int end) throws IOException {
        int start = buffer.position();
        buffer.limit(start + Math.min(buffer.remaining(), end - position));
        if (buffer.hasRemaining() && FileBytes.read(channel(), buffer, position) < buffer.limit() - start) {
            throw new IOException(path() + " ends before byte " + end);
        }
    }

    /** Writes the data to the disk and waits for it. Also fails if a {@link #syncBeforeClose} has. */
    void force() throws IOException {
        sync();
        synchronized (syncingBeforeClose) {
            if (failureBeforeClose != null) {
                throw FileRules.syncFailed(failureBeforeClose);
            }
        }
    }

    boolean isUnsynced() {
        return isUnsynced;
    }

    /** Linux forgets a failed write when it evicts the inode of a closed file. So this keeps it for {@link #force}. */
    void syncBeforeClose() {
        synchronized (syncingBeforeClose) {
            try {
                sync();
            } catch (IOException e) {
                failureBeforeClose = e;
                log.error("Cannot sync {}; the next flush of its log fails: {}", path(), e.toString());
            }
        }
    }

    private void sync() throws IOException {
        isUnsynced = false;
        FileRules.sync(channel(), true);
    }

    /** Writes bytes again as they are read now, as far as they are still data. The time of the last change stays. */
    synchronized void rewrite(int position, int sizeBytes) throws IOException {
        if (position >= end) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
        readInto(bytes, position, end);
        FileBytes.write(channel(), bytes.flip(), position);
        if (hasName) {
            setModifiedMs(modifiedMs);
        }
    }

    /** Closes its mappings until they are needed again; there must be no readers. */
    synchronized void unmap() {
        MappedRegion current = region;
        if (current != null) {
            region = null;
            current.close();
        }
        retired.forEach(MappedRegion::close);
        retired.clear();
        mapsReplacedFile = false;
    }

    /** Unmaps and closes the file until it is needed again; there must be no readers. */
    @Override
    public synchronized void close() throws IOException {
        unmap();
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
        closeReplaced();
    }

    private void closeReplaced() throws IOException {
        while (!replaced.isEmpty()) {
            replaced.removeLast().close();
        }
    }

    private boolean isOpen() {
        FileChannel current = channel;
        return current != null && current.isOpen();
    }

    private synchronized FileChannel reopen() throws IOException {
        FileChannel current = channel;
        if (current == null) {
            if (!hasName) {
                throw new NoSuchFileException(path().toString(), null, "the segment is no longer part of an open log");
            }
            restoreLength();
            current = FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE);
            channel = current;
        }
        return current;
    }

    /** If something else has cut or removed the file, zeros take the place of the lost bytes: checks find those. */
    private void restoreLength() throws IOException {
        if (Files.notExists(path()) || Files.size(path()) < length) {
            try (FileChannel file = FileChannel.open(path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (length > 0) {
                    damaged = true;
                    FileBytes.write(file, ByteBuffer.allocate(1), length - 1);
                }
            }
        }
    }

    private synchronized MappedRegion map(int needed) throws IOException {
        MappedRegion current = region;
        if (current != null && current.sizeBytes() >= needed) {
            return current;
        }
        long ahead = Math.max(4L * needed, SMALLEST_MAPPING);
        int size = (int) Math.max(length, Math.min(ahead, largestSize));
        MappedRegion longer;
        try {
            longer = MappedRegion.map(this::path, channel(), MapMode.READ_ONLY, size, arena);
        } finally {
            if (size > length && isOpen()) {
                channel().truncate(length);
            }
        }
        if (current != null) {
            retired.add(current);
        }
        region = longer;
        return longer;
    }

    /** Returns how many bytes were written. */
    private int write(ByteBuffer data, long position) throws IOException {
        int written = FileBytes.write(channel(), data, position);
        isUnsynced = true;
        MappedRegion current = region;
        if (MappedRegion.IS_COPY && current != null) {
            ByteBuffer bytes = data.slice(data.position() - written, written);
            current.onWritten(bytes, position);
            retired.forEach(older -> older.onWritten(bytes, position));
        }
        return written;
    }

    private void appended(int size) throws IOException {
        modifiedMs = Clock.SYSTEM.wallMs();
        lengthBeforeAppend = length;
        end += size;
        if (end >= length) {
            length = end;
            hasZeros = false;
        } else {
            mark();
        }
    }

    private void mark() throws IOException {
        ByteBuffer mark = ByteBuffer.allocate(Long.BYTES).putLong(0, TRUNCATION_MARK);
        mark.limit(Math.min(Long.BYTES, length - end));
        write(mark, end);
    }

    private void undo(int size, Exception cause) {
        try {
            if (length > end) {
                zero(end, Math.min(length, end + size));
            }
            channel().truncate(length);
        } catch (IOException e) {
            cause.addSuppressed(e); // harmless: readers stop at the published end, and a recovery ends the log there
        }
    }

    private void cut() throws IOException {
        channel().truncate(end);
        length = end;
        hasZeros = false;
    }

    private void zero(int from, int to) throws IOException {
        for (int position = from; position < to; ) {
            ByteBuffer zeros = ZEROS.duplicate();
            zeros.limit(Math.min(zeros.capacity(), to - position));
            position += write(zeros, position);
        }
    }
}
