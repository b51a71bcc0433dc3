package io.highwater.tiering.plan;

import io.highwater.storage.log.LogSettings;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** What a leader deletes from the store. It raises the log start first, and then deletes the segments below it. */
public final class Expiry {
    private Expiry() {}

    /**
     * The log start that retention asks for; 0 if it asks for none.
     *
     * @param uncopiedBytes of the local segments behind the remote ones
     */
    public static long startByRetention(RemoteLog log, LogSettings.Retention limits, long uncopiedBytes, long nowMs) {
        if (!limits.delete()) {
            return 0;
        }
        long surplusBytes = uncopiedBytes
                + log.spans().stream().mapToLong(Span::countedBytes).sum()
                - limits.bytes();
        long start = 0;
        for (Span span : log.spans()) {
            surplusBytes -= span.countedBytes();
            boolean isTooLarge = limits.bytes() >= 0 && surplusBytes >= 0;
            boolean isTooOld = limits.ms() >= 0 && nowMs - span.segment().maxTimestampMs() > limits.ms();
            if (!isTooLarge && !isTooOld) {
                break;
            }
            start = span.endOffset();
        }
        return start;
    }

    /**
     * The log start of a replica that has missed a deletion, for example because it lost its checkpoint. Records that
     * are merely missing do not move it: their metadata may come back.
     *
     * @param deletedEndOffset something shows that the records below it were deleted on purpose
     */
    public static long startAfterDeletions(
            RemoteLog log, long logStartOffset, long localStartOffset, long deletedEndOffset) {
        long start = logStartOffset;
        // Segments of a lost history can fill a part of what was deleted, so there may be several gaps.
        for (long gap = log.endFrom(start); gap < localStartOffset; gap = log.endFrom(start)) {
            long available = Math.min(log.startFrom(gap), localStartOffset);
            if (available > deletedEndOffset) {
                break;
            }
            start = available;
        }
        return start;
    }

    /**
     * The segments to delete, oldest first: those below the log start, copies that failed and have been made again, and
     * unfinished deletions. Those of a later leader are left to it.
     */
    public static List<RemoteLogSegmentMetadata> garbage(
            List<RemoteLogSegmentMetadata> segments, RemoteLog log, long logStartOffset, int leaderEpoch) {
        return segments.stream()
                .filter(segment -> Lineage.lastEpochOf(segment) <= leaderEpoch)
                .filter(segment -> switch (segment.state()) {
                    case COPY_SEGMENT_STARTED ->
                        log.endFrom(Math.max(segment.startOffset(), logStartOffset)) > segment.endOffset();
                    case COPY_SEGMENT_FINISHED -> segment.endOffset() < logStartOffset;
                    case DELETE_SEGMENT_STARTED, DELETE_SEGMENT_FINISHED -> true;
                })
                .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::endOffset))
                .toList();
    }

    /**
     * The segments of earlier leaders that have no record of the log, and are older than {@code retention.ms}. After an
     * unclean election they can lie above the log start for ever. Only their age counts: if the leader has lost its log, they
     * are the last copy. A segment with records of the log stays even if nothing reads it now: its copy may be under way.
     */
    public static List<RemoteLogSegmentMetadata> leftovers(
            List<RemoteLogSegmentMetadata> segments,
            Lineage lineage,
            LogSettings.Retention limits,
            int leaderEpoch,
            long nowMs) {
        return segments.stream()
                .filter(segment -> Lineage.lastEpochOf(segment) < leaderEpoch)
                .filter(segment ->
                        limits.delete() && limits.ms() >= 0 && nowMs - segment.maxTimestampMs() > limits.ms())
                .filter(segment -> lineage.shared(segment) == null)
                .toList();
    }
}
