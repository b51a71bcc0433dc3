package io.highwater.console.why;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedGroups;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The lag of each group, for the history. A group is left out unless the lag is known in all
 * its partitions. Pure.
 *
 * @param isCut whether a limit may be the reason for that
 */
record LagTotals(Map<String, Long> byGroup, boolean isCut) {
    static LagTotals of(Evidence evidence, Map<PartitionName, PartitionBounds> offsets) {
        Map<PartitionName, LogRange> ranges = new HashMap<>();
        offsets.forEach((name, leader) -> ranges.put(name, leader.range()));
        GroupFacts own = evidence.facts().get(evidence.nodes().self());
        return own == null
                ? new LagTotals(Map.of(), false)
                : of(own.groups().stream().map(GroupFacts.GroupDetails::group).toList(), ranges, own.more());
    }

    /** @param groups in the coordinator's order, in which it cuts their offsets off */
    static LagTotals of(List<CoordinatedGroup> groups, Map<PartitionName, LogRange> ranges, boolean hasMore) {
        Map<String, Long> lags = new LinkedHashMap<>();
        int offsets = 0;
        for (CoordinatedGroup group : groups) {
            offsets += group.committed().size();
            if (offsets >= CoordinatedGroups.MOST_OFFSETS) {
                return new LagTotals(lags, true);
            }
            long lag = lagOf(group, ranges);
            if (lag >= 0) {
                lags.put(group.id(), lag);
            }
        }
        return new LagTotals(
                lags, hasMore || (lags.size() < groups.size() && ranges.size() >= InspectionRequest.MOST_POSITIONS));
    }

    /** -1 if it is not known. */
    private static long lagOf(CoordinatedGroup group, Map<PartitionName, LogRange> ranges) {
        long sum = 0;
        for (CoordinatedGroup.Committed each : group.committed()) {
            LogRange range = ranges.get(new PartitionName(each.topic(), each.partition()));
            if (range == null) {
                return -1;
            }
            sum += range.lagOf(each);
        }
        return group.committed().isEmpty() ? -1 : sum;
    }
}
