package io.highwater.storage.log;

import io.highwater.storage.damage.TruncationPoint;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The batches that a truncation is about to remove. Their copies are segment files, which Kafka's tools can read.
 *
 * @param log is not appended to meanwhile
 * @param fromOffset in the first batch
 */
public record LogTail(SharedLog log, long fromOffset) implements AsideFiles.Content {
    @Override
    public boolean writeTo(Path folder, long maxBytes) throws IOException {
        try (LeasedSegments leased = LeasedSegments.between(log.state, fromOffset, Long.MAX_VALUE)) {
            return !log.state.closed && bytesOf(leased.all()).writeTo(folder, maxBytes);
        }
    }

    @Override
    public boolean isReplaced() {
        return true;
    }

    private CutBytes bytesOf(List<SegmentLease> segments) throws IOException {
        SegmentLease first = segments.get(0);
        if (fromOffset <= first.baseOffset()) {
            return new CutBytes(segments, 0, first.baseOffset());
        }
        TruncationPoint point = log.truncation.pointIn(first, fromOffset);
        return new CutBytes(segments, point.position(), point.offset());
    }
}
