package io.highwater.storage.compaction;

import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments that will replace a group; usually one. A batch that loses records is compressed again, and can become
 * many times larger. So the size of the group is only a guess of the copy's.
 */
final class CompactedCopy {
    private final LogCompaction compaction;
    private final Disk disk;
    private final long maxSegmentBytes;
    private final long nowMs;
    private final List<Segment> segments = new ArrayList<>();

    /** So much more may be written before the disk is asked again. */
    private long roomBytes;

    /** See {@link LogCompaction#hasRoomFor}. */
    interface Disk {
        boolean hasRoomFor(long sizeBytes) throws IOException;
    }

    /** @param maxSegmentBytes only a single batch makes a segment larger */
    CompactedCopy(LogCompaction compaction, Disk disk, long maxSegmentBytes, long nowMs) {
        this.compaction = compaction;
        this.disk = disk;
        this.maxSegmentBytes = maxSegmentBytes;
        this.nowMs = nowMs;
    }

    /** Creates the first segment, if the disk has room for the bytes that are expected. */
    void begin(long baseOffset, long expectedBytes) throws IOException, CleaningAbortedException {
        requireRoom(expectedBytes);
        segments.add(compaction.create(baseOffset, nowMs));
    }

    /** Appends whole batches. */
    void append(ByteBuffer batches) throws IOException, CleaningAbortedException {
        if (batches.remaining() > roomBytes) {
            requireRoom(batches.remaining());
        }
        roomBytes -= batches.remaining();
        for (int start = batches.position(); start < batches.limit(); ) {
            Segment last = segments.get(segments.size() - 1);
            int end = endOfFitting(batches, start, last);
            if (end == start) {
                segments.add(compaction.create(last.endOffset(), nowMs));
            } else {
                last.append(batches.slice(start, end - start));
                start = end;
            }
        }
    }

    /**
     * Seals and flushes the segments.
     *
     * @param aborted each goes into the index of the segment that has its marker
     */
    List<Segment> finish(List<AbortedTxn> aborted, long modifiedMs) throws IOException {
        for (AbortedTxn transaction : aborted) {
            segmentWith(transaction.lastOffset()).addAborted(transaction);
        }
        for (Segment segment : segments) {
            segment.finish(modifiedMs);
        }
        return List.copyOf(segments);
    }

    /** Deletes the segments. */
    void discard() throws IOException {
        for (Segment segment : segments) {
            segment.discard();
        }
    }

    private int endOfFitting(ByteBuffer batches, int start, Segment target) {
        int end = target.isEmpty() ? start + BatchHeader.sizeInBytes(batches, start) : start;
        long limit = start + maxSegmentBytes - target.sizeBytes();
        while (end < batches.limit() && end + BatchHeader.sizeInBytes(batches, end) <= limit) {
            end += BatchHeader.sizeInBytes(batches, end);
        }
        return end;
    }

    private Segment segmentWith(long offset) {
        int index = segments.size() - 1;
        while (index > 0 && segments.get(index).baseOffset() > offset) {
            index--;
        }
        return segments.get(index);
    }

    private void requireRoom(long sizeBytes) throws IOException, CleaningAbortedException {
        if (!disk.hasRoomFor(sizeBytes)) {
            throw new CleaningAbortedException("the disk has no room for " + sizeBytes + " bytes more");
        }
        roomBytes = sizeBytes;
    }
}
