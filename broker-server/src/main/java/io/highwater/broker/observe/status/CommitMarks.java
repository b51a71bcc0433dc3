package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.PartitionName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Remembers where the groups of this coordinator stood at its regular checks. Any thread. */
public final class CommitMarks {
    /** A consumer that has read everything may have committed the offset of a transaction's marker, or of two. */
    public static final int MARKERS = 2;

    /** How often groups are checked. A transaction or record that holds a group back for less may get no event. */
    public static final long PERIOD_MS = 15_000;

    /** Rates are measured over once to twice this time. */
    private static final long WINDOW_MS = 29_000;

    /** Marks are dropped if the checks have paused for so long, because the commit may have moved and come back. */
    private static final long MAX_PAUSE_MS = 120_000;

    /** A client that commits more rarely has no pace. */
    private static final long MAX_COMMIT_GAP_MS = 330_000;

    /** So many commits in a row make a pace. An operator who resets a group makes fewer. */
    private static final int PACE_COMMITS = 4;

    /** A pace grows to this length, because a check finds a commit up to {@link #PERIOD_MS} late. */
    private static final long PACE_MS = 90_000;

    private final LongSupplier monotonicMs;
    private final GroupTurns turns;
    private volatile Map<String, Map<PartitionName, Marks>> byGroup = Map.of();

    /**
     * What one check has found in a partition.
     *
     * @param offset the committed one; -1 without one
     * @param highWatermark or the start of an open transaction that the group may wait for
     */
    public record Seen(String group, PartitionName partition, long offset, long logStartOffset, long highWatermark) {}

    private record Mark(long atMs, long offset, long highWatermark) {
        CommitProgress.Mark report(long nowMs) {
            return new CommitProgress.Mark(nowMs - atMs, offset, highWatermark);
        }
    }

    /** @param commits the last checks that found a new commit, the oldest first */
    private record Marks(@Nullable Mark waiting, Mark older, Mark newer, Mark last, List<Mark> commits) {}

    /** Knows no group yet. */
    public CommitMarks(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
        this.turns = new GroupTurns(monotonicMs);
    }

    /** What the checks have found in each group. */
    public GroupTurns turns() {
        return turns;
    }

    /** The result of a check. A group that it lacks may only wait for its turn. One thread. */
    public void onChecked(List<Seen> all) {
        long nowMs = monotonicMs.getAsLong();
        Map<String, Map<PartitionName, Marks>> next = new HashMap<>();
        for (Seen seen : all) {
            Marks before = byGroup.getOrDefault(seen.group, Map.of()).get(seen.partition);
            next.computeIfAbsent(seen.group, id -> new TreeMap<>()).put(seen.partition, next(before, seen, nowMs));
        }
        byGroup.forEach((group, marks) -> {
            if (marks.values().stream().allMatch(each -> nowMs - each.last.atMs <= MAX_PAUSE_MS)) {
                next.putIfAbsent(group, marks);
            }
        });
        byGroup = next;
    }

    private static Marks next(@Nullable Marks before, Seen seen, long nowMs) {
        Mark now = new Mark(nowMs, seen.offset, seen.highWatermark);
        Mark waiting = seen.highWatermark > Math.max(seen.offset, seen.logStartOffset) ? now : null;
        if (before == null
                || now.offset < before.last.offset
                || now.highWatermark < before.last.highWatermark
                || nowMs - before.last.atMs > MAX_PAUSE_MS) {
            return new Marks(waiting, now, now, now, List.of());
        }
        if (waiting != null && before.waiting != null && isSameWait(before.waiting, now)) {
            waiting = before.waiting;
        }
        List<Mark> commits = now.offset == before.last.offset ? before.commits : with(before, now);
        return nowMs - before.newer.atMs >= WINDOW_MS
                ? new Marks(waiting, before.newer, now, now, commits)
                : new Marks(waiting, before.older, before.newer, now, commits);
    }

    private static List<Mark> with(Marks before, Mark now) {
        List<Mark> commits = new ArrayList<>(before.commits);
        if (commits.isEmpty()
                || now.atMs - commits.get(commits.size() - 1).atMs > MAX_COMMIT_GAP_MS
                || (commits.size() >= PACE_COMMITS && isOverdue(before))) {
            return List.of(now);
        }
        while (commits.size() >= PACE_COMMITS
                && commits.get(commits.size() - 1).atMs - commits.get(1).atMs >= PACE_MS) {
            commits.remove(0);
        }
        commits.add(now);
        return List.copyOf(commits);
    }

    /** A commit is overdue once a check has missed it after the usual time between two, and a quarter more. */
    private static boolean isOverdue(Marks marks) {
        int gaps = marks.commits.size() - 1;
        long newestMs = marks.commits.get(gaps).atMs;
        long usualMs = (newestMs - marks.commits.get(0).atMs) / gaps;
        return marks.last.atMs - newestMs > usualMs + usualMs / 4;
    }

    private static CommitProgress.@Nullable Pace pace(Marks marks, long nowMs) {
        List<Mark> commits = marks.commits;
        return commits.size() < PACE_COMMITS || isOverdue(marks)
                ? null
                : new CommitProgress.Pace(
                        commits.get(0).report(nowMs),
                        commits.get(commits.size() - 2).report(nowMs));
    }

    /** What waited may have been only markers. Then the wait begins with the next record. */
    private static boolean isSameWait(Mark first, Mark now) {
        return first.offset == now.offset
                && (first.highWatermark - first.offset > MARKERS || first.highWatermark == now.highWatermark);
    }

    /** Partitions without lag and without new records are left out. */
    public List<CommitProgress> of(String group) {
        long nowMs = monotonicMs.getAsLong();
        List<CommitProgress> progress = new ArrayList<>();
        byGroup.getOrDefault(group, Map.of()).forEach((partition, marks) -> {
            Mark waiting = marks.waiting;
            if (waiting != null
                    || marks.older.highWatermark != marks.last.highWatermark
                    || marks.older.offset != marks.last.offset) {
                progress.add(new CommitProgress(
                        partition,
                        waiting == null ? null : waiting.report(nowMs),
                        marks.older.report(nowMs),
                        pace(marks, nowMs),
                        null));
            }
        });
        return progress;
    }
}
