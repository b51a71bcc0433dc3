package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Finds the segments of a closed log whose file of batches is gone, by what they have left behind.  */
public final class MissingSegments {
    private MissingSegments() {}

    /**
     * The base offsets of the missing segments.
     *
     * @param names of all files in the directory, before leftovers are removed
     * @param logStartOffset the later one of the checkpoint and the start of the history of epochs
     * @param flushedOffset a crash may have taken segments from here on
     * @param isStartExact whether that history is up to date; otherwise the log may begin later
     */
    public static NavigableSet<Long> among(
            Path directory, Collection<String> names, long logStartOffset, long flushedOffset, boolean isStartExact)
            throws IOException {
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
        for (long before : missing.stream()
                .flatMap(base -> Stream.ofNullable(present.floor(base)))
                .distinct()
                .toList()) {
            missing.subSet(before, endOf(directory, before)).clear(); // a compaction has merged these
        }
        present.addAll(missing);
        Long first = present.floor(logStartOffset);
        if (first != null) {
            missing.headSet(first).clear();
        } else if (isStartExact && deleted.isEmpty()) {
            missing.add(logStartOffset);
        }
        return missing.headSet(flushedOffset, false);
    }

    private static long endOf(Path directory, long baseOffset) throws IOException {
        SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);
        AtomicLong end = new AtomicLong(baseOffset);
        try (FileChannel channel = reader.open(SegmentFiles.file(directory, baseOffset, SegmentFiles.LOG))) {
            SegmentBytes bytes = reader.bytesOf(channel, (int) Math.min(channel.size(), Integer.MAX_VALUE));
            new SegmentWalk(bytes, baseOffset, SegmentWalk.UNKNOWN_END, List.of())
                    .run(batch -> end.set(batch.endOffset()));
        }
        return end.get();
    }
}
