package io.highwater.cli.copy;

import io.highwater.cli.transfer.LogBounds;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * Decides which offsets a run of {@code copy} reads.
 *
 * @param earlier the position that it goes on from
 * @param first for each of the bounds
 * @param ends the same, exclusive
 * @param skipsEarlier whether the range has offsets that only the earlier run is to have written
 */
record CopyPlan(
        List<LogBounds> bounds,
        @Nullable CopyPosition earlier,
        TimeRange times,
        List<Long> first,
        List<Long> ends,
        boolean skipsEarlier) {
    private static final String AGAIN = "--again copies the whole range once more";

    /** @param atTime the first offset with the range's first time or a later one, or else -1; empty without such a time */
    static CopyPlan of(
            CopyRequest request,
            List<LogBounds> bounds,
            Map<TopicIdPartition, Long> atTime,
            @Nullable CopyPosition stored)
            throws IOException {
        CopyPosition earlier = stored == null || isOtherRange(stored, request.times()) ? null : stored;
        boolean resumes = earlier != null && !earlier.isFinished();
        List<Long> first = new ArrayList<>();
        List<Long> ends = new ArrayList<>();
        boolean skipsEarlier = false;
        for (LogBounds log : bounds) {
            long asked = firstAsked(request, log, atTime.getOrDefault(log.partition(), log.start()));
            Long next = earlier == null ? null : earlier.next().get(log.partition());
            if (next != null) {
                if (next > Math.max(log.stable(), log.highWatermark())) {
                    throw new IOException(log.partition().topicPartition() + " has lost records: it ends at "
                            + log.highWatermark() + ", but an earlier run has read it up to " + next
                            + ". Copy into a new topic; " + AGAIN);
                }
                skipsEarlier |= asked < next;
                // A beginning such as "1 hour ago" may have passed the position. Retention that has is reported.
                asked = resumes || asked == log.start() ? next : Math.max(next, asked);
            }
            first.add(asked);
            ends.add(Math.max(asked, Math.min(request.endOffset(), log.stable())));
        }
        // As for consume, a first time alone only chooses where to begin.
        TimeRange times = request.times().untilMs() == Long.MAX_VALUE ? TimeRange.ALL : request.times();
        return new CopyPlan(
                bounds, earlier, earlier != null && resumes ? earlier.times() : times, first, ends, skipsEarlier);
    }

    /** A finished copy has passed over the records after its last time, so one with a later time cannot go on from it. */
    private static boolean isOtherRange(CopyPosition stored, TimeRange times) throws IOException {
        long untilMs = stored.times().untilMs();
        if (!stored.isFinished() || untilMs == times.untilMs()) {
            return false;
        } else if (times.fromMs() <= untilMs) {
            throw new IOException("an earlier run with these options has copied the records up to "
                    + Instant.ofEpochMilli(untilMs) + ". Use --from " + Instant.ofEpochMilli(untilMs + 1)
                    + " for the later ones; " + AGAIN);
        }
        return true;
    }

    private static long firstAsked(CopyRequest request, LogBounds log, long atTime) {
        Long offset = request.offset();
        long asked =
                offset == null ? (atTime < 0 ? log.stable() : atTime) : offset < 0 ? log.stable() + offset : offset;
        return Math.max(
                log.start(), Math.min(asked, offset == null || offset < 0 ? log.stable() : log.highWatermark()));
    }

    /** Whether it only finishes an interrupted range that ends before this one begins, as that of the day before. */
    boolean leavesOut(TimeRange asked) {
        return times.untilMs() < asked.fromMs();
    }

    /**
     * How the range differs from the one that was asked for.
     *
     * @param namesEarlier whether to say that it goes on from an earlier run
     */
    List<String> notes(CopyRequest request, boolean namesEarlier) {
        List<String> notes = new ArrayList<>();
        if (earlier != null && namesEarlier) {
            notes.add((earlier.isFinished()
                            ? "An earlier run has copied " + request.source() + ", so only newer records follow"
                            : "Going on where an earlier copy of " + request.source() + " was interrupted")
                    + "; " + AGAIN + ".");
        }
        if (times.untilMs() != request.times().untilMs()) {
            notes.add("The range ends at " + Instant.ofEpochMilli(times.untilMs()) + ", as in that run.");
        }
        Long offset = request.offset();
        for (LogBounds log : bounds) {
            if (earlier == null
                    && offset != null
                    && offset >= 0
                    && (offset < log.start() || offset > log.highWatermark())) {
                notes.add(log.partition().topicPartition() + " has no offset " + offset + ": it begins at "
                        + log.start() + " and ends at " + log.highWatermark() + ".");
            }
        }
        return notes;
    }

    List<TopicIdPartition> partitions() {
        return bounds.stream().map(LogBounds::partition).toList();
    }

    /** Each holds at most one record. */
    long offsets() {
        return IntStream.range(0, first.size())
                .mapToLong(index -> ends.get(index) - first.get(index))
                .sum();
    }

    /**
     * Whether a partition's range has a record before its offset here. -1 is behind all.
     *
     * @param firstRecords a log can begin with a gap
     */
    boolean beginsBefore(Map<TopicIdPartition, Long> firstRecords, Map<TopicIdPartition, Long> offsets) {
        return IntStream.range(0, first.size()).anyMatch(index -> {
            TopicIdPartition partition = bounds.get(index).partition();
            long offset = offsets.getOrDefault(partition, -1L);
            long firstRecord = firstRecords.getOrDefault(partition, -1L);
            long begin = firstRecord < 0 ? Long.MAX_VALUE : Math.max(firstRecord, first.get(index));
            return begin < ends.get(index) && (offset < 0 || begin < offset);
        });
    }
}
