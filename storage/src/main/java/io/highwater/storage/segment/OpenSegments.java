package io.highwater.storage.segment;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The segments of a broker whose files are open or mapped. If there are too many, those that were not used lately are
 * closed. One that is being read or written is never closed, so each such user may exceed the limit by one. A
 * segment with a transaction index counts twice, because it keeps two files open. Any thread.
 *
 * <p>Batches are synced before their file is closed, because Linux reports a failed write only while it caches the
 * inode. Indexes are not: they are checked, and can be rebuilt.
 */
public final class OpenSegments {
    /** How many are looked at to make room. The first half spares those that were used lately, or need a sync. */
    private static final int MAX_CANDIDATES = 64;

    private final int max;
    private final PageCacheClock clock;

    /** The next candidate comes first. Guarded by this, which is taken after the lock of a member. */
    private final Set<SegmentHandles> open = new LinkedHashSet<>();

    /** Those of {@link #open} with a second file. Guarded by this. */
    private final Set<SegmentHandles> withTxnIndex = new HashSet<>();

    private final LongAdder evictions = new LongAdder();
    private volatile long maxSmallSegments = Long.MAX_VALUE;

    /** Keeps at most {@code max} segments open. */
    public OpenSegments(int max) {
        this(max, new PageCacheClock(System::nanoTime));
    }

    /** @param clock tells which of their pages count as cached */
    public OpenSegments(int max, PageCacheClock clock) {
        this.max = max;
        this.clock = clock;
    }

    PageCacheClock clock() {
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

    /** Returns whether one more can be opened. May wait for its disk, but syncs nothing on another, which may hang. */
    boolean makeRoom(SegmentHandles wanted) {
        for (int i = 0; i < MAX_CANDIDATES; i++) {
            SegmentHandles candidate = nextIfFull();
            if (candidate == null) {
                return true;
            }
            boolean isSpared = (candidate.takeSecondChance() || candidate.isUnsynced()) && i < MAX_CANDIDATES / 2;
            if (!isSpared && close(candidate, wanted)) {
                evictions.increment();
            }
        }
        return !isFull();
    }

    private static boolean close(SegmentHandles candidate, SegmentHandles wanted) {
        return (candidate.isUnsynced() && candidate.isInLogDirectoryOf(wanted))
                ? candidate.syncAndCloseIfUnused()
                : candidate.closeIfUnused();
    }

    /** May be called again, when the segment has got a transaction index. */
    synchronized void add(SegmentHandles handles, boolean hasTxnIndex) {
        open.add(handles);
        if (hasTxnIndex) {
            withTxnIndex.add(handles);
        }
    }

    synchronized void remove(SegmentHandles handles) {
        open.remove(handles);
        withTxnIndex.remove(handles);
    }

    private synchronized boolean isFull() {
        return open.size() + withTxnIndex.size() >= max;
    }

    private synchronized List<SegmentHandles> all() {
        return List.copyOf(open);
    }

    private synchronized @Nullable SegmentHandles nextIfFull() {
        if (!isFull()) {
            return null;
        }
        SegmentHandles first = open.iterator().next();
        open.remove(first);
        open.add(first);
        return first;
    }
}
