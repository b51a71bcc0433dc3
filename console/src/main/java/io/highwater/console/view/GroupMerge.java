package io.highwater.console.view;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedGroups;
import io.highwater.console.view.GroupsReport.GroupLag;
import io.highwater.console.view.GroupsReport.GroupState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Computes the lag of groups from what their coordinators and the leaders of partitions answer. Pure. */
final class GroupMerge {
    /** More groups are not listed. */
    static final int MOST_GROUPS = 1_000;

    private GroupMerge() {}

    /** All partitions that groups have committed in, once each. */
    static Set<PartitionName> partitions(Map<Integer, List<CoordinatedGroup>> byCoordinator) {
        Set<PartitionName> names = new TreeSet<>();
        for (List<CoordinatedGroup> groups : byCoordinator.values()) {
            for (CoordinatedGroup group : groups) {
                for (Committed committed : group.committed()) {
                    if (names.size() < InspectionRequest.MOST_POSITIONS) {
                        names.add(new PartitionName(committed.topic(), committed.partition()));
                    }
                }
            }
        }
        return names;
    }

    static GroupsReport merge(
            Map<Integer, List<CoordinatedGroup>> byCoordinator,
            Map<PartitionName, LogRange> ranges,
            boolean isComplete) {
        List<GroupState> all = new ArrayList<>();
        byCoordinator.forEach((coordinator, groups) -> {
            for (CoordinatedGroup group : groups) {
                all.add(state(coordinator, group, ranges));
            }
        });
        all.sort(Comparator.comparing(GroupState::id).thenComparingInt(GroupState::coordinator));
        boolean more =
                all.size() > MOST_GROUPS || byCoordinator.values().stream().anyMatch(GroupMerge::mayBeCut);
        return new GroupsReport(more, isComplete, List.copyOf(all.subList(0, Math.min(all.size(), MOST_GROUPS))));
    }

    /** A coordinator that answers with as much as it may does not say whether it has more. */
    private static boolean mayBeCut(List<CoordinatedGroup> groups) {
        return groups.size() >= CoordinatedGroups.MOST_GROUPS
                || groups.stream().mapToInt(group -> group.committed().size()).sum() >= CoordinatedGroups.MOST_OFFSETS;
    }

    private static GroupState state(int coordinator, CoordinatedGroup group, Map<PartitionName, LogRange> ranges) {
        List<GroupLag> partitions = new ArrayList<>();
        long sum = 0;
        for (Committed committed : group.committed()) {
            LogRange range = ranges.get(new PartitionName(committed.topic(), committed.partition()));
            Long lag = range == null ? null : range.lagOf(committed);
            sum += lag == null ? 0 : lag;
            partitions.add(new GroupLag(
                    committed.topic(),
                    committed.partition(),
                    committed.offset(),
                    range == null ? -1 : range.highWatermark(),
                    lag));
        }
        partitions.sort(Comparator.comparing(GroupLag::topic).thenComparingInt(GroupLag::partition));
        return new GroupState(
                group.id(),
                group.type(),
                group.state(),
                group.members(),
                coordinator,
                sum,
                List.copyOf(partitions),
                group.assigned());
    }
}
