package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one broker knows about why groups rebalance or stand still.
 *
 * @param ready false while it starts or loads groups, so that some may be missing
 * @param more whether it has more groups or offsets than it has looked at
 * @param groups those that it coordinates
 * @param events also of a group that it coordinated earlier
 * @param missedReads in the partitions that it has led
 * @param unfinished the records that hold share groups back in the partitions that it leads
 * @param offsetAnswers of the last minute
 * @param notes about the one group or topic of the query
 */
public record GroupFacts(
        boolean ready,
        boolean more,
        List<GroupDetails> groups,
        List<GroupEventReport> events,
        List<MissedRead> missedReads,
        List<UnfinishedRecord> unfinished,
        List<OffsetAnswer> offsetAnswers,
        List<Note> notes) {
    /** Of a broker that knows nothing about any group. */
    public static GroupFacts none(boolean isReady) {
        return new GroupFacts(isReady, false, List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** The same with other notes. */
    public GroupFacts with(List<Note> others) {
        return new GroupFacts(ready, more, groups, events, missedReads, unfinished, offsetAnswers, others);
    }

    /**
     * One group.
     *
     * @param topics what its members subscribe
     * @param members the first {@link #MAX_MEMBERS}
     * @param rebalance the one that is running; null if there is none
     * @param holdUps the first members that hold it up, or are silent
     * @param status why a streams group cannot work, in quotes; null if it can
     * @param pendingOffsets whether an open transaction is about to change its offsets
     * @param progress in the partitions that had lag or new records lately
     * @param refusedWith the name of the error of the hold-up {@link Cause#MEMBER_REFUSED}; null without one
     */
    public record GroupDetails(
            CoordinatedGroup group,
            List<String> topics,
            List<GroupMember> members,
            @Nullable GroupEventReport rebalance,
            List<GroupEventReport> holdUps,
            @Nullable String status,
            boolean pendingOffsets,
            List<CommitProgress> progress,
            @Nullable String refusedWith) {
        /** More members are not listed. */
        public static final int MAX_MEMBERS = 1_000;

        /** Without a refused member. */
        public GroupDetails(
                CoordinatedGroup group,
                List<String> topics,
                List<GroupMember> members,
                @Nullable GroupEventReport rebalance,
                List<GroupEventReport> holdUps,
                @Nullable String status,
                boolean pendingOffsets,
                List<CommitProgress> progress) {
            this(group, topics, members, rebalance, holdUps, status, pendingOffsets, progress, null);
        }
    }
}
