package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.List;

/**
 * What is known about a segment without reading it.
 *
 * @param directory of the partition
 * @param baseOffset in the names of its files
 * @param endOffset the base offset of the next segment, the end of the log, or {@link SegmentWalk#UNKNOWN_END}
 * @param sizeBytes that its file should have
 * @param active whether it is the last one. Its files may grow, and what lies behind {@code sizeBytes} is ignored
 * @param logStartOffset damage below it harms nobody
 * @param gapsBelow compaction may have removed offsets below it
 * @param witnesses for its batches
 */
public record SegmentFacts(
        Path directory,
        long baseOffset,
        long endOffset,
        int sizeBytes,
        boolean active,
        long logStartOffset,
        long gapsBelow,
        Witnesses witnesses) {
    /** With a history as the only witness. */
    public SegmentFacts(
            Path directory,
            long baseOffset,
            long endOffset,
            int sizeBytes,
            boolean active,
            long logStartOffset,
            long gapsBelow,
            List<LeaderEpoch> history) {
        this(
                directory,
                baseOffset,
                endOffset,
                sizeBytes,
                active,
                logStartOffset,
                gapsBelow,
                Witnesses.lenient(history));
    }

    /** The history of the log. */
    public List<LeaderEpoch> epochs() {
        return witnesses.history();
    }

    /** Whether offsets may be missing from {@code offset} to its end although nothing is damaged. */
    public boolean mayEndAt(long offset) {
        // A follower begins a segment at the first offset that it gets if the batch is too far for the old index.
        return Math.max(offset, logStartOffset) >= endOffset
                || offset < gapsBelow
                || endOffset - baseOffset > Integer.MAX_VALUE;
    }

    Path file(String kind) {
        return SegmentFiles.file(directory, baseOffset, kind);
    }
}
