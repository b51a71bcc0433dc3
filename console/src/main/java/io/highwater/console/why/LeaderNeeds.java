package io.highwater.console.why;

import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.console.why.LeaderSchedule.Need;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Finds which brokers know something about the groups of one coordinator, and in which partitions. Pure. */
final class LeaderNeeds {
    /** Leaders remember for a minute where a consumer began, which is at most 30 s after its rebalance. */
    private static final long ACTIVE_MS = 90_000;

    private final ClusterImage image;
    private final IntPredicate canBeAsked;
    private final Map<Integer, Set<PartitionName>> led = new HashMap<>();
    private final Map<Integer, Set<Position>> positions = new HashMap<>();
    private final Set<Integer> active = new HashSet<>();
    private final Map<Integer, List<PartitionName>> watched = new HashMap<>();
    private boolean isCut;

    LeaderNeeds(ClusterImage image, GroupFacts own, IntPredicate canBeAsked, long wallMs) {
        this.image = image;
        this.canBeAsked = canBeAsked;
        Set<String> rebalanced = own.events().stream()
                .filter(each -> each.rebalance() && wallMs - each.wallMs() - each.durationMs() < ACTIVE_MS)
                .map(GroupEventReport::group)
                .map(Phrases::cut)
                .collect(Collectors.toSet());
        for (GroupDetails group : own.groups()) {
            boolean isActive = group.group().members() != 0
                    || rebalanced.contains(Phrases.cut(group.group().id()));
            Evidence.offsets(image, group).forEach((name, offset) -> add(name, offset, isActive));
        }
        // A member that has gone without a commit has left no other trace of its partitions.
        own.offsetAnswers().stream()
                .filter(each -> each.kind().equals(OffsetAnswer.NO_COMMIT) && rebalanced.contains(each.group()))
                .forEach(each -> add(new PartitionName(each.topic(), each.partition()), -1, true));
        own.groups().stream().flatMap(ProgressFindings::suspects).distinct().forEach(this::watch);
    }

    private void add(PartitionName name, long offset, boolean isActive) {
        PartitionView partition = image.partition(name.topic(), name.partition());
        if (partition == null || partition.leader() == PartitionView.NO_LEADER) {
            return;
        }
        int leader = partition.leader();
        Set<PartitionName> names = led.computeIfAbsent(leader, id -> new TreeSet<>());
        if (!canBeAsked.test(leader) || (names.size() >= InspectionRequest.MOST_POSITIONS && !names.contains(name))) {
            isCut = true;
            return;
        }
        names.add(name);
        positions
                .computeIfAbsent(leader, id -> new HashSet<>())
                .add(new Position(name.topic(), name.partition(), offset));
        if (isActive) {
            active.add(leader);
        }
    }

    private void watch(PartitionName name) {
        PartitionView partition = image.partition(name.topic(), name.partition());
        for (int id : partition == null ? List.<Integer>of() : partition.inSyncReplicas()) {
            List<PartitionName> names = watched.computeIfAbsent(id, added -> new ArrayList<>());
            if (names.size() < InspectionRequest.MOST_REPLICAS) {
                names.add(name);
            }
        }
    }

    Map<Integer, Need> byLeader() {
        Map<Integer, Need> needs = new HashMap<>();
        positions.forEach((id, each) -> needs.put(id, new Need(each, active.contains(id))));
        return needs;
    }

    Set<PartitionName> ledBy(int broker) {
        return led.getOrDefault(broker, Set.of());
    }

    /** Where a commit stands still, the replicas are to watch their consumers, so that why knows them at once. */
    Map<Integer, List<PartitionName>> watched() {
        return watched;
    }

    /** Whether these are all partitions of the groups that have a leader. */
    boolean areMetBy(Set<PartitionName> known) {
        return !isCut && led.values().stream().allMatch(known::containsAll);
    }
}
