package io.highwater.console.view;

import io.highwater.broker.inspection.AssignedMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Groups of all coordinators that answered.
 *
 * @param more whether more groups were selected than are listed, or a coordinator has more than are read
 * @param complete false if a coordinator is missing, silent, or has not loaded its groups
 * @param total how many groups are known, whichever are selected
 * @param groups in the order of the {@link Selection}
 */
public record GroupsReport(boolean more, boolean complete, int total, List<GroupState> groups) {
    /**
     * One group.
     *
     * @param id its name
     * @param type classic, consumer, ...
     * @param state as Kafka names it
     * @param members how many, -1 if that is not known
     * @param coordinator the broker that coordinates it
     * @param lag of all partitions whose lag is known; -1 if none is, or if some offsets are unread or hidden
     * @param uncommitted partitions of its topics that may have records, and in which it has not committed
     * @param partitions by topic and index
     * @param assigned its members with their partitions; none if there are too many to list
     */
    public record GroupState(
            String id,
            String type,
            String state,
            int members,
            int coordinator,
            long lag,
            int uncommitted,
            List<GroupLag> partitions,
            List<AssignedMember> assigned) {}

    /**
     * How far a group has come in one partition.
     *
     * @param topic its topic
     * @param partition its index
     * @param committed what the group reads next
     * @param highWatermark the leader's, -1 if it did not answer
     * @param lag how many committed records it has not read, without deleted ones, never negative; null if it is not known
     */
    public record GroupLag(
            String topic,
            int partition,
            long committed,
            long highWatermark,
            @Nullable Long lag) {}
}
