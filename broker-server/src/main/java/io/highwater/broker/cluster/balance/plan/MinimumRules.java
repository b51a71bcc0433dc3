package io.highwater.broker.cluster.balance.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when the balancer may change a topic's {@code min.insync.replicas}. The brokers cap it at a partition's number
 * of replicas, with those that are being added. So a copy stops writes unless the setting is first lowered to that cap.
 */
public final class MinimumRules {
    private MinimumRules() {}

    /** The topics whose setting is above what each of their partitions needs now, with the most that one needs. */
    public static Map<String, Integer> lowerable(List<PartitionFacts> partitions) {
        Map<String, Integer> caps = new HashMap<>();
        partitions.forEach(each -> caps.merge(each.topic(), cap(each), Math::max));
        partitions.forEach(each -> caps.remove(each.topic(), each.minInSyncSetting()));
        caps.keySet().removeAll(unchangeable(partitions));
        return caps;
    }

    /**
     * The topics that have a partition below its minimum. Any change of the setting makes the controller forget the
     * eligible leader replicas, which only such a partition has, and without which it may need an unclean election.
     */
    public static Set<String> unchangeable(List<PartitionFacts> partitions) {
        return partitions.stream()
                .filter(each -> !each.hasLeader() || each.inSync().size() < cap(each))
                .map(PartitionFacts::topic)
                .collect(Collectors.toSet());
    }

    private static int cap(PartitionFacts partition) {
        return Math.min(partition.minInSyncSetting(), partition.replicas().size());
    }
}
