package io.highwater.storage.segment;

import io.highwater.scheduling.Clock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a broker whose files are open or mapped. If they have too many files or mappings, some are closed.
 * One that is being read or written is never closed, so each such thread may exceed the limit by one.
 * Responses that wait for their clients have a lower limit, {@link HeldSegments}. Any thread.
 *
 * <p>The segment to close is chosen at random. Producers and fetches visit their partitions in turn, so the one that
 * was used least recently is needed next: with one partition too many, each use would have to open a segment.
 *
 * <p>Batches are synced before their file is closed, because Linux reports a failed write only while it caches the
 * inode. Indexes are not: they are checked, and can be rebuilt.
 */
public final class OpenSegments {
    /** Those of the batches and of two indexes. A segment that has grown keeps shorter ones too, until it is closed. */
    public static final int MAPPINGS_PER_SEGMENT = 3;

    /** How many are looked at to make room. The first half spares those that need a sync. */
    private static final int MAX_CANDIDATES = 64;

    private final int ownFiles;
    private final int maxMappings;
    private final PageCacheClock clock;
    private final HeldSegments held;

    // Guarded by this, which is taken after the lock of a member.
    private final List<Entry> open = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(0);
    private int files;
    private int mappings;

    private final Set<Path> syncing = ConcurrentHashMap.newKeySet();
    private final LongAdder evictions = new LongAdder();
    private volatile IntSupplier lentFiles = () -> 0;
    private volatile long maxSmallSegments = Long.MAX_VALUE;

    /** What an open segment counts for. Guarded by the {@link OpenSegments}. */
    static final class Entry {
        private final SegmentHandles handles;
        private int index = -1;
        private int files;
        private int mappings;

        Entry(SegmentHandles handles) {
            this.handles = handles;
        }
    }

    /** Keeps at most so many files open: one for each segment, and one for its transaction index. */
    public OpenSegments(int files) {
        this(files, new PageCacheClock(Clock.SYSTEM::nanos));
    }

    /** @param clock tells which of their pages count as cached */
    public OpenSegments(int files, PageCacheClock clock) {
        this(files, Integer.MAX_VALUE, clock);
    }

    /** Also keeps at most so many mappings. */
    public OpenSegments(int files, int maxMappings, PageCacheClock clock) {
        this.ownFiles = files;
        this.maxMappings = maxMappings;
        this.clock = clock;
        this.held = new HeldSegments(files);
    }

    /** From now on, it may use so many more files. The lender takes no lock, and calls {@link #shrink} to get them back. */
    void borrow(IntSupplier files) {
        lentFiles = files;
    }

    /** The open files beyond its own. */
    synchronized int borrowedFiles() {
        return Math.max(0, files - ownFiles);
    }

    HeldSegments held() {
        return held;
    }

    /** Tells which of their pages count as cached. */
    public PageCacheClock clock() {
        return clock;
    }

    /** From now on, a log with so many segments, open or not, rolls no small ones: each segment costs heap. */
    public void limitSmallSegments(long ofEachLog) {
        maxSmallSegments = ofEachLog;
    }

    /** See {@link #limitSmallSegments}. */
    public long maxSmallSegments() {
        return maxSmallSegments;
    }

    /** How many are open. */
    public synchronized int count() {
        return open.size();
    }

    /** How often one was closed to make room for another. */
    public long evictions() {
        return evictions.sum();
    }

    /** Closes the segments that have not been used since the last call. May wait for the disk. */
    public void closeIdle() {
        all().stream().filter(SegmentHandles::takeIdle).forEach(SegmentHandles::syncAndCloseIfUnused);
    }

    /** Closes all segments that are not in use now. May wait for the disk. */
    public void closeUnused() {
        all().forEach(SegmentHandles::syncAndCloseIfUnused);
    }

    /**
     * Closes segments until the limits hold, first those that need no sync. May wait for any disk, but not for one that
     * another call waits for.
     */
    void shrink() {
        List<SegmentHandles> all = all();
        for (int i = 0; i < 2 * all.size() && !hasRoomFor(0); i++) {
            if (i < all.size() ? all.get(i).closeIfUnused() : syncAloneAndClose(all.get(i - all.size()))) {
                evictions.increment();
            }
        }
    }

    private boolean syncAloneAndClose(SegmentHandles segment) {
        Path logDirectory = segment.logDirectory();
        if (!syncing.add(logDirectory)) {
            return false;
        }
        try {
            return segment.syncAndCloseIfUnused();
        } finally {
            syncing.remove(logDirectory);
        }
    }

    /**
     * Returns whether so many more segments can be opened. May wait for the disk of the wanted one, but syncs nothing on
     * another, which may hang.
     */
    boolean makeRoom(SegmentHandles wanted, int more) {
        for (int i = 0; i < MAX_CANDIDATES; i++) {
            SegmentHandles candidate = anyUnlessRoomFor(more);
            if (candidate == null) {
                return true;
            }
            boolean isSpared = candidate.isUnsynced() && i < MAX_CANDIDATES / 2;
            if (!isSpared && close(candidate, wanted)) {
                evictions.increment();
            }
        }
        return hasRoomFor(more);
    }

    private static boolean close(SegmentHandles candidate, SegmentHandles wanted) {
        return (candidate.isUnsynced() && candidate.isInLogDirectoryOf(wanted))
                ? candidate.syncAndCloseIfUnused()
                : candidate.closeIfUnused();
    }

    /** Adds a segment, or counts it again. */
    synchronized void put(Entry entry, int itsFiles, int itsMappings) {
        remove(entry);
        entry.index = open.size();
        entry.files = itsFiles;
        entry.mappings = itsMappings;
        open.add(entry);
        files += itsFiles;
        mappings += itsMappings;
    }

    synchronized void remove(Entry entry) {
        if (entry.index >= 0) {
            Entry last = open.get(open.size() - 1);
            open.set(entry.index, last);
            open.remove(open.size() - 1);
            last.index = entry.index;
            entry.index = -1;
            files -= entry.files;
            mappings -= entry.mappings;
        }
    }

    private synchronized boolean hasRoomFor(int more) {
        return mappings + more * MAPPINGS_PER_SEGMENT <= maxMappings
                && (files + more <= ownFiles || files + more - ownFiles <= lentFiles.getAsInt());
    }

    private synchronized List<SegmentHandles> all() {
        return open.stream().map(entry -> entry.handles).toList();
    }

    private synchronized @Nullable SegmentHandles anyUnlessRoomFor(int more) {
        return open.isEmpty() || hasRoomFor(more) ? null : open.get(random.nextInt(open.size())).handles;
    }
}
