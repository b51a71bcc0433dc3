package io.highwater.cli.copy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How far a copy is, as its entry in the {@link PositionTopic}. The lists have an offset for each chosen partition of
 * the source.
 *
 * @param next all before these offsets is written
 * @param pending the end of the step that the intent is for
 * @param deleted the number of offsets that retention has deleted before this copy could read them
 * @param targetEnd the sum of the target's high watermarks after a finished run, or else -1
 * @param source the offsets that were read
 * @param target its ends before the step of the intent, or after a finished run
 * @param readAtMs the target has all tombstones that the source had by then
 */
record CopyPosition(
        TimeRange times,
        int targetPartitions,
        List<Long> next,
        List<Long> pending,
        @Nullable Intent intent,
        long deleted,
        long targetEnd,
        LogMarks source,
        LogMarks target,
        long readAtMs) {
    /** @param writtenAtMs of the entry, for one of 0.10 */
    static CopyPosition of(Map<String, List<Long>> entry, long writtenAtMs) throws IOException {
        List<Long> about = entry.getOrDefault("copy", List.of());
        if (about.size() < 5) {
            throw new IOException("the position in " + PositionTopic.NAME + " cannot be read; --again ignores it");
        }
        return new CopyPosition(
                new TimeRange(about.get(0), about.get(1)),
                about.get(2).intValue(),
                entry.getOrDefault("next", List.of()),
                entry.getOrDefault("pending", List.of()),
                Intent.in(entry),
                about.get(3),
                about.get(4),
                LogMarks.in(entry, "source"),
                LogMarks.in(entry, "target"),
                about.size() > 5 ? about.get(5) : writtenAtMs);
    }

    Map<String, List<Long>> asEntry() {
        Map<String, List<Long>> entry = new TreeMap<>(Map.of(
                "copy", List.of(times.fromMs(), times.untilMs(), (long) targetPartitions, deleted, targetEnd, readAtMs),
                "next", next,
                "pending", pending));
        entry.putAll(source.asFields("source"));
        entry.putAll(target.asFields("target"));
        return intent == null ? entry : intent.addedTo(entry);
    }

    /** Whether others have written to the target since the run has finished. */
    boolean isOvertakenIn(List<LogBounds> target) {
        return isFinished() && endOf(target) > targetEnd;
    }

    static long endOf(List<LogBounds> logs) {
        return logs.stream().mapToLong(LogBounds::highWatermark).sum();
    }

    boolean isFinished() {
        return intent == null;
    }
}
