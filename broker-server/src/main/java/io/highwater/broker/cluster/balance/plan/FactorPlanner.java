package io.highwater.broker.cluster.balance.plan;

import io.highwater.broker.cluster.balance.plan.Placement.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that change the replication factors of topics, on the {@link Planner}'s placement. Such a move only
 * adds replicas or only removes some, so a partition that must also leave a broker is first moved as usual.
 */
final class FactorPlanner {
    private final ClusterState cluster;
    private final Planner planner;
    private final Placement replicas;
    private final List<Move> moves = new ArrayList<>();
    private final List<Plan.Stuck> stuck = new ArrayList<>();

    private FactorPlanner(ClusterState cluster, Goal goal) {
        this.cluster = cluster;
        this.planner = new Planner(cluster, goal, Map.of());
        this.replicas = planner.replicas;
    }

    /** @param factors by topic */
    static Plan plan(ClusterState cluster, Goal goal, Map<String, Integer> factors) {
        return factors.isEmpty()
                ? new Plan(List.of(), List.of(), List.of())
                : new FactorPlanner(cluster, goal).plan(factors);
    }

    private Plan plan(Map<String, Integer> factors) {
        for (Item item : replicas.items) {
            PartitionFacts partition = cluster.partitions().get(item.number);
            int factor = factors.getOrDefault(partition.topic(), item.now.length);
            if (!item.fixed && factor != item.now.length) {
                change(item, partition, factor);
            }
        }
        return new Plan(moves, stuck, List.of());
    }

    private void change(Item item, PartitionFacts partition, int factor) {
        while (item.now.length > factor) {
            replicas.remove(item, leastNeeded(item, partition));
        }
        while (item.now.length < factor) {
            int best = replicas.bestTarget(item, -1);
            if (best < 0) {
                break;
            }
            replicas.add(item, best);
        }
        Move move = new Move(
                partition, Arrays.stream(item.now).mapToObj(planner::idOf).toList());
        String reason = item.now.length < factor
                ? planner.whyNoTarget(item, broker -> true, "there are too few brokers for " + factor + " replicas")
                : whyNot(item, move);
        if (reason == null) {
            moves.add(move);
        } else {
            stuck.add(new Plan.Stuck(partition, reason));
        }
    }

    /** Never the leader. */
    private int leastNeeded(Item item, PartitionFacts partition) {
        return Arrays.stream(item.now)
                .filter(broker -> planner.idOf(broker) != partition.leader())
                .boxed()
                .max(Comparator.comparing((Integer broker) -> !planner.mayKeep(item, broker))
                        .thenComparing(broker -> !partition.inSync().contains(planner.idOf(broker)))
                        .thenComparingInt(broker -> replicas.othersInRack(item, broker, broker))
                        .thenComparing(broker -> broker != item.before[0])
                        .thenComparingLong(broker -> replicas.load(replicas.counts[item.topic], broker)))
                .orElseThrow();
    }

    private @Nullable String whyNot(Item item, Move move) {
        for (int broker : item.now) {
            if (!planner.mayKeep(item, broker)) {
                return "broker " + planner.idOf(broker) + " would keep its replica, but is cordoned or being emptied";
            }
        }
        // Only a replica that is removed may be out of sync.
        List<Integer> behind = Move.without(
                Move.without(move.to(), move.adding()), move.partition().inSync());
        if (move.partition().hasLeader() && behind.isEmpty()) {
            return null;
        }
        return move.partition().hasLeader()
                ? "the replica on broker " + behind.get(0) + " is out of sync"
                : move.whyNotNow(Set.of());
    }
}
