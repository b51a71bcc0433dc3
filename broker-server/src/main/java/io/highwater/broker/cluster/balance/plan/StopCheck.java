package io.highwater.broker.cluster.balance.plan;

import io.highwater.replication.Sparing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
     * @param refusing those that have refused the login of the node that asks
     */
    public record Quorum(boolean hasLeader, Set<Integer> voters, Set<Integer> answering, List<Integer> refusing) {
        /** One in which no login was refused. */
        public Quorum(boolean hasLeader, Set<Integer> voters, Set<Integer> answering) {
            this(hasLeader, voters, answering, List.of());
        }
    }

    /**
     * What a broker has said of itself just now.
     *
     * @param trouble a clause about "it"; null if it is well
     * @param unreachable the brokers that it should replicate with, and cannot
     * @param refusing those that refuse its login
     */
    public record Said(@Nullable String trouble, Set<Integer> unreachable, Set<Integer> refusing) {
        /** One without a refused login. */
        public Said(@Nullable String trouble, Set<Integer> unreachable) {
            this(trouble, unreachable, Set.of());
        }
    }

    /** The trouble of a broker at which this one cannot log in. */
    public static String refusesLoginOf(int broker) {
        return "it runs, but refuses the login of broker " + broker + ". If the brokers' password has changed,"
                + " restart broker " + broker + " with the new one";
    }

    /**
     * Only in-sync replicas count whose brokers are well and reach each other: one that has died a moment ago is still
     * listed. Whatever the minimum, two of three or more replicas must stay.
     *
     * @param brokers those that have answered
     */
    public static StopCheck of(int node, List<PartitionFacts> partitions, Map<Integer, Said> brokers, Quorum quorum) {
        List<String> offline = new ArrayList<>();
        List<String> under = new ArrayList<>();
        List<String> alone = new ArrayList<>();
        Map<Integer, String> uncounted = new TreeMap<>();
        for (PartitionFacts partition : partitions) {
            if (!partition.inSync().contains(node)) {
                continue;
            }
            List<Integer> others = Move.without(partition.inSync(), List.of(node));
            Map<Integer, String> troubles = troubles(others, brokers);
            int left = others.size() - troubles.size();
            if (!Sparing.allows(
                    left, partition.minInSyncSetting(), partition.replicas().size())) {
                (left == 0 ? offline : under).add(partition.name());
                uncounted.putAll(troubles);
            } else if (left == 1
                    && partition.replicas().size() - partition.adding().size() > 2) {
                alone.add(partition.name());
                uncounted.putAll(troubles);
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
        if (!quorumHolds) {
            quorum.refusing.forEach(id -> reasons.add("Controller " + id
                    + " does not count: it runs, but refuses the login of the node that was asked."));
        }
        describe(offline, "would go offline", reasons);
        describe(under, "would fall below min.insync.replicas", reasons);
        describe(alone, "would have only one copy in sync", reasons);
        uncounted.forEach((id, trouble) -> reasons.add("Broker " + id + " does not count: " + trouble + "."));
        return new StopCheck(
                node, reasons.isEmpty(), reasons, first(offline, MAX_LISTED), first(under, MAX_LISTED), quorumHolds);
    }

    /** Why some of these brokers do not count. Of a broken link, the end that is not reached is left out. */
    private static Map<Integer, String> troubles(List<Integer> others, Map<Integer, Said> brokers) {
        Map<Integer, String> troubles = new HashMap<>();
        for (int id : others) {
            Said said = brokers.get(id);
            if (said == null) {
                troubles.put(id, "it does not answer");
            } else if (said.trouble != null) {
                troubles.put(id, said.trouble);
            } else {
                said.unreachable.stream()
                        .filter(others::contains)
                        .forEach(other -> troubles.putIfAbsent(
                                other,
                                said.refusing.contains(other)
                                        ? refusesLoginOf(id)
                                        : "broker " + id + " cannot reach it"));
            }
        }
        return troubles;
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
