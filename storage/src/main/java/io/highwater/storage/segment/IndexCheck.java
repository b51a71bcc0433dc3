package io.highwater.storage.segment;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the offset and time index of a segment before its first use, so that a start need not open it. Builds damaged
 * ones again from the headers of the batches.
 */
public final class IndexCheck {
    private static final Logger log = LoggerFactory.getLogger(IndexCheck.class);

    /** The suffix of new indexes until they are complete. A start deletes such files. */
    private static final String UNFINISHED = ".new" + SegmentFiles.DELETED;

    private final Segment segment;
    private final long endOffset;

    private IndexCheck(Segment segment, long endOffset) {
        this.segment = segment;
        this.endOffset = endOffset;
    }

    /**
     * Checks a segment that was just opened, unless that can wait for its first use. It cannot if the segment has
     * aborted transactions or may have to be split, because only a recovery mends these.
     *
     * @param endOffset end of the segment (exclusive); {@link Long#MAX_VALUE} if it is unknown
     * @return what is wrong, or null
     */
    public static @Nullable String flawAtStart(Segment segment, long endOffset) throws IOException {
        IndexCheck check = new IndexCheck(segment, endOffset);
        if (segment.indexes().txns().exists() || !(segment.isEmpty() || segment.fits(endOffset - 1))) {
            return segment.handles().find(check::flaw);
        }
        segment.handles().beforeFirstUse(check);
        return null;
    }

    /** For a caller with a pin, while no index is mapped. */
    void run() throws IOException {
        String flaw = flaw();
        if (flaw != null && !showsLostBatches()) {
            log.warn("The indexes of {} are rebuilt: {}", segment.path(), flaw);
            rebuild();
        }
    }

    private @Nullable String flaw() throws IOException {
        return segment.indexes().flaw(segment.sizeBytes(), endOffset);
    }

    /** Then the index stays: in a compacted log, nothing else tells a check that the file was cut. */
    private boolean showsLostBatches() throws IOException {
        OffsetIndex offsets =
                new OffsetIndex(segment.indexes().offsets().file()::path, segment.baseOffset(), new MappingArena());
        long lastIndexed;
        try {
            lastIndexed = offsets.entries() == 0 ? -1 : offsets.lastOffset();
        } finally {
            offsets.file().close();
        }
        int end = segment.sizeBytes();
        return lastIndexed >= segment.baseOffset()
                && lastIndexed < endOffset
                && segment.fits(endOffset - 1)
                && BatchScan.firstEndingFrom(segment.positions().batchesBelow(end), 0, lastIndexed) < 0;
    }

    private void rebuild() throws IOException {
        Path directory = Objects.requireNonNull(segment.path().getParent());
        SegmentIndexes rebuilt =
                SegmentIndexes.at(directory, segment.baseOffset(), UNFINISHED, false, new MappingArena());
        try {
            rebuilt.create(segment.shape().indexBytes());
            fill(rebuilt);
            rebuilt.trim();
            rebuilt.force();
        } finally {
            rebuilt.close();
        }
        replace(segment.indexes().times(), rebuilt.times());
        replace(segment.indexes().offsets(), rebuilt.offsets());
    }

    private void fill(SegmentIndexes rebuilt) throws IOException {
        SegmentIndexer indexer = new SegmentIndexer(rebuilt, segment.shape().indexIntervalBytes());
        int end = segment.sizeBytes();
        MappedBatches batches = segment.positions().batchesBelow(end);
        SegmentTail tail = SegmentTail.empty(segment.baseOffset());
        while (tail.endPosition() < end) {
            int position = tail.endPosition();
            int size = BatchScan.sizeAt(batches, position, end);
            long lastOffset = size < 0 ? -1 : BatchHeader.lastOffset(batches.header(position), position);
            if (lastOffset < tail.endOffset() || lastOffset >= endOffset) {
                log.warn("{}: no valid batch at byte {}; its indexes end there", segment.path(), position);
                break;
            }
            rebuilt.reserve(1);
            tail = indexer.add(batches.header(position).slice(position, size), tail);
        }
        indexer.addLargestTimestamp(tail);
    }

    private static void replace(SparseIndex damaged, SparseIndex by) throws IOException {
        FileRules.rename(by.file().path(), damaged.file().path());
    }
}
