package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Segments that are no longer part of the log, because of retention or compaction, but whose files still exist.
 * Deleting many files takes long, so it is left to a disk worker. It must be done before a segment with the same base
 * offset is created, and before the log is closed.
 */
final class SegmentsToDelete {
    /** The files of a deleted segment stay open for its readers, and a compaction reads all segments of a log. */
    static final int MAX_KEPT_OPEN = 16;

    /** Renamed files are deleted together, because a task for each segment costs more than its deletion. */
    private static final int FILES_PER_TASK = 1_000;

    /** A log that closes waits for such a task, and large files take long to delete. */
    private static final long BYTES_PER_TASK = 256 << 20;

    private static final Logger log = LoggerFactory.getLogger(SegmentsToDelete.class);

    private final LogState state;
    private final Deque<Removal> removals = new ConcurrentLinkedDeque<>();

    /** Segments among the removals whose batches are kept aside. */
    private final Set<Segment> toKeep = ConcurrentHashMap.newKeySet();

    /** Segments that had readers when they were deleted. Guarded by this. */
    private final List<Segment> keptOpen = new ArrayList<>();

    /** Renamed files whose deletion is not scheduled yet. Guarded by this. */
    private final List<Path> renamed = new ArrayList<>();

    private long renamedBytes;

    /**
     * @param replacements the compacted segments, whose files still have the suffix {@code .cleaned}; none after
     *     retention
     */
    private record Removal(List<Segment> segments, List<Segment> replacements) {}

    SegmentsToDelete(LogState state) {
        this.state = state;
    }

    /** Owner. Retention has removed them. */
    void add(List<Segment> segments) {
        segments.forEach(segment -> add(List.of(segment), List.of()));
    }

    /** Owner. Retention is about to remove them, and their batches are to be kept aside. */
    void keepAsideFirst(List<Segment> segments) {
        toKeep.addAll(segments);
    }

    /** Waits for the disk. A failure must not stop the deletion, which may be what frees a full disk. */
    void keepAside(Segment segment) {
        try {
            state.aside.keep(
                    "offsets " + segment.baseOffset() + " to " + (segment.endOffset() - 1)
                            + " were deleted because of a higher log start offset",
                    new DeletedSegment(segment.path()));
        } catch (IOException | UnsupportedOperationException e) {
            log.warn("[{}] cannot keep {} aside: {}", state.topicPartition, segment, e.toString());
        }
    }

    boolean isEmpty() {
        return removals.isEmpty();
    }

    /** Owner. Compacted segments have replaced them. */
    void add(List<Segment> segments, List<Segment> replacements) {
        removals.add(new Removal(List.copyOf(segments), List.copyOf(replacements)));
    }

    /** Base offset of the next one to be deleted; {@link Long#MAX_VALUE} if there is none. */
    long firstBaseOffset() {
        Removal next = removals.peek();
        return next == null ? Long.MAX_VALUE : next.segments.get(0).baseOffset();
    }

    /** Deletes the files, in the order in which the segments were removed. */
    synchronized void deleteFiles() throws IOException {
        try {
            for (Removal next = removals.poll(); next != null; next = removals.poll()) {
                delete(next);
            }
        } finally {
            deleteRenamedLater();
        }
    }

    /** The same, but stops when {@link #MAX_KEPT_OPEN} deleted segments have readers. Open files free no space anyway. */
    synchronized void deleteFilesWithinLimit() throws IOException {
        try {
            deleteWithinLimit();
        } finally {
            deleteRenamedLater();
        }
        state.checks.noteSizes();
    }

    private void deleteWithinLimit() throws IOException {
        keptOpen.removeIf(segment -> !segment.hasReaders());
        while (keptOpen.size() < MAX_KEPT_OPEN) {
            Removal next = removals.poll();
            if (next == null) {
                break;
            }
            try {
                delete(next);
            } catch (IOException e) {
                if (!next.replacements.isEmpty() || !SystemError.FILE_IN_USE.causes(e)) {
                    throw e;
                }
                log.warn(
                        "[{}] deletes a segment at the next check of retention: {}",
                        state.topicPartition,
                        e.getMessage());
                break;
            }
            next.segments.stream().filter(Segment::hasReaders).forEach(keptOpen::add);
        }
    }

    private void delete(Removal removal) throws IOException {
        if (removal.replacements.isEmpty()) {
            try {
                if (state.settings.tiering().enabled()) {
                    state.epochs.flush(); // after a crash, their start tells deleted records from remote ones
                }
                if (toKeep.remove(removal.segments.get(0))) {
                    keepAside(removal.segments.get(0));
                }
                forgetSizes(removal.segments);
                rename(removal.segments.get(0), true);
            } catch (IOException e) {
                removals.addFirst(removal); // or the next start would find it, with a gap behind it
                throw e;
            }
        } else {
            try {
                swap(removal.segments, removal.replacements);
            } catch (IOException e) {
                state.fail(e); // the next start, or recovery, finds out from the files' names how far it came
                throw e;
            }
        }
    }

    /**
     * Deletes the old segments and gives the new ones their final names. After a crash the next start uses the old
     * segments if the first new one still has a file with the suffix {@code .cleaned}, else the new ones.
     */
    private void swap(List<Segment> old, List<Segment> replacements) throws IOException {
        forgetSizes(old);
        for (int i = replacements.size() - 1; i >= 0; i--) {
            replacements.get(i).renameSuffix(SegmentFiles.CLEANED, SegmentFiles.SWAP);
        }
        for (Segment segment : old) {
            rename(segment, segment.baseOffset() != replacements.get(0).baseOffset());
        }
        for (Segment replacement : replacements) {
            replacement.renameSuffix(SegmentFiles.SWAP, "");
        }
    }

    private void forgetSizes(List<Segment> old) throws IOException {
        state.damage.forgetSizes(
                old.get(0).baseOffset(), old.get(old.size() - 1).baseOffset());
    }

    /** Deletes a segment's files and, if asked to, its snapshot of producers. */
    synchronized void deleteFiles(Segment segment, boolean withSnapshot) throws IOException {
        try {
            rename(segment, withSnapshot);
        } finally {
            deleteRenamedLater();
        }
    }

    private void rename(Segment segment, boolean withSnapshot) throws IOException {
        Path snapshot = withSnapshot ? state.producers.detachSnapshot(segment.baseOffset()) : null;
        if (snapshot != null) {
            renamed.add(snapshot);
        }
        renamed.addAll(state.files.renameToDeleted(segment, state.settings));
        renamedBytes += segment.sizeBytes();
        if (renamed.size() >= FILES_PER_TASK || renamedBytes >= BYTES_PER_TASK) {
            deleteRenamedLater();
        }
    }

    private void deleteRenamedLater() {
        state.files.deleteLater(List.copyOf(renamed), state.settings);
        renamed.clear();
        renamedBytes = 0;
    }

    /** Closes them without deleting: either the whole directory is deleted, or the next start cleans up. */
    void close() {
        for (Removal next = removals.poll(); next != null; next = removals.poll()) {
            for (Segment segment : next.segments) {
                segment.limitReadersTo(state.settings.retention().fileDeleteDelayMs());
                segment.close();
            }
        }
    }
}
