package io.highwater.storage.segment;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates segments, and opens existing ones. */
public final class SegmentFactory {
    private SegmentFactory() {}

    /** Creates an empty segment that accepts appends. */
    public static Segment create(Path directory, long baseOffset, SegmentConfig shape, long nowMs) throws IOException {
        return create(directory, baseOffset, "", shape, nowMs);
    }

    /**
     * Creates an empty segment for a compaction to fill. Its files have the suffix {@link SegmentFiles#CLEANED}; those
     * of an interrupted compaction are deleted.
     */
    public static Segment createCleaned(Path directory, long baseOffset, SegmentConfig shape, long nowMs)
            throws IOException {
        for (String kind : SegmentFiles.KINDS) {
            FileRules.deleteIfExists(SegmentFiles.file(directory, baseOffset, kind + SegmentFiles.CLEANED));
        }
        return create(directory, baseOffset, SegmentFiles.CLEANED, shape, nowMs);
    }

    private static Segment create(Path directory, long baseOffset, String suffix, SegmentConfig shape, long nowMs)
            throws IOException {
        LogFile logFile = LogFile.open(
                SegmentFiles.lazily(directory, baseOffset, SegmentFiles.LOG, suffix), shape.maxBytes(), true);
        SegmentIndexes indexes = SegmentIndexes.at(directory, baseOffset, suffix, false, logFile.arena());
        Segment segment = new Segment(baseOffset, shape, logFile, indexes, nowMs);
        try {
            segment.handles().run(segment.space()::createIndexes);
            return segment;
        } catch (IOException e) {
            segment.discard();
            throw e;
        }
    }

    /**
     * Opens an existing segment and trusts its indexes, which are opened when they are needed. Its end offset is
     * unknown until {@link Segment#findEnd} or {@link Segment#endsAt}.
     */
    public static Segment open(Path directory, long baseOffset, boolean hasTxnIndex, SegmentConfig shape, long nowMs)
            throws IOException {
        LogFile logFile = LogFile.open(SegmentFiles.lazily(directory, baseOffset, SegmentFiles.LOG, ""), 0, false);
        return new Segment(
                baseOffset,
                shape,
                logFile,
                SegmentIndexes.at(directory, baseOffset, "", hasTxnIndex, logFile.arena()),
                nowMs);
    }

    /** Creates the empty files of a segment that may not be written for long, and keeps none of them open. */
    public static Segment createClosed(Path directory, long baseOffset, SegmentConfig shape, long nowMs)
            throws IOException {
        for (String kind : List.of(SegmentFiles.LOG, SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX)) {
            Files.createFile(SegmentFiles.file(directory, baseOffset, kind));
        }
        return open(directory, baseOffset, false, shape, nowMs);
    }
}
