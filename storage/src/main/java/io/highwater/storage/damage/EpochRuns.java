package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The leader epochs that good batches have. They outrank the history, which has no checksum. */
public final class EpochRuns {
    /** Ascending by offset. */
    private final List<Run> runs = new ArrayList<>();

    /** The base offset of the log's first segment; -1 unless these are from {@link #around}. */
    private long localStartOffset = -1;

    /** Batches of one epoch, with no other good batch between them. */
    private static final class Run {
        final int epoch;
        final long firstOffset;
        long endOffset;
        int batches;

        Run(int epoch, long firstOffset) {
            this.epoch = epoch;
            this.firstOffset = firstOffset;
        }
    }

    /** Reads the batches of a segment. */
    @FunctionalInterface
    public interface Source {
        /** Those of the segment with this base offset. */
        EpochRuns of(long baseOffset) throws IOException;
    }

    /**
     * Reads a segment, and those on both sides of it up to a batch that the history confirms.
     *
     * @param bases of all segments, ascending
     * @param at which of them
     */
    public static EpochRuns around(List<Long> bases, int at, List<LeaderEpoch> history, Source source)
            throws IOException {
        EpochRuns all = source.of(bases.get(at));
        for (int before = at - 1; before >= 0 && !all.beginsAs(history); before--) {
            all = source.of(bases.get(before)).followedBy(all);
        }
        for (int behind = at + 1; behind < bases.size() && !all.endsAs(history); behind++) {
            all = all.followedBy(source.of(bases.get(behind)));
        }
        all.localStartOffset = bases.get(0);
        return all;
    }

    void add(StoredBatch batch) {
        if (batch.leaderEpoch() >= 0) {
            add(batch.leaderEpoch(), batch.firstOffset(), batch.endOffset(), 1);
        }
    }

    /** The first offset from {@code start} to {@code end} (exclusive) for which a history has a wrong epoch; -1 if there is none. */
    public long firstContradiction(List<LeaderEpoch> history, long start, long end) {
        for (Run run : runs) {
            long first = Math.max(run.firstOffset, start);
            long last = Math.min(run.endOffset, end) - 1;
            boolean agrees = first > last
                    || (LeaderEpochHistory.epochAt(history, first) == run.epoch
                            && LeaderEpochHistory.epochAt(history, last) == run.epoch);
            // A history forgets an epoch if one that is not higher begins behind it.
            if (!agrees
                    && history.stream().noneMatch(later -> later.epoch() < run.epoch && later.startOffset() > last)) {
                return first;
            }
        }
        return -1;
    }

    /**
     * Corrects a history. What no batch contradicts stays: an epoch may begin in a gap, or have no records left.
     *
     * @param logEndOffset when the batches were read
     */
    public void correct(LeaderEpochHistory history, long logStartOffset, long logEndOffset) {
        List<LeaderEpoch> old = history.entries();
        List<LeaderEpoch> corrected = new ArrayList<>();
        long free = Long.MIN_VALUE;
        int previous = -1;
        for (Run run : runs.subList(overrulesRemoteEpochs(old, logStartOffset) ? 1 : 0, runs.size())) {
            long start = run.firstOffset;
            for (LeaderEpoch entry : old) {
                if (entry.startOffset() >= free
                        && entry.startOffset() < start
                        && entry.epoch() > previous
                        && entry.epoch() <= run.epoch) {
                    corrected.add(entry);
                    start = entry.epoch() == run.epoch ? entry.startOffset() : start;
                }
            }
            corrected.add(new LeaderEpoch(run.epoch, start));
            free = run.endOffset;
            previous = run.epoch;
        }
        for (LeaderEpoch entry : old) {
            if (entry.startOffset() >= free
                    && (entry.epoch() > previous
                            || (entry.epoch() < previous && entry.startOffset() >= logEndOffset))) {
                corrected.add(entry);
            }
        }
        history.replace(corrected, logStartOffset);
    }

    /** One batch must not change the epochs of remote records: their segments would no longer belong to the log. */
    private boolean overrulesRemoteEpochs(List<LeaderEpoch> history, long logStartOffset) {
        return !runs.isEmpty()
                && localStartOffset > logStartOffset
                && runs.get(0).batches == 1
                && LeaderEpochHistory.epochAt(history, localStartOffset - 1) > runs.get(0).epoch;
    }

    private boolean beginsAs(List<LeaderEpoch> history) {
        return !runs.isEmpty() && LeaderEpochHistory.epochAt(history, runs.get(0).firstOffset) == runs.get(0).epoch;
    }

    private boolean endsAs(List<LeaderEpoch> history) {
        Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        return last != null && LeaderEpochHistory.epochAt(history, last.endOffset - 1) == last.epoch;
    }

    private EpochRuns followedBy(EpochRuns later) {
        EpochRuns both = new EpochRuns();
        Stream.concat(runs.stream(), later.runs.stream())
                .forEach(run -> both.add(run.epoch, run.firstOffset, run.endOffset, run.batches));
        return both;
    }

    private void add(int epoch, long firstOffset, long endOffset, int batches) {
        if (runs.isEmpty() || runs.get(runs.size() - 1).epoch != epoch) {
            runs.add(new Run(epoch, firstOffset));
        }
        runs.get(runs.size() - 1).endOffset = endOffset;
        runs.get(runs.size() - 1).batches += batches;
    }
}
