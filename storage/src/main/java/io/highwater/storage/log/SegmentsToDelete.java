package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * Segments that are no longer part of the log, because of retention or compaction, but whose files still exist.
 * Deleting many files takes long, so it is left to a disk worker. It must be done before a segment with the same base
 * offset is created, and before the log is closed.
 */
final class SegmentsToDelete {
    private final LogState state;
    private final Deque<Removal> removals = new ConcurrentLinkedDeque<>();

    /**
     * @param replacement the compacted segment, whose files still have the suffix {@code .cleaned}; null after
     *     retention
     */
    private record Removal(List<Segment> segments, @Nullable Segment replacement) {}

    SegmentsToDelete(LogState state) {
        this.state = state;
    }

    /** Owner. Retention has removed them. */
    void add(List<Segment> segments) {
        segments.forEach(segment -> add(List.of(segment), null));
    }

    boolean isEmpty() {
        return removals.isEmpty();
    }

    /** Owner. A compacted segment has replaced them. */
    void add(List<Segment> segments, @Nullable Segment replacement) {
        removals.add(new Removal(List.copyOf(segments), replacement));
    }

    /** Deletes the files, in the order in which the segments were removed. */
    synchronized void deleteFiles() throws IOException {
        for (Removal next = removals.poll(); next != null; next = removals.poll()) {
            if (next.replacement == null) {
                try {
                    deleteFiles(next.segments.get(0), true);
                } catch (IOException e) {
                    removals.addFirst(next); // or the next start would find it, with a gap behind it
                    throw e;
                }
            } else {
                try {
                    swap(next.segments, next.replacement);
                } catch (IOException e) {
                    state.fail(e); // the next start, or recovery, finds out from the files' names how far it came
                    throw e;
                }
            }
        }
    }

    /**
     * Deletes the old segments and gives the new one its final names. After a crash the next start uses the old
     * segments if a file with the suffix {@code .cleaned} is left, else the new one.
     */
    private void swap(List<Segment> old, Segment replacement) throws IOException {
        replacement.renameSuffix(SegmentFiles.CLEANED, SegmentFiles.SWAP);
        for (Segment segment : old) {
            deleteFiles(segment, segment.baseOffset() != replacement.baseOffset());
        }
        replacement.renameSuffix(SegmentFiles.SWAP, "");
    }

    /** Deletes a segment's files and, if asked to, its snapshot of producers. */
    void deleteFiles(Segment segment, boolean withSnapshot) throws IOException {
        List<Path> snapshots = new ArrayList<>();
        Path snapshot = withSnapshot ? state.producers.detachSnapshot(segment.baseOffset()) : null;
        if (snapshot != null) {
            snapshots.add(snapshot);
        }
        state.files.delete(List.of(segment), snapshots, state.settings);
    }

    /** Closes them without deleting: either the whole directory is deleted, or the next start cleans up. */
    void close() {
        for (Removal next = removals.poll(); next != null; next = removals.poll()) {
            next.segments.forEach(Segment::close);
        }
    }
}
