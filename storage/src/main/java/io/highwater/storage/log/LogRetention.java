package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the segments that {@link RetentionPolicy} finds. For the log's owner. */
final class LogRetention {
    private static final Logger log = LoggerFactory.getLogger(LogRetention.class);
    private static final String TOO_OLD = "older than retention.ms";

    private final LogState state;
    private final LogWriter writer;
    private final LogTruncation truncation;
    private final SegmentsToDelete segmentsToDelete;
    private final FutureTimestamps futureTimestamps;

    LogRetention(LogState state, LogWriter writer, LogTruncation truncation, SegmentsToDelete segmentsToDelete) {
        this.state = state;
        this.writer = writer;
        this.truncation = truncation;
        this.segmentsToDelete = segmentsToDelete;
        this.futureTimestamps = new FutureTimestamps(state);
    }

    /** See {@link PartitionLog#keepAsideBelow}. Without the lock, while nothing is appended. */
    void keepAsideBelow(long offset, long nowMs) throws IOException {
        TimestampConfirmation.forRetention(state, offset, nowMs);
        List<Segment> below = state.segments.all().stream()
                .filter(segment -> segment.baseOffset() < offset)
                .toList();
        worthKeeping(below, offset, nowMs).forEach(segmentsToDelete::keepAside);
    }

    /** Those of the first segments whose records below an offset go only because a new leader lacks them. */
    private List<Segment> worthKeeping(List<Segment> head, long startOffset, long nowMs) throws IOException {
        LogSettings.Retention limits = state.settings.retention();
        int aboveSize = limits.delete() && !head.isEmpty()
                ? policy(Long.MAX_VALUE).aboveSize(limits.bytes()).size()
                : 0;
        List<Segment> kept = new ArrayList<>();
        for (Segment segment : head.subList(Math.min(aboveSize, head.size()), head.size())) {
            try (SegmentLease lease = segment.lease()) {
                if (lease != null
                        && !lease.isEmpty()
                        && Math.min(lease.endOffset(), startOffset)
                                > Math.max(state.ownStartOffset, state.copiedEndOffset)
                        && !(limits.delete() && RetentionPolicy.isExpired(segment, limits.ms(), nowMs))) {
                    kept.add(segment);
                }
            }
        }
        return kept;
    }

    /** See {@link PartitionLog#retain}. */
    int retain(long nowMs, long highWatermark) throws IOException {
        if (!segmentsToDelete.isEmpty()) {
            deleteFilesSoon(); // the last attempt may have failed, or left some to their readers
        }
        LogSettings.Retention limits = state.settings.retention();
        List<Segment> beforeStart = policy(highWatermark).beforeStart(state.logStartOffset());
        segmentsToDelete.keepAsideFirst(worthKeeping(beforeStart, state.logStartOffset(), nowMs));
        int dropped = drop(beforeStart, "before the log start", nowMs);
        if (limits.delete()) {
            // Also if they have no copy: a store that is down must not fill the disk beyond the total limits.
            dropped += drop(policy(highWatermark).aboveSize(limits.bytes()), "above retention.bytes", nowMs);
            if (state.logStartOffset() == state.localStartOffset()) { // else earlier records may have later timestamps
                dropped += drop(policy(highWatermark).olderThan(limits.ms(), nowMs), TOO_OLD, nowMs);
            }
        }
        if (state.settings.tiering().copies() && state.settings.localRetention().delete()) {
            dropped += retainLocally(nowMs, highWatermark);
        }
        futureTimestamps.check(nowMs);
        return dropped;
    }

    private int retainLocally(long nowMs, long highWatermark) throws IOException {
        LogSettings.Retention limits = state.settings.localRetention();
        long copied = Math.min(Math.min(highWatermark, state.copiedEndOffset), state.keptFromOffset);
        int dropped = dropCopied(policy(copied).aboveSize(limits.bytes()), "above local.retention.bytes");
        dropped += dropCopied(policy(copied).olderThan(limits.ms(), nowMs), "older than local.retention.ms");
        RetentionPolicy rest = policy(highWatermark);
        if (state.segments.size() == 1
                && !(rest.aboveSize(limits.bytes()).isEmpty()
                        && rest.olderThan(limits.ms(), nowMs).isEmpty())) {
            writer.tryRoll(nowMs); // only a sealed segment is copied
        }
        return dropped;
    }

    private RetentionPolicy policy(long endOffset) {
        return new RetentionPolicy(state.segments, state.logEndOffset, endOffset);
    }

    private int drop(List<Segment> head, String why, long nowMs) throws IOException {
        if (head.isEmpty()) {
            return 0;
        }
        if (head.size() == state.segments.size()) {
            // Delete the full segments first: on a full disk this makes room for the new one.
            int last = head.size() - 1;
            int dropped = drop(head.subList(0, last), why, nowMs);
            return writer.tryRoll(nowMs) ? dropped + drop(head.subList(last, last + 1), why, nowMs) : dropped;
        }
        long start = state.segments.all().get(head.size()).baseOffset();
        if (truncation.raiseStart(start)) {
            String timestamps = why.equals(TOO_OLD)
                    ? " by their timestamps, which ended at "
                            + Instant.ofEpochMilli(head.get(head.size() - 1).lastUsedMs())
                    : "";
            state.lastDeletion = new LogAges.Deletion(nowMs, start, "they were " + why + timestamps);
        }
        return remove(head, why);
    }

    /** The log start stays. So does the active segment, although another replica may have copied its records. */
    private int dropCopied(List<Segment> head, String why) {
        int sealed = Math.min(head.size(), state.segments.size() - 1);
        if (sealed == 0) {
            return 0;
        }
        truncation.raiseLocalStart(state.segments.all().get(sealed).baseOffset());
        return remove(head.subList(0, sealed), why);
    }

    private int remove(List<Segment> head, String why) {
        state.segments.removeAll(head);
        log.info(
                "[{}] deleting {} segments below offset {}: {}",
                state.topicPartition,
                head.size(),
                state.segments.first().baseOffset(),
                why);
        segmentsToDelete.add(head);
        deleteFilesSoon();
        return head.size();
    }

    private void deleteFilesSoon() {
        state.files
                .tasks()
                .soon("delete segments of " + state.topicPartition, segmentsToDelete::deleteFilesWithinLimit);
    }
}
