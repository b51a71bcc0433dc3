package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one broker knows about why groups rebalance or stand still.
 *
 * @param ready false while it starts or loads groups, so that some may be missing
 * @param more whether it has groups or offsets that neither this answer nor its regular check has looked at
 * @param groups those that it coordinates
 * @param events also of a group that it coordinated earlier
 * @param missedReads in the partitions that it has led
 * @param unfinished the records that hold share groups back in the partitions that it leads
 * @param offsetAnswers of the last minute
 * @param notes about the one group or topic of the query
 * @param cleared the ids of those {@code groups} in which its regular check has found nothing
 * @param unlisted how many more such groups the query matches
 */
public record GroupFacts(
        boolean ready,
        boolean more,
        List<GroupDetails> groups,
        List<GroupEventReport> events,
        List<MissedRead> missedReads,
        List<UnfinishedRecord> unfinished,
        List<OffsetAnswer> offsetAnswers,
        List<Note> notes,
        List<String> cleared,
        int unlisted) {
    /** With all its groups. */
    public GroupFacts(
            boolean ready,
            boolean more,
            List<GroupDetails> groups,
            List<GroupEventReport> events,
            List<MissedRead> missedReads,
            List<UnfinishedRecord> unfinished,
            List<OffsetAnswer> offsetAnswers,
            List<Note> notes) {
        this(ready, more, groups, events, missedReads, unfinished, offsetAnswers, notes, List.of(), 0);
    }

    /** Of a broker that knows nothing about any group. */
    public static GroupFacts none(boolean isReady) {
        return new GroupFacts(isReady, false, List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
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

        /** With only these topics, and its offsets in them. */
        public GroupDetails within(Predicate<String> isWanted) {
            return new GroupDetails(
                    new CoordinatedGroup(
                            group.id(),
                            group.type(),
                            group.state(),
                            group.members(),
                            Sight.only(group.committed(), each -> isWanted.test(each.topic())),
                            group.assigned(),
                            group.offsetsUnknown()),
                    Sight.only(topics, isWanted),
                    members,
                    rebalance,
                    holdUps,
                    status,
                    pendingOffsets,
                    progress,
                    refusedWith);
        }

        /** Without the texts of its coordinator, which can name any of its topics. */
        public GroupDetails withoutSentences() {
            return new GroupDetails(
                    group, topics, members, null, List.of(), null, pendingOffsets, progress, refusedWith);
        }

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
