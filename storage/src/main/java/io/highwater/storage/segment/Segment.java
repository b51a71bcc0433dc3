package io.highwater.storage.segment;

import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One segment of a log: the file of batches with its offset, time and aborted-transaction index. Hot.
 *
 * <p>The owner (the partition's lock) appends, truncates, seals and closes. Everybody else works through a
 * {@link SegmentLease}, and reads below the published {@link SegmentTail}. Files are open only while they
 * are in use ({@link SegmentHandles}), and until the owner has closed the segment and the last lease is returned.
 * Bytes that are truncated while there are readers stay mapped, and either stay as they are or become zeros.
 */
public final class Segment {
    private static final Logger log = LoggerFactory.getLogger(Segment.class);
    private static final int UNREAD = -2;

    private final long baseOffset;
    private final SegmentConfig shape;
    private final LogFile logFile;
    private final SegmentIndexes indexes;

    private final SegmentHandles handles;
    private final Leases leases = new Leases();
    private final HotTail hotTail;
    private final SegmentPositions positions;
    private final SegmentTimestamps timestamps;

    /** When readers begin to keep it on the disk for too long, by {@link System#nanoTime}. Null while it is in a log. */
    private volatile @Nullable Long overdueAtNanos;

    // For the owner only.
    private final SegmentIndexer indexer;
    private final AppendSpace space;
    private long createdMs;
    private long firstTimestampMs = UNREAD;

    Segment(long baseOffset, SegmentConfig shape, LogFile logFile, SegmentIndexes indexes, long createdMs) {
        this.baseOffset = baseOffset;
        this.shape = shape;
        this.logFile = logFile;
        this.indexes = indexes;
        this.handles = new SegmentHandles(logFile, indexes, shape.cache());
        this.createdMs = createdMs;
        this.space = new AppendSpace(shape, logFile, indexes);
        this.indexer = new SegmentIndexer(indexes, shape.indexIntervalBytes());
        PageCacheClock clock = shape.cache().clock();
        this.hotTail = new HotTail(clock);
        this.positions = new SegmentPositions(
                logFile, indexes.offsets(), hotTail, clock, SegmentTail.opened(baseOffset, logFile.end()));
        this.timestamps = new SegmentTimestamps(positions, logFile, indexes, handles);
    }

    /** First offset that the segment may contain; part of the names of its files. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Next offset to be written; of a sealed segment, at most the base offset of the next one. */
    public long endOffset() {
        return positions.tail().endOffset();
    }

    /** Size of all batches in bytes. */
    public int sizeBytes() {
        return positions.tail().endPosition();
    }

    /** Whether it has no batch. */
    public boolean isEmpty() {
        return sizeBytes() == 0;
    }

    /** The settings with which it was created or opened. */
    public SegmentConfig shape() {
        return shape;
    }

    /** Path of the file of batches. */
    public Path path() {
        return logFile.path();
    }

    /** Whether one of the indexes has no room for another entry. */
    public boolean indexIsFull() throws IOException {
        return handles.get(() -> {
            space.unseal();
            return indexes.isFull();
        });
    }

    /** Whether an offset can be expressed relative to the base offset. */
    public boolean fits(long offset) {
        return offset >= baseOffset && offset - baseOffset <= Integer.MAX_VALUE;
    }

    /** Takes a lease; null if the segment's files are closed. Any thread. */
    public @Nullable SegmentLease lease() {
        return leases.tryTake() ? new SegmentLease(this) : null;
    }

    /** Returns a lease. */
    void release() {
        afterRelease(leases.release());
    }

    // ---- for the owner ----

    /**
     * Whether so many bytes can be appended, and then read, without opening, mapping or reading a file.
     *
     * @param aborts whether {@link #addAborted} follows
     */
    public boolean isReadyFor(int sizeBytes, boolean isOneBatch, boolean aborts) {
        if (!handles.pinIfOpen()) {
            return false;
        }
        try {
            int end = sizeBytes();
            return space.isReadyFor(end, sizeBytes, usesIndexes(isOneBatch), aborts)
                    && (end == 0 || firstTimestampMs != UNREAD)
                    && (hotTail.beforePosition(end) != null || logFile.isLastPageLoaded(end));
        } finally {
            handles.unpin();
        }
    }

    /** Whether the next append may write an index entry, or has to read the largest timestamp. */
    private boolean usesIndexes(boolean isOneBatch) {
        return indexer.mayAddEntry(isOneBatch) || positions.tail().maxTimestampMs() == SegmentTail.UNKNOWN;
    }

    /** Keeps the files open until the result is run. */
    public Runnable pin() {
        handles.pin();
        return handles::unpin;
    }

    /** Waits for the disk until it {@link #isReadyFor} them. */
    public void prepareFor(int sizeBytes, boolean aborts) throws IOException {
        handles.run(() -> {
            handles.openAll();
            space.prepareFor(sizeBytes(), sizeBytes, aborts);
            readFirstTimestamp();
            loadLastPage();
            handles.countAgain();
        });
    }

    /** For a caller with a pin. */
    void loadLastPage() throws IOException {
        int end = sizeBytes();
        ColdPages.load(logFile.channel(), Math.max(0, end - 1), end);
    }

    /**
     * Appends complete batches, which become visible together. Their offsets must be assigned, ascend, and
     * {@link #fits fit}.
     *
     * @throws IOException if they could not be written, or an index was cut; the segment then has none of their bytes
     */
    public void append(ByteBuffer batches) throws IOException {
        handles.run(() -> {
            try {
                write(batches);
            } catch (IOException | RuntimeException | Error e) {
                takeBackUnpublished(e);
                if (e instanceof InternalError) {
                    requireWholeIndexes();
                }
                throw e;
            }
        });
    }

    private void write(ByteBuffer batches) throws IOException {
        SegmentTail before = timestamps.withLargest();
        int start = batches.position();
        long firstOffset = BatchHeader.baseOffset(batches, start);
        if (usesIndexes(BatchHeader.sizeInBytes(batches, start) == batches.remaining())) {
            space.reserve(batches.remaining());
        } else {
            space.reserveForSeal();
        }
        int slot = indexes.offsets().entries();
        logFile.append(batches);
        batches.position(start);
        SegmentTail after = indexer.add(batches, before);
        assert after.endPosition() == logFile.end() : "the indexes do not end where the batches do";
        assert fits(after.endOffset() - 1) : "an offset is too large for the indexes of its segment";
        var unused = MappedFaults.raise(start);
        positions.publish(after);
        hotTail.appended(firstOffset, before.endPosition(), slot, batches.remaining());
        if (before.endPosition() == 0) {
            firstTimestampMs = BatchHeader.maxTimestamp(batches, start);
        }
    }

    /** Otherwise the next append would write the same offsets behind these bytes. */
    private void takeBackUnpublished(Throwable cause) {
        try {
            if (logFile.end() > sizeBytes()) {
                logFile.takeBack(sizeBytes());
                if (!(cause instanceof InternalError)) { // then the log is not written again before its recovery
                    indexer.truncateTo(endOffset(), () -> {});
                }
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /** A fault in a mapped page concerns only this log if one of the files that an append uses was cut. */
    private void requireWholeIndexes() throws IOException {
        for (IndexFile index : List.of(indexes.offsets().file(), indexes.times().file())) {
            if (!space.isSealed() && index.endsBeforeMapping()) {
                throw new IOException(index.path() + " was cut while it was open");
            }
        }
    }

    /**
     * Ends appends: writes the last entry of the time index. Call {@link #trimIndexes} afterwards. May be called twice.
     */
    public void seal() throws IOException {
        indexLargestTimestamp();
        if (leases.hasNoReaders()) {
            logFile.trim();
        }
        space.seal();
    }

    /** Writes the entry with which the time index of a sealed segment ends. */
    public void indexLargestTimestamp() throws IOException {
        if (!space.isSealed()) {
            handles.run(() -> indexer.addLargestTimestamp(timestamps.withLargest()));
        }
    }

    /**
     * Removes the bytes from a position on, and accepts appends from an offset on. What remains is readable throughout.
     *
     * @param keepsSentBytes whether a socket may hold removed bytes that must not change; costs a {@link TruncatedCopy}
     * @param outdateReads makes the reads that are under way begin again; runs before what they may use is changed
     * @return number of removed bytes
     */
    public int truncateAt(int position, long offset, long nowMs, boolean keepsSentBytes, Runnable outdateReads)
            throws IOException {
        return handles.get(() -> {
            int end = sizeBytes();
            space.unseal();
            hotTail.truncated();
            positions.truncate(timestamps.tailAt(offset, position));
            outdateReads.run();
            indexer.truncateTo(offset, outdateReads);
            if (keepsSentBytes && position < end) {
                logFile.continueInCopy(position);
            }
            // A reader that took its lease before this line is counted here; a later one sees the new tail.
            space.onTruncated(handles.hasOtherPins());
            logFile.truncate(position, !leases.hasNoReaders());
            logFile.trimZeros(leases); // the last reader may have returned its lease before there was anything to trim
            if (position == 0) {
                createdMs = nowMs;
                firstTimestampMs = UNREAD;
            }
            return end - position;
        });
    }

    /**
     * Whether a reader from before a truncation may still use what that has removed. Meanwhile nothing may be appended,
     * or a response that waits in a socket would show the new records. Nor are the indexes trimmed.
     */
    public boolean isTruncatedPartInUse() {
        return space.isTruncatedPartInUse();
    }

    /** Sets the end offset, which is unknown after it was opened. */
    public void endsAt(long endOffset) {
        positions.publish(positions.tail().withEndOffset(endOffset));
    }

    /** Finds the end offset by reading the headers of the batches behind the last index entry. */
    public void findEnd() throws IOException {
        endsAt(isEmpty() ? baseOffset : handles.get(positions::findEndOffset));
    }

    /** Leader epoch of the last batch; -1 if there is no batch, or an old one without an epoch. */
    public int newestLeaderEpoch() throws IOException {
        return isEmpty() ? -1 : handles.get(positions::newestLeaderEpoch);
    }

    /** Adds an aborted transaction whose marker is in this segment. */
    public void addAborted(AbortedTxn txn) throws IOException {
        handles.run(() -> indexes.txns().append(txn));
    }

    /**
     * The age of the segment, which decides when it is rolled: from its first batch's timestamp to {@code timestampMs}
     * or, if records have no timestamps, from its creation to {@code nowMs}.
     */
    public long ageMs(long nowMs, long timestampMs) throws IOException {
        readFirstTimestamp();
        return firstTimestampMs >= 0 ? timestampMs - firstTimestampMs : nowMs - createdMs;
    }

    private void readFirstTimestamp() throws IOException {
        if (firstTimestampMs == UNREAD && !isEmpty()) {
            firstTimestampMs = timestamps.firstMs();
        }
    }

    /** Closes a segment that has no readers yet, and deletes its files. */
    public void discard() throws IOException {
        close();
        SegmentRename.delete(logFile, indexes);
    }

    /**
     * Renames the files, which will be deleted later; readers are not affected.
     *
     * @param isInLog whether new readers may come
     */
    public List<Path> renameToDeleted(boolean isInLog) throws IOException {
        space.cancelTrim();
        if (isInLog || !leases.tryEnd()) {
            handles.keepOpen();
        }
        return SegmentRename.addSuffix(SegmentFiles.DELETED, logFile, indexes);
    }

    /** Replaces a suffix of the files' names by another one, or by none; readers are not disturbed. */
    public void renameSuffix(String from, String to) throws IOException {
        handles.run(() -> {
            handles.openAll();
            SegmentRename.replaceSuffix(from, to, logFile, indexes);
        });
    }

    /** Closes the files until they are needed again, unless they are in use. */
    public void closeFiles() {
        handles.closeIfUnused();
    }

    /** Call before {@link #close}: after this time, its slices are {@linkplain LogSlice#isOverdue overdue}. */
    public void limitReadersTo(long delayMs) {
        overdueAtNanos = Clock.SYSTEM.nanos() + Math.min(TimeUnit.MILLISECONDS.toNanos(delayMs), Long.MAX_VALUE / 2);
    }

    boolean areReadersOverdue() {
        Long atNanos = overdueAtNanos;
        return atNanos != null && Clock.SYSTEM.nanos() - atNanos >= 0;
    }

    /** Returns the owner's lease: the files are closed after the last reader. */
    public void close() {
        space.cancelTrim();
        if (leases.tryEnd()) {
            handles.end();
            return;
        }
        try {
            handles.keepOpen();
        } catch (IOException e) {
            handles.forgetNames();
            log.warn("Cannot keep {} open for its readers: {}", path(), e.toString());
        }
        afterRelease(leases.releaseAsOwner());
    }

    /** As {@link #close}, but its readers fail if it would exceed the limit of open segments. */
    public void closeWithinLimit() {
        if (leases.hasNoReaders() || handles.hasRoom()) {
            close();
        } else {
            space.cancelTrim();
            handles.giveUp();
            afterRelease(leases.releaseAsOwner());
        }
    }

    /**
     * Cuts the index files off behind their last entries if the segment is {@link #seal sealed}. Can take long on a busy
     * disk.
     */
    public void trimIndexes() throws IOException {
        space.trim(handles);
    }

    /** Largest timestamp of a record in ms or, if no record has one, the time of the last change of the file. */
    public long lastUsedMs() throws IOException {
        long largest = timestamps.largestMs();
        return largest >= 0 ? largest : logFile.modifiedMs();
    }

    /** Seals and flushes a segment that was filled from others, and gives its file their time. */
    public void finish(long modifiedMs) throws IOException {
        handles.run(() -> {
            seal();
            trimIndexes();
            logFile.setModifiedMs(modifiedMs);
            logFile.force();
            indexes.force();
        });
    }

    /** Before a recovery: writes again what the page cache has and the disk lacks. Reads the whole file. */
    public void rewriteLostPages() throws IOException {
        handles.pin(); // without a check of the indexes, which the recovery has yet to rebuild
        try {
            new LostPages(logFile, UncachedFile::open).rewrite();
        } finally {
            handles.unpin();
        }
    }

    // ---- for any thread ----

    /** What may be known of it without a lease. */
    public SegmentCondition condition() {
        return new SegmentCondition(this);
    }

    /** What the segment holds now. */
    public SegmentVersion version() {
        return new SegmentVersion(baseOffset, logFile, logFile.truncations(), sizeBytes());
    }

    /** Whether everything from {@code offset} on was written recently and is therefore in memory. */
    public boolean isHotFrom(long offset) {
        return hotTail.beforeOffset(offset) != null && isOpen();
    }

    /** See {@link HotTail#isNear}. */
    boolean isNearEnd(long offset) {
        return hotTail.isNear(offset);
    }

    /** Whether a read finds its files open, and need not check its batches. */
    public boolean isOpen() {
        return handles.isOpen() && indexes.isOpenForReads() && !logFile.isDamaged();
    }

    /** Whether {@link SegmentLease#collectAborted} can do anything but find nothing. */
    public boolean mayHaveAborted() {
        return indexes.txns().mayAnswer();
    }

    /** Whether somebody has a {@link SegmentLease} or a slice. */
    public boolean hasReaders() {
        return leases.hasReaders();
    }

    /** Adds a lease to one that the caller holds. */
    void leaseAgain() {
        if (!leases.tryTake()) {
            throw new IllegalStateException(this + " is used without a lease");
        }
    }

    SegmentPositions positions() {
        return positions;
    }

    SegmentTimestamps timestamps() {
        return timestamps;
    }

    SegmentHandles handles() {
        return handles;
    }

    SegmentIndexer indexer() {
        return indexer;
    }

    AppendSpace space() {
        return space;
    }

    LogFile logFile() {
        return logFile;
    }

    SegmentIndexes indexes() {
        return indexes;
    }

    private void afterRelease(boolean wasLast) {
        try {
            if (wasLast) {
                handles.end();
            } else {
                logFile.trimZeros(leases);
            }
        } catch (IOException e) {
            log.warn("Cannot trim {}: {}", path(), e.toString()); // harmless, see LogFile
        }
    }

    @Override
    public String toString() {
        return "Segment(" + path().getFileName() + ", " + sizeBytes() + " bytes, end offset " + endOffset() + ")";
    }
}
