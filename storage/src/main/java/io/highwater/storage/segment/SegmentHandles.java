package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the files of a segment may be closed; each of them opens itself when it is needed. Whoever touches a
 * channel or a mapping must have a pin, or the access may fail. Any thread. Hot.
 */
final class SegmentHandles {
    private static final Logger log = LoggerFactory.getLogger(SegmentHandles.class);

    private final LogFile logFile;
    private final SegmentIndexes indexes;
    private final OpenSegments cache;

    // Written under this object's lock.
    private volatile boolean open;
    private int pins;
    private boolean idle;
    private boolean isTxnIndexCounted;
    private int retiredMappings;

    /** The pins of responses, and what the segment counts for among the {@link HeldSegments} while it has any. */
    private int holds;

    private int heldWeight;

    /** Null while it is closed: a broker may have millions of closed segments. */
    private OpenSegments.@Nullable Entry entry;

    /** Null once it is done. It runs under the lock of {@link #indexes}. */
    private volatile @Nullable Action check;

    SegmentHandles(LogFile logFile, SegmentIndexes indexes, OpenSegments cache) {
        this.logFile = logFile;
        this.indexes = indexes;
        this.cache = cache;
    }

    interface Query<T> {
        T get() throws IOException;
    }

    interface Search<T> {
        @Nullable
        T find() throws IOException;
    }

    interface Action {
        void run() throws IOException;
    }

    /** Asks with a pin. The result must not refer to a mapping. */
    <T> T get(Query<T> query) throws IOException {
        pin();
        try {
            checkIndexes();
            return query.get();
        } finally {
            unpin();
        }
    }

    /** As {@link #get}, for a result that may be null. */
    <T> @Nullable T find(Search<T> search) throws IOException {
        pin();
        try {
            checkIndexes();
            return search.find();
        } finally {
            unpin();
        }
    }

    /** As {@link #get}, for a single look: files that were closed do not stay open. */
    <T> T peek(Query<T> query) throws IOException {
        boolean wasOpen = open;
        try {
            return get(query);
        } finally {
            if (!wasOpen) {
                closeIfUnused();
            }
        }
    }

    /** Acts with a pin. */
    void run(Action action) throws IOException {
        pin();
        try {
            checkIndexes();
            action.run();
        } finally {
            unpin();
        }
    }

    void beforeFirstUse(IndexCheck indexCheck) {
        check = indexCheck::run;
    }

    boolean isOpen() {
        return open;
    }

    /** Whether a pin would keep the limit of open segments. */
    boolean hasRoom() {
        return open || cache.makeRoom(this, 1);
    }

    void pin() {
        if (!open) {
            cache.makeRoom(this, 1);
        }
        synchronized (this) {
            pins++;
            idle = false;
            boolean hasTxnIndex = indexes.txns().exists();
            if (!open || hasTxnIndex != isTxnIndexCounted) {
                open = true;
                isTxnIndexCounted = hasTxnIndex;
                count();
            }
        }
    }

    /** For a caller with a pin, who may have added a mapping or a transaction index. Closes others if need be. */
    void countAgain() {
        int retired = logFile.retiredMappings() + indexes.retiredMappings();
        synchronized (this) {
            retiredMappings = retired;
            isTxnIndexCounted = indexes.txns().exists();
            count();
        }
        cache.makeRoom(this, 0);
    }

    private void count() {
        if (entry == null) {
            entry = new OpenSegments.Entry(this);
        }
        cache.put(entry, isTxnIndexCounted ? 2 : 1, OpenSegments.MAPPINGS_PER_SEGMENT + retiredMappings);
    }

    /** Lets a response keep the caller's pin, if there is room; see {@link HeldSegments#take}. */
    synchronized boolean hold(int ofResponse) {
        if (holds == 0) {
            int ofMappings = 1 + Math.ceilDiv(retiredMappings, OpenSegments.MAPPINGS_PER_SEGMENT);
            heldWeight = Math.max(isTxnIndexCounted ? 2 : 1, ofMappings);
            if (!cache.held().take(heldWeight, ofResponse)) {
                return false;
            }
        }
        holds++;
        return true;
    }

    synchronized void endHold() {
        if (--holds == 0) {
            cache.held().release(heldWeight);
        }
    }

    /** Takes a pin, unless the files are closed. */
    synchronized boolean pinIfOpen() {
        if (open) {
            pins++;
        }
        return open;
    }

    /** For a caller with a pin. */
    synchronized boolean hasOtherPins() {
        return pins > 1;
    }

    synchronized void unpin() {
        pins--;
        if (pins == 0 && logFile.mapsReplacedFile()) {
            // That file's disk space is only freed with the whole arena. The next use maps the files again.
            indexes.unmap();
            logFile.unmap();
            retiredMappings = 0;
        }
    }

    /** Opens all files, for a caller with a pin who is about to change their names. */
    void openAll() throws IOException {
        indexes.open();
        logFile.channel();
    }

    /** Opens all files until {@link #end}, because their names may soon be gone or another segment's. */
    void keepOpen() throws IOException {
        pin();
        try {
            checkIndexes();
            openAll();
        } catch (NoSuchFileException e) {
            log.debug("{} is missing; a reader will report it", e.getFile());
        }
        forgetNames();
    }

    /** From now on the names of the files may be those of another segment. */
    void forgetNames() {
        check = null;
        logFile.forgetName();
    }

    /** From now on each use fails, and opens nothing. */
    void giveUp() {
        logFile.forgetName();
        check = () -> {
            throw new IOException(logFile.path() + " was closed, because too many segments are open");
        };
    }

    /** Whether it was not used since the last call. */
    synchronized boolean takeIdle() {
        boolean was = idle;
        idle = true;
        return was;
    }

    boolean isUnsynced() {
        return logFile.isUnsynced();
    }

    boolean isInLogDirectoryOf(SegmentHandles other) {
        return logDirectory().equals(other.logDirectory());
    }

    Path logDirectory() {
        return logFile.path().resolve("../..").normalize();
    }

    /** As {@link #closeIfUnused}, after a sync if that is needed. Those who use it meanwhile do not wait. */
    boolean syncAndCloseIfUnused() {
        if (logFile.isUnsynced() && pinIfUnused()) {
            try {
                logFile.syncBeforeClose();
            } finally {
                unpin();
            }
        }
        return closeIfUnused();
    }

    private synchronized boolean pinIfUnused() {
        return pins == 0 && pinIfOpen();
    }

    /** Leaves a segment open that needs a sync. */
    synchronized boolean closeIfUnused() {
        if (!open || pins > 0 || logFile.hasZeros() || logFile.isUnsynced()) {
            return false;
        }
        open = false;
        close();
        return true;
    }

    /** The last lease has been returned. */
    synchronized void end() {
        forgetNames();
        close();
    }

    private void checkIndexes() throws IOException {
        if (check == null) {
            return;
        }
        synchronized (indexes) {
            Action due = check;
            if (due != null) {
                due.run();
                check = null;
            }
        }
    }

    private void close() {
        if (entry != null) {
            cache.remove(entry);
        }
        entry = null;
        retiredMappings = 0;
        try (logFile) {
            indexes.close();
        } catch (IOException e) {
            log.warn("Cannot close {}: {}", logFile.path(), e.toString());
        }
    }
}
