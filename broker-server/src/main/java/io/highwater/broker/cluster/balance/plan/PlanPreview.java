package io.highwater.broker.cluster.balance.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a request would do, for a dry run and for the check before it is stored.
 *
 * @param refusal why the request cannot be fulfilled, as a sentence; null if it can
 * @param moves the first {@link #MAX_LISTED}
 * @param underWay the reassignments that run already, and count as if they had ended
 * @param copies the replicas that are copied
 * @param reorders the partitions that only get another preferred leader
 * @param seconds how long the busiest broker takes at the throttle's rate
 * @param notes what holds some of it up, or limits it, as sentences
 * @param brokers what each one holds now, and after these moves and those under way
 */
public record PlanPreview(
        @Nullable String refusal,
        List<Listed> moves,
        int partitions,
        int underWay,
        int copies,
        int reorders,
        long bytes,
        long seconds,
        List<String> notes,
        List<Holding> brokers) {
    static final int MAX_LISTED = 10_000;

    /** The replicas of one broker, and the sum of their sizes at the leaders. */
    public record Holding(int broker, int replicasBefore, int replicasAfter, long bytesBefore, long bytesAfter) {
        private Holding plus(Holding other) {
            return new Holding(
                    broker,
                    replicasBefore + other.replicasBefore,
                    replicasAfter + other.replicasAfter,
                    bytesBefore + other.bytesBefore,
                    bytesAfter + other.bytesAfter);
        }
    }

    /**
     * One planned move.
     *
     * @param waits why it cannot start now, as a clause; null if it can
     */
    public record Listed(
            String topic,
            int partition,
            List<Integer> from,
            List<Integer> to,
            long bytes,
            @Nullable String waits) {}

    /** The plan if this drain is added to the requests. */
    public static PlanPreview ofDrain(
            int broker,
            BalanceRequests.Drain drain,
            ClusterState cluster,
            BalanceRequests requests,
            BalanceSettings settings) {
        if (!cluster.brokers().containsKey(broker)) {
            return refused("There is no broker " + broker + "; the brokers are "
                    + cluster.brokers().keySet() + ".");
        }
        Goal goal = Goal.of(cluster, requests.withDrain(broker, drain), settings);
        if (goal.leaving().containsAll(cluster.brokers().keySet())) {
            return refused("No broker would remain.");
        }
        Plan plan = Planner.plan(cluster, goal, settings);
        MoveProblems stuck = new MoveProblems();
        plan.stuck().stream()
                .filter(each -> each.partition().replicas().contains(broker))
                .forEach(each -> stuck.add(each.partition(), each.reason()));
        return stuck.list().isEmpty() || requests.drains().containsKey(broker)
                ? of(plan, cluster, goal, settings)
                : refused(String.join(" ", sentences(stuck)));
    }

    /** The plan if the request to balance is added to the requests. */
    public static PlanPreview ofBalance(ClusterState cluster, BalanceRequests requests, BalanceSettings settings) {
        Goal goal = Goal.of(cluster, requests.withBalance(), settings);
        MoveProblems reasons = new MoveProblems();
        if (!goal.even() && !requests.balance()) {
            goal.holds().forEach(reasons::add);
            return refused(String.join(" ", sentences(reasons)) + " Start such a broker, or drain it.");
        }
        Plan plan = Planner.plan(cluster, goal, settings);
        if (plan.moves().isEmpty() && !plan.notes().isEmpty() && !requests.balance()) {
            plan.notes().forEach(reasons::add);
            return refused(String.join(" ", sentences(reasons)));
        }
        return of(plan, cluster, goal, settings);
    }

    /** The plan that gives these topics these replication factors. */
    public static PlanPreview ofFactors(
            Map<String, Integer> factors, ClusterState cluster, BalanceRequests requests, BalanceSettings settings) {
        Goal goal = Goal.of(cluster, requests, settings);
        Plan plan = FactorPlanner.plan(cluster, goal, factors);
        MoveProblems stuck = new MoveProblems();
        plan.stuck().forEach(each -> stuck.add(each.partition(), each.reason()));
        return plan.stuck().isEmpty() ? of(plan, cluster, goal, settings) : refused(String.join(" ", sentences(stuck)));
    }

    private static PlanPreview of(Plan plan, ClusterState cluster, Goal goal, BalanceSettings settings) {
        List<Listed> listed = new ArrayList<>();
        MoveProblems notes = new MoveProblems();
        Map<Integer, Long> received = new HashMap<>();
        Map<Integer, Long> sent = new HashMap<>();
        int copies = 0;
        int reorders = 0;
        long bytes = 0;
        for (Move move : plan.moves()) {
            PartitionFacts partition = move.partition();
            String waits = move.whyNotNow(goal.leaving(partition));
            if (waits != null) {
                notes.add(partition, waits);
            }
            if (listed.size() < MAX_LISTED) {
                listed.add(new Listed(
                        partition.topic(), partition.index(), partition.replicas(), move.to(), move.bytes(), waits));
            }
            move.adding().forEach(id -> received.merge(id, partition.bytes(), Long::sum));
            sent.merge(partition.leader(), move.bytes(), Long::sum);
            copies += move.adding().size();
            reorders += move.adding().isEmpty() ? 1 : 0;
            bytes += move.bytes();
        }
        plan.stuck().forEach(each -> notes.add(each.partition(), each.reason()));
        plan.notes().forEach(notes::add);
        cluster.brokers().values().stream()
                .filter(broker -> !goal.leaving().contains(broker.id()) && (!broker.isUp() || broker.cordoned()))
                .forEach(broker ->
                        notes.add((broker.isUp() ? "broker " + broker.id() + " is cordoned" : broker.trouble())
                                + ", and gets no replicas now"));
        settings.leaderRacks().forEach((topic, rack) -> {
            if (cluster.brokers().values().stream().noneMatch(broker -> rack.equals(broker.rack()))) {
                notes.add("no broker is in the rack " + rack + " that highwater.balance.leader.racks names");
            }
        });
        long busiest = Stream.concat(received.values().stream(), sent.values().stream())
                .max(Long::compare)
                .orElse(0L);
        long seconds = (long) Math.ceil((double) busiest / (double) settings.bytesPerSecond());
        int underWay = (int) cluster.partitions().stream()
                .filter(PartitionFacts::isReassigning)
                .count();
        return new PlanPreview(
                null,
                listed,
                plan.moves().size(),
                underWay,
                copies,
                reorders,
                bytes,
                seconds,
                sentences(notes),
                holdings(plan, cluster));
    }

    private static List<Holding> holdings(Plan plan, ClusterState cluster) {
        Map<Integer, Holding> sums = new TreeMap<>();
        Consumer<Holding> add = each -> sums.merge(each.broker, each, Holding::plus);
        cluster.brokers().keySet().forEach(id -> add.accept(new Holding(id, 0, 0, 0, 0)));
        for (PartitionFacts partition : cluster.partitions()) {
            for (int id : partition.replicas()) {
                int before = partition.adding().contains(id) ? 0 : 1;
                int after = partition.removing().contains(id) ? 0 : 1;
                add.accept(new Holding(id, before, after, before * partition.bytes(), after * partition.bytes()));
            }
        }
        for (Move move : plan.moves()) {
            long bytes = move.partition().bytes();
            move.adding().forEach(id -> add.accept(new Holding(id, 0, 1, 0, bytes)));
            move.removing().forEach(id -> add.accept(new Holding(id, 0, -1, 0, -bytes)));
        }
        return List.copyOf(sums.values());
    }

    private static PlanPreview refused(String sentence) {
        return new PlanPreview(sentence, List.of(), 0, 0, 0, 0, 0, 0, List.of(), List.of());
    }

    private static List<String> sentences(MoveProblems problems) {
        return problems.list().stream().map(MoveStatus.Problem::sentence).toList();
    }
}
