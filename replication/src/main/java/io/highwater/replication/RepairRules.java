package io.highwater.replication;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Decides how a replica with damaged records gets them back. None of the rules gives up a good record. */
public final class RepairRules {
    private RepairRules() {}

    /** Which batches can stand between this replica's own. */
    public enum Fit {
        /**
         * Only those with all their records, and without gaps. Where the other replica has removed a tombstone or marker, older
         * records of this one would come back to life; and what it has given up, a third one may have.
         */
        COMPLETE,

        /** This replica may have removed the tombstones and markers that belong to the other's records. */
        NONE,

        /** The loss was accepted, and any record is better than none. */
        ANY
    }

    /** Why a replica has not helped. */
    public enum Shortfall {
        /** It is down, or cannot be reached. */
        SILENT,

        /** It is damaged there too, or has no committed record there. */
        LACKS,

        /** It may have the records, but they cannot be taken alone. */
        UNFIT
    }

    /** What follows if records are still missing after all other replicas were asked. */
    public enum Step {
        /** A good copy may come back. */
        WAIT,

        /** The whole log has to be replaced by that of another replica. */
        COPY_ANEW,

        /** No replica has them. Only an operator may give them up. */
        REPORT_LOSS
    }

    /** What a read of another replica's whole log has shown. */
    public enum Verdict {
        /** No damage. */
        WHOLE,

        /** It refuses some offsets, so it knows of its damage. */
        KNOWN_DAMAGE,

        /** It sends bad batches, or skips some. */
        UNKNOWN_DAMAGE,

        /** It has not answered to the end, and may be whole. */
        SILENT
    }

    /**
     * Whether a damaged leader lets another in-sync replica lead. It does so once for each damage, because all may be
     * damaged; but nothing is committed behind damage that followers have yet to fetch.
     *
     * @param isNew whether it has not handed over for this damage before
     */
    public static boolean handsOver(boolean isNew, long damageEndOffset, long highWatermark) {
        return isNew || damageEndOffset > highWatermark;
    }

    /**
     * Which batches a damaged range may get.
     *
     * @param isCompacted whether the topic is compacted
     * @param hasCompactedRange whether this replica's log has been compacted beyond the start of the range
     */
    public static Fit fit(boolean isCompacted, boolean hasCompactedRange, boolean isLossAccepted) {
        if (isLossAccepted && (isCompacted || hasCompactedRange)) {
            return Fit.ANY;
        }
        return hasCompactedRange ? Fit.NONE : Fit.COMPLETE;
    }

    /**
     * How many of the first batches belong into the range from {@code firstOffset} to {@code endOffset} (exclusive).
     * Leader epoch and offset identify a record, so it does not matter whether the other replica is in sync.
     */
    public static int usable(List<OfferedBatch> offered, long firstOffset, long endOffset, Fit fit) {
        long next = firstOffset;
        for (int i = 0; i < offered.size(); i++) {
            OfferedBatch batch = offered.get(i);
            // One of two batches that overlap has a wrong offset, and nothing tells which.
            boolean overlaps = i + 1 < offered.size() && offered.get(i + 1).firstOffset() < batch.endOffset();
            if (overlaps
                    || batch.endOffset() > endOffset
                    || batch.leaderEpoch() != batch.ownEpoch()
                    || !fits(batch, next, fit)) {
                return i;
            }
            next = batch.endOffset();
        }
        return offered.size();
    }

    private static boolean fits(OfferedBatch batch, long next, Fit fit) {
        return switch (fit) {
            case COMPLETE -> batch.firstOffset() == next && batch.hasAllRecords();
            case NONE -> false;
            case ANY -> batch.firstOffset() >= next;
        };
    }

    /**
     * Whether a new copy of the log would be whole. It comes from the leader, which must be undamaged, or know of its
     * damage and so hand over to a whole replica. If this replica leads, any other in-sync one may be next.
     *
     * @param verdicts of the other in-sync replicas, by id
     */
    public static boolean mayCopy(int localId, int leaderId, Map<Integer, Verdict> verdicts) {
        Collection<Verdict> ofLeaders =
                leaderId == localId ? verdicts.values() : List.of(verdicts.getOrDefault(leaderId, Verdict.SILENT));
        return verdicts.containsValue(Verdict.WHOLE)
                && List.of(Verdict.WHOLE, Verdict.KNOWN_DAMAGE).containsAll(ofLeaders);
    }

    /**
     * Decides the step.
     *
     * @param shortfalls of all other replicas
     * @param mayCopy see {@link #mayCopy}
     */
    public static Step next(Collection<Shortfall> shortfalls, boolean mayCopy) {
        if (mayCopy) {
            return Step.COPY_ANEW;
        }
        return shortfalls.contains(Shortfall.SILENT) ? Step.WAIT : Step.REPORT_LOSS;
    }

    /**
     * Whether a replica may leave the in-sync replicas now, to be copied anew. They go one at a time, the lowest id first.
     *
     * @param damaged the other in-sync replicas that know of damage in their logs
     */
    public static boolean isNextToCopy(int localId, Collection<Integer> damaged) {
        return damaged.isEmpty() || localId < Collections.min(damaged);
    }
}
