package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Finds the segments of a closed log whose file of batches is gone, by what they have left behind. Reads no segment. */
public final class MissingSegments {
    private MissingSegments() {}

    /**
     * The base offsets of the missing segments.
     *
     * @param names of all files in the directory, before leftovers are removed
     * @param logStartOffset from the checkpoint, or 0
     * @param flushedOffset a crash may have taken segments from here on
     * @param firstEpochOffset where the history of epochs begins, which follows the log start; -1 if it may be outdated
     */
    public static NavigableSet<Long> among(
            Collection<String> names, long logStartOffset, long flushedOffset, long firstEpochOffset) {
        NavigableSet<Long> present = new TreeSet<>();
        NavigableSet<Long> missing = new TreeSet<>();
        NavigableSet<Long> deleted = new TreeSet<>();
        for (String name : names) {
            long base = SegmentFiles.baseOffset(name);
            if (base < 0) {
                continue;
            }
            if (name.endsWith(SegmentFiles.SWAP)) {
                return new TreeSet<>(); // segments were being replaced
            } else if (name.endsWith(SegmentFiles.LOG + SegmentFiles.DELETED)) {
                deleted.add(base);
            } else if (name.endsWith(SegmentFiles.LOG)) {
                present.add(base);
            } else if (name.endsWith(SegmentFiles.OFFSET_INDEX) || name.endsWith(SegmentFiles.TIME_INDEX)) {
                missing.add(base);
            }
        }
        missing.removeAll(present);
        missing.removeAll(deleted);
        present.addAll(missing);
        long start = Math.max(logStartOffset, firstEpochOffset);
        Long first = present.floor(start);
        if (first != null) {
            missing.headSet(first).clear();
        } else if (firstEpochOffset >= 0 && deleted.isEmpty()) {
            missing.add(start);
        }
        return missing.headSet(flushedOffset, false);
    }
}
