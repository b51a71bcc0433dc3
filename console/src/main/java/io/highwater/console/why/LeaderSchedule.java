package io.highwater.console.why;

import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.PartitionName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which leaders the regular check of groups asks, and keeps their offsets in between. A leader is idle while no
 * active group reads from it, no commit in its partitions changes, and its last two answers were equal. Idle leaders take
 * turns, so an idle coordinator sends the same number of requests in a cluster of any size. Pure. One thread.
 */
final class LeaderSchedule {
    /** So many idle leaders are asked in one check. With up to four brokers, that is all of them. */
    private static final int IDLE_PER_CHECK = 3;

    private final int self;
    private final Map<Integer, Leader> leaders = new HashMap<>();
    private long check;

    /**
     * What the groups need from one leader.
     *
     * @param positions where they stand in its partitions; at -1 without a commit
     * @param isActive whether one of them has members, or had some a moment ago
     */
    record Need(Set<Position> positions, boolean isActive) {
        static final Need NOTHING = new Need(Set.of(), false);
    }

    private static final class Leader {
        Need need = Need.NOTHING;
        Map<PartitionName, PartitionBounds> offsets = Map.of();
        boolean isIdle;
        long askedInCheck;
    }

    LeaderSchedule(int self) {
        this.self = self;
    }

    /**
     * Begins a check. A broker that leads none of the partitions any more is asked one last time, because it may have
     * seen a consumer since the check before.
     *
     * @param needs by leader
     * @return the brokers to ask
     */
    Set<Integer> due(Map<Integer, Need> needs) {
        check++;
        Set<Integer> due = new TreeSet<>(leaders.keySet());
        due.removeAll(needs.keySet());
        leaders.keySet().retainAll(needs.keySet());
        List<Map.Entry<Integer, Leader>> idle = new ArrayList<>();
        needs.forEach((id, need) -> {
            Leader leader = leaders.computeIfAbsent(id, added -> new Leader());
            leader.isIdle &= !need.isActive && need.equals(leader.need);
            leader.need = need;
            if (leader.isIdle && id != self) {
                idle.add(Map.entry(id, leader));
            } else {
                due.add(id);
            }
        });
        idle.stream()
                .sorted(Comparator.comparingLong(each -> each.getValue().askedInCheck))
                .limit(IDLE_PER_CHECK)
                .forEach(each -> due.add(each.getKey()));
        return due;
    }

    /**
     * Ends a check. If an idle leader has changed, the next check asks all, because writes seldom begin on only one.
     *
     * @param answers of each broker that was due; a silent one has no offsets
     * @return the latest offsets of all leaders
     */
    Map<PartitionName, PartitionBounds> onAnswers(Map<Integer, Map<PartitionName, PartitionBounds>> answers) {
        boolean hasWoken = false;
        Map<PartitionName, PartitionBounds> all = new HashMap<>();
        for (Map.Entry<Integer, Leader> each : leaders.entrySet()) {
            Leader leader = each.getValue();
            Map<PartitionName, PartitionBounds> offsets = answers.get(each.getKey());
            if (offsets != null) {
                boolean isSame = offsets.equals(leader.offsets);
                hasWoken |= leader.isIdle && !isSame;
                leader.isIdle = isSame;
                leader.offsets = offsets;
                leader.askedInCheck = check;
            }
            all.putAll(leader.offsets);
        }
        if (hasWoken) {
            leaders.values().forEach(leader -> leader.isIdle = false);
        }
        return all;
    }
}
