package io.highwater.broker.cluster.balance.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Whether a node may stop now.
 *
 * @param reasons why not, as sentences
 * @param offline the partitions that would have no leader, at most {@link #MAX_LISTED}
 * @param underMinIsr those that would refuse writes with {@code acks=all}, at most as many
 * @param quorumHolds whether enough controllers remain
 */
public record StopCheck(
        int node,
        boolean canStop,
        List<String> reasons,
        List<String> offline,
        List<String> underMinIsr,
        boolean quorumHolds) {
    static final int MAX_LISTED = 1_000;

    /**
     * The controllers.
     *
     * @param answering the voters that have answered just now
     */
    public record Quorum(boolean hasLeader, Set<Integer> voters, Set<Integer> answering) {}

    /**
     * Only in-sync replicas on brokers that have answered just now count: one that has died a moment ago is still listed.
     *
     * @param answering those brokers
     */
    public static StopCheck of(int node, List<PartitionFacts> partitions, Set<Integer> answering, Quorum quorum) {
        List<String> offline = new ArrayList<>();
        List<String> under = new ArrayList<>();
        for (PartitionFacts partition : partitions) {
            if (partition.inSync().contains(node)) {
                long others = partition.inSync().stream()
                        .filter(id -> id != node && answering.contains(id))
                        .count();
                if (others < partition.minInSync()) {
                    (others == 0 ? offline : under).add(partition.name());
                }
            }
        }
        List<String> reasons = new ArrayList<>();
        long remaining = quorum.answering.stream().filter(id -> id != node).count();
        int majority = quorum.voters.size() / 2 + 1;
        if (!quorum.hasLeader) {
            reasons.add("No controller is active, so no other broker could take over.");
        } else if (quorum.voters.contains(node) && remaining < majority) {
            reasons.add("The quorum would be lost: " + remaining + " of " + quorum.voters.size()
                    + " controllers would answer, and it needs " + majority + ".");
        }
        boolean quorumHolds = reasons.isEmpty();
        describe(offline, "would go offline", reasons);
        describe(under, "would fall below min.insync.replicas", reasons);
        return new StopCheck(
                node, reasons.isEmpty(), reasons, first(offline, MAX_LISTED), first(under, MAX_LISTED), quorumHolds);
    }

    private static void describe(List<String> names, String effect, List<String> reasons) {
        if (!names.isEmpty()) {
            List<String> named = first(names, MoveStatus.Problem.MAX_NAMED);
            reasons.add(names.size() + (names.size() == 1 ? " partition " : " partitions ") + effect + ": "
                    + String.join(", ", named) + (named.size() < names.size() ? " and others." : "."));
        }
    }

    private static List<String> first(List<String> names, int max) {
        return List.copyOf(names.subList(0, Math.min(names.size(), max)));
    }
}
