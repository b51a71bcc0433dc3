package io.highwater.storage.segment;

import io.highwater.scheduling.Clock;
import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.system.OperatingSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The mapped file of an offset or time index: entries of equal size, of which the first {@link #entries()} are valid.
 * Mapped at first use, so that a log of a thousand segments opens without a thousand mappings.
 *
 * <p>While its segment is active the file has its full size, with zeros behind the entries, as in Kafka. On a full
 * disk, a store into a mapped page without disk space would kill the process. {@link #reserve} therefore first writes
 * zeros to each page through the channel, which throws an {@link IOException} if the disk is full.
 *
 * <p>One writer; readers may read at any time, up to the number of entries that they have read before. If the index is
 * truncated meanwhile, they may find zeros; the log then repeats their read.
 */
final class IndexFile {
    /** The reserved space doubles, by at most this much, so that few appends have to wait for it. */
    private static final int MAX_RESERVE_STEP = 256 << 10;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(4 << 10).asReadOnlyBuffer();

    /** For so long, the pages around the last entry are taken to be in memory without asking again. */
    private static final long END_LOADED_NANOS = PageCacheClock.LIFE_NANOS / 2;

    private final int entrySize;
    private final int pageBytes;
    private final MappingArena arena;
    private volatile Supplier<Path> path;
    private volatile @Nullable MappedRegion region;
    private volatile int entries;

    /** Whether the file was mapped and closed before: its entries are counted, and may be unflushed. */
    private volatile boolean wasMapped;

    /** Readers go on with what is left, which is valid but slow. */
    private volatile boolean wasFoundShort;

    /** Below this the file has disk space for its pages. Writer only. */
    private int reservedBytes;

    /** The entries beyond {@link #entries} that the file still has. Writer only. */
    private int hiddenEntries;

    /**
     * Mappings that were replaced by longer ones. Readers may still use them, so they are unmapped with the segment.
     */
    private final List<MappedRegion> retired = new ArrayList<>();

    /** Null unless the writer has found the end in memory. */
    private volatile @Nullable LoadedEnd loadedEnd;

    private record LoadedEnd(int start, int end, long atNanos) {}

    IndexFile(Supplier<Path> path, int entrySize, MappingArena arena) {
        this(path, entrySize, arena, OperatingSystem.pageBytes());
    }

    IndexFile(Supplier<Path> path, int entrySize, MappingArena arena, int pageBytes) {
        this.arena = arena;
        this.pageBytes = pageBytes;
        this.path = path;
        this.entrySize = entrySize;
    }

    Path path() {
        return path.get();
    }

    void movedTo(Path newPath) {
        path = () -> newPath;
    }

    /** Creates or resets the file: no entries, {@code maxBytes} long (rounded down to whole entries). */
    synchronized void create(int maxBytes) throws IOException {
        retire();
        wasFoundShort = false;
        entries = 0;
        reservedBytes = 0;
        try (FileChannel channel = open()) {
            channel.truncate(0);
            region = map(channel, wholeEntries(maxBytes));
        }
    }

    /** Extends a trimmed file to its full length again, so that entries can be added. */
    synchronized void extend(int maxBytes) throws IOException {
        int size = Math.max(wholeEntries(maxBytes), entries() * entrySize);

        try (RandomAccessFile file = new RandomAccessFile(path().toFile(), "rw")) {
            // A trimmed file has no blocks for the rest of its last page.
            int used = entries * entrySize;
            writeZeros(file.getChannel(), used, Math.min(roundUpToPage(used), size));
            file.setLength(size);
            if (mapped().sizeBytes() != size) {
                MappedRegion longer = map(file.getChannel(), size);
                retire();
                region = longer;
            }
        }
    }

    /** Cuts the file off after the last entry. The mapping stays, so no reader may have counted more entries. */
    synchronized void trim() throws IOException {
        mapped();
        try (FileChannel channel = FileChannel.open(path(), StandardOpenOption.WRITE)) {
            channel.truncate((long) entries * entrySize);
        }
        reservedBytes = roundUpToPage(entries * entrySize);
    }

    /** Whether the file is, or was found, missing or shorter than the entries that had been counted. */
    boolean hasLostEntries() {
        return wasFoundShort || (long) entries * entrySize > path().toFile().length();
    }

    /** Whether the file is shorter than its mapping. Unless it was trimmed, something else has cut it. */
    boolean endsBeforeMapping() {
        MappedRegion current = region;
        return current != null && path().toFile().length() < current.sizeBytes();
    }

    /** Number of entries; maps the file if necessary. */
    int entries() throws IOException {
        if (region == null) {
            mapped();
        }
        return entries;
    }

    boolean isMapped() {
        return region != null;
    }

    synchronized int retiredMappings() {
        return retired.size();
    }

    int maxEntries() throws IOException {
        return mapped().sizeBytes() / entrySize;
    }

    /**
     * The whole mapping, of which only the entries from {@code fromSlot} up to {@code toSlot} (exclusive) may be used.
     * May wait for the disk; see {@link ColdPages}.
     */
    ByteBuffer bytes(int fromSlot, int toSlot) throws IOException {
        MappedRegion current = mapped();
        int start = Math.max(0, fromSlot) * entrySize;
        int end = Math.min(toSlot * entrySize, current.sizeBytes());
        if (start < end && !isInLoadedEnd(start, end) && !current.isLoaded(start, end - start)) {
            readThroughFile(start, end);
        }
        return current.bytes();
    }

    /** The same for the entries from the slot of a mark on. They were written just now, so nothing is loaded. */
    ByteBuffer bytesBehind(HotTail.Mark mark) throws IOException {
        return mapped().bytes();
    }

    /**
     * Before a store that follows no append: writes these entries through the file, as they are. If the file system
     * accepts no writes, the thread then waits in a system call, and not in the store.
     */
    void rewrite(int fromSlot, int toSlot) throws IOException {
        try (FileChannel channel = FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long start = (long) fromSlot * entrySize;
            ByteBuffer stored = ByteBuffer.allocate((toSlot - fromSlot) * entrySize);
            FileBytes.read(channel, stored, start);
            FileBytes.write(channel, stored.flip(), start);
        } catch (NoSuchFileException e) {
            return; // something else has deleted it, which checks find
        }
    }

    /** Allocates disk space for {@code more} entries, and brings their pages and the last entry into memory. */
    void reserve(int more) throws IOException {
        int needed = allocateFor(more);
        if (!isEndInMemory(mapped(), needed)) {
            int end = Math.min(roundUpToPage(needed), mapped().sizeBytes());
            readThroughFile(startOfLastEntry(), end);
            // Without asking again: ZFS has a cache of its own, so the answer would stay the same.
            loadedEnd = new LoadedEnd(startOfLastEntry(), end, Clock.SYSTEM.nanos());
        }
    }

    /** Only allocates the disk space. Returns where those entries end. */
    int allocateFor(int more) throws IOException {
        int needed = Math.min((entries() + more) * entrySize, mapped().sizeBytes());
        if (needed > reservedBytes) {
            allocate(needed);
        }
        return needed;
    }

    /** Brings the last entry and the next into memory. Any thread. */
    void loadEnd() throws IOException {
        int count = entries();
        bytes(count - 1, count + 1);
    }

    /** Whether {@link #reserve} has nothing to do. For 0, whether one entry has its disk space. */
    boolean isReserved(int more) {
        MappedRegion current = region;
        if (current == null) {
            return false;
        }
        int needed = Math.min((entries + Math.max(1, more)) * entrySize, current.sizeBytes());
        return needed <= reservedBytes && (more == 0 || isEndInMemory(current, needed));
    }

    /** Costs a system call for each new page, and after {@link #END_LOADED_NANOS}. Writer only. */
    private boolean isEndInMemory(MappedRegion current, int needed) {
        int start = startOfLastEntry();
        if (start >= needed || isInLoadedEnd(start, needed)) {
            return true;
        }
        int end = Math.min(roundUpToPage(needed), current.sizeBytes());
        boolean isLoaded = current.isLoaded(start, end - start);
        loadedEnd = isLoaded ? new LoadedEnd(start, end, Clock.SYSTEM.nanos()) : null;
        return isLoaded;
    }

    private boolean isInLoadedEnd(int start, int end) {
        LoadedEnd known = loadedEnd;
        return known != null
                && start >= known.start
                && end <= known.end
                && Clock.SYSTEM.nanos() - known.atNanos < END_LOADED_NANOS;
    }

    private int startOfLastEntry() {
        return Math.max(0, entries - 1) * entrySize;
    }

    /** An index keeps no file open. So once its name is gone, a reader that is left has nothing but the mapping. */
    private void readThroughFile(int start, int end) throws IOException {
        try (FileChannel channel = FileChannel.open(path(), StandardOpenOption.READ)) {
            ColdPages.load(channel, start, end);
        } catch (NoSuchFileException e) {
            return;
        }
    }

    /** Maps the file if necessary. */
    private MappedRegion mapped() throws IOException {
        MappedRegion current = region;
        return current == null ? load() : current;
    }

    /** Sets the number of valid entries, after one was stored. */
    void setEntries(int newEntries) throws IOException {
        onStored(entries * entrySize, newEntries * entrySize);
        entries = newEntries;
    }

    /** Removes all entries but the first {@code remaining} ones. */
    void truncate(int remaining) throws IOException {
        hideFrom(remaining);
        eraseHidden();
    }

    /** New readers see only the entries before this slot. Call {@link #eraseHidden} next. */
    void hideFrom(int slot) throws IOException {
        int before = entries();
        hiddenEntries = Math.max(0, before - slot);
        entries = before - hiddenEntries;
    }

    /** After a crash, only zeros show where the index ends. */
    void eraseHidden() throws IOException {
        int start = entries * entrySize;
        int end = start + hiddenEntries * entrySize;
        if (hiddenEntries > 0) {
            rewrite(entries, entries + hiddenEntries);
        }
        ByteBuffer bytes = bytes(entries, entries + hiddenEntries);
        hiddenEntries = 0;
        for (int position = start; position < end; position += Integer.BYTES) {
            bytes.putInt(position, 0);
        }
        onStored(start, end);
    }

    /** The bytes of the file that no append is writing: all, if it was never opened. */
    int completeBytes() {
        return region != null || wasMapped ? entries * entrySize : Integer.MAX_VALUE;
    }

    private void onStored(int start, int end) throws IOException {
        MappedRegion current = region;
        if (MappedRegion.IS_COPY && current != null && start < end) {
            try (FileChannel channel = open()) {
                current.writeTo(channel, start, end);
            }
        }
    }

    /** Writes the entries to the disk and waits for it. */
    void force() throws IOException {
        MappedRegion current = region;
        if (current != null) {
            // The owner may meanwhile map a longer file and add entries. The force of the channel covers those.
            current.force(Math.min(entries * entrySize, current.sizeBytes()));
        }
        if (current != null || wasMapped) {
            try (FileChannel channel = FileChannel.open(path(), StandardOpenOption.WRITE)) {
                FileRules.sync(channel, true);
            } catch (NoSuchFileException e) {
                return; // the segment has been deleted meanwhile
            }
        }
    }

    /** Unmaps the file; there must be no readers. */
    synchronized void close() {
        if (region != null) {
            wasMapped = true;
        }
        retire();
        retired.forEach(MappedRegion::close);
        retired.clear();
    }

    private MappedRegion map(FileChannel channel, int sizeBytes) throws IOException {
        return MappedRegion.map(this::path, channel, MapMode.READ_WRITE, sizeBytes, arena);
    }

    private void retire() {
        loadedEnd = null;
        MappedRegion current = region;
        if (current != null) {
            retired.add(current);
            region = null;
        }
    }

    private synchronized MappedRegion load() throws IOException {
        MappedRegion current = region;
        if (current != null) {
            return current;
        }
        wasFoundShort = hasLostEntries() || Files.notExists(path());
        try (FileChannel channel = open()) {
            int size = wholeEntries((int) Math.min(channel.size(), Integer.MAX_VALUE));
            if (!wasMapped || entries > size / entrySize) {
                entries = withoutTrailingZeros(channel, size / entrySize);
                reservedBytes = roundUpToPage(entries * entrySize);
            }
            MappedRegion loaded = map(channel, size);
            region = loaded;
            return loaded;
        }
    }

    /**
     * The number of entries in a file that may end in zeros, because it was never trimmed. A single entry may be all
     * zeros: in a time index, for records of 1970.
     */
    private int withoutTrailingZeros(FileChannel channel, int count) throws IOException {
        if (count <= 1 || !isZero(channel, count - 1)) {
            return count;
        }
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isZero(channel, middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private boolean isZero(FileChannel channel, int slot) throws IOException {
        ByteBuffer entry = ByteBuffer.allocate(entrySize);
        FileBytes.read(channel, entry, (long) slot * entrySize);
        return isZero(entry.clear(), 0, entrySize);
    }

    /** Whether an entry has only zeros. */
    static boolean isZero(ByteBuffer bytes, int entry, int entrySize) {
        for (int i = entry * entrySize; i < (entry + 1) * entrySize; i += Integer.BYTES) {
            if (bytes.getInt(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private void allocate(int needed) throws IOException {
        int from = reservedBytes;
        int to = (int) Math.min((long) roundUpToPage(needed) + Math.min(from, MAX_RESERVE_STEP), mapped().sizeBytes());
        try (FileChannel channel = open()) {
            writeZeros(channel, from, to);
        }
        reservedBytes = to;
    }

    private static void writeZeros(FileChannel channel, int from, int to) throws IOException {
        for (int position = from; position < to; ) {
            ByteBuffer zeros = ZEROS.duplicate();
            zeros.limit(Math.min(zeros.capacity(), to - position));
            position += FileBytes.write(channel, zeros, position);
        }
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(path(), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private int wholeEntries(int sizeBytes) {
        return sizeBytes - sizeBytes % entrySize;
    }

    private int roundUpToPage(int sizeBytes) {
        return (int) Math.min(((long) sizeBytes + pageBytes - 1) / pageBytes * pageBytes, Integer.MAX_VALUE);
    }
}
