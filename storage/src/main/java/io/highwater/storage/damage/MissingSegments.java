package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Finds the segments of a closed log whose file of batches is gone, by what they have left behind. */
final class MissingSegments {
    private MissingSegments() {}

    /**
     * The base offsets of the missing segments.
     *
     * @param names of all files in the directory, before leftovers are removed
     * @param noted segments that the log should have, although they may have left nothing behind
     * @param logStartOffset the later one of the checkpoint and the start of the history of epochs
     * @param flushedOffset a crash may have taken segments from here on
     * @param isStartExact whether that history is up to date; otherwise the log may begin later
     */
    static NavigableSet<Long> among(
            Path directory,
            Set<String> names,
            Set<Long> noted,
            long logStartOffset,
            long flushedOffset,
            boolean isStartExact)
            throws IOException {
        NavigableSet<Long> present = new TreeSet<>();
        NavigableSet<Long> missing = new TreeSet<>(noted);
        NavigableSet<Long> deleted = new TreeSet<>();
        NavigableSet<Long> swapping = new TreeSet<>();
        Set<Long> replaced = new HashSet<>();
        for (String name : names) {
            long base = SegmentFiles.baseOffset(name);
            if (base < 0) {
                continue;
            }
            if (name.endsWith(SegmentFiles.SWAP)) {
                swapping.add(base);
            } else if (name.endsWith(SegmentFiles.LOG + SegmentFiles.DELETED)) {
                deleted.add(base);
            } else if (name.endsWith(SegmentFiles.LOG)) {
                present.add(base);
            } else if (name.endsWith(SegmentFiles.OFFSET_INDEX) || name.endsWith(SegmentFiles.TIME_INDEX)) {
                missing.add(base);
                if (names.contains(name + SegmentFiles.DELETED)) {
                    replaced.add(base);
                }
            }
        }
        replaced.addAll(noted);
        deleted.removeAll(replaced); // those are the files of an older segment with this name
        if (!swapping.isEmpty()) {
            missing.tailSet(swapping.first()).clear(); // these may have been on their way out
        }
        missing.removeAll(present);
        missing.removeAll(deleted);
        for (long before : missing.stream()
                .flatMap(base -> Stream.ofNullable(present.floor(base)))
                .distinct()
                .toList()) {
            missing.subSet(before, endOf(directory, before)).clear(); // a compaction has merged these
        }
        present.addAll(swapping);
        long firstPresent = present.isEmpty() ? Long.MAX_VALUE : present.first();
        // Behind the last segment, a crash may have left the indexes of one that it was creating.
        long boundOffset = present.isEmpty() ? flushedOffset : Math.max(flushedOffset, present.last());
        present.addAll(missing);
        Long first = present.floor(logStartOffset);
        if (first != null) {
            missing.headSet(first).clear();
        } else if (isStartExact
                && deleted.lower(firstPresent) == null
                && (logStartOffset < flushedOffset || (flushedOffset == 0 && hasBytes(directory, firstPresent)))) {
            missing.add(logStartOffset); // a young log has no recovery point yet, and its later records speak for it
        }
        return missing.headSet(boundOffset, false);
    }

    private static boolean hasBytes(Path directory, long baseOffset) {
        return SegmentFiles.file(directory, baseOffset, SegmentFiles.LOG)
                        .toFile()
                        .length()
                > 0;
    }

    /** The end of the last batch in a segment's file. */
    static long endOf(Path directory, long baseOffset) throws IOException {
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
