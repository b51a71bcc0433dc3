package io.highwater.broker.cluster.balance.plan;

import io.highwater.broker.cluster.balance.plan.MoveStatus.Running;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides one round of the balancer: which moves start, which are cancelled, and what the status is. Each round plans
 * from the cluster as it is, so a new scheduler can take over at any moment. For one thread.
 */
public final class MoveScheduler {
    /** Copies at once in the whole cluster. Their list must fit into one setting. */
    static final int MAX_RUNNING = 50;

    /** New orders of replicas in one round, and as many moves that only remove some. They copy nothing. */
    static final int MAX_REORDERS = 1_000;

    /** A move that the controller has refused waits for so long. */
    static final long RETRY_MS = 10_000;

    /** Until then the next attempt does not count as progress. */
    private static final long REFUSAL_MS = 60_000;

    /** A broker that is shutting down gets this time to finish. */
    static final long UNREGISTER_AFTER_MS = 5_000;

    private final Map<String, MoveProgress> progress = new HashMap<>();
    private final Map<String, Refusal> refusals = new HashMap<>();

    private List<Running> lastRunning = List.of();

    private final LastPlan lastPlan = new LastPlan();

    /** @param move what was to start. A request that has timed out may still take effect */
    private record Refusal(
            String reason, long atMs, @Nullable Running move) {}

    /**
     * What to do. The status is stored first: it names a move before it starts, so that it is throttled from its first byte,
     * and is known as the balancer's own after a crash.
     *
     * @param elect partitions whose preferred replica is to lead
     * @param endedDrains brokers that are empty and unregistered
     * @param endedFactors topics whose partitions all have the requested number of replicas
     * @param balanced whether the request to balance has ended. The problems of the status say what it has left uneven
     */
    public record Round(
            MoveStatus status,
            List<PartitionFacts> cancel,
            List<Move> start,
            List<PartitionFacts> elect,
            List<Integer> unregister,
            List<Integer> endedDrains,
            Set<String> endedFactors,
            boolean balanced) {}

    /** The controller has refused to start or to cancel the move of a partition. */
    public void onRefused(PartitionFacts partition, String reason, long nowMs) {
        Running move = lastRunning.stream()
                .filter(each -> each.name().equals(partition.name()))
                .findFirst()
                .orElse(null);
        refusals.put(partition.name(), new Refusal("the controller has refused it (" + reason + ")", nowMs, move));
    }

    /** Decides a round, given the running moves of the last stored status. */
    public Round onRound(
            ClusterState cluster,
            BalanceRequests requests,
            BalanceSettings settings,
            List<Running> stored,
            long nowMs) {
        refusals.values().removeIf(refusal -> nowMs - refusal.atMs >= REFUSAL_MS);
        Round round = new Decision(cluster, requests, settings, nowMs).decide(stored);
        lastRunning = round.status().running();
        return round;
    }

    private final class Decision {
        private final ClusterState cluster;
        private final BalanceRequests requests;
        private final BalanceSettings settings;
        private final long nowMs;
        private final Goal goal;
        private final MoveProblems problems = new MoveProblems();
        private final List<Running> running = new ArrayList<>();
        private final List<PartitionFacts> cancel = new ArrayList<>();
        private final List<Move> start = new ArrayList<>();

        /** By broker: the copies to it, and what producers add to those that it sends or gets. */
        private final Map<Integer, Integer> copies = new HashMap<>();

        private final Map<Integer, Long> inflow = new HashMap<>();
        private final Map<Integer, Long> arrivingBytes;
        private int movesLeft;
        private long bytesLeft;
        private boolean advances;

        Decision(ClusterState cluster, BalanceRequests requests, BalanceSettings settings, long nowMs) {
            this.cluster = cluster;
            this.requests = requests;
            this.settings = settings;
            this.nowMs = nowMs;
            this.goal = Goal.of(cluster, requests, settings);
            this.arrivingBytes = cluster.arrivingBytes();
        }

        Round decide(List<Running> stored) {
            goal.holds().forEach(problems::add);
            followReassignments(stored);
            Plan factors = FactorPlanner.plan(cluster, goal, requests.factors());
            Plan plan = lastPlan.next(cluster.with(factors.moves()), goal, settings, nowMs);
            for (Plan each : List.of(plan, factors)) {
                each.stuck().forEach(stuck -> problems.add(stuck.partition(), stuck.reason()));
                movesLeft += each.stuck().size();
            }
            startMoves(Stream.concat(plan.moves().stream(), factors.moves().stream())
                    .toList());
            plan.notes().forEach(problems::add);

            boolean balanced = requests.balance() && goal.even() && plan.moves().isEmpty() && running.isEmpty();
            boolean stalled = !advances && (movesLeft > 0 || !goal.holds().isEmpty());
            long mostInflow = inflow.values().stream().max(Long::compare).orElse(0L);
            long rate = running.isEmpty() ? 0 : Math.min(settings.bytesPerSecond(), Long.MAX_VALUE / 2) + mostInflow;
            MoveStatus status = new MoveStatus(running, movesLeft, bytesLeft, rate, stalled, problems.list());
            List<BrokerFacts> emptied = emptied();
            return new Round(
                    status,
                    cancel,
                    start,
                    balanced ? ledByAnother() : List.of(),
                    emptied.stream()
                            .filter(this::mayUnregister)
                            .map(BrokerFacts::id)
                            .toList(),
                    requests.drains().keySet().stream()
                            .filter(id -> !cluster.brokers().containsKey(id))
                            .toList(),
                    endedFactors(),
                    balanced);
        }

        /** A request can be newer than the facts, so a topic that these lack is not done. */
        private Set<String> endedFactors() {
            Map<String, Boolean> isDone = new HashMap<>();
            for (PartitionFacts partition : cluster.partitions()) {
                Integer factor = requests.factors().get(partition.topic());
                if (factor != null) {
                    boolean hasFactor =
                            !partition.isReassigning() && partition.replicas().size() == factor;
                    isDone.merge(partition.topic(), hasFactor, Boolean::logicalAnd);
                }
            }
            isDone.values().removeIf(done -> !done);
            return isDone.keySet();
        }

        /** A reassignment is the balancer's own only if it has the target that was stored. */
        private void followReassignments(List<Running> stored) {
            Map<String, Running> byName = new HashMap<>();
            refusals.forEach((name, refusal) -> {
                if (refusal.move != null) {
                    byName.put(name, refusal.move);
                }
            });
            stored.forEach(move -> byName.put(move.name(), move));
            for (PartitionFacts partition : cluster.partitions()) {
                if (partition.isReassigning()) {
                    Running own = byName.get(partition.name());
                    if (own != null && Set.copyOf(own.to()).equals(Set.copyOf(partition.target()))) {
                        follow(partition, own);
                    } else if (requests.factors().containsKey(partition.topic())
                            || !Collections.disjoint(partition.replicas(), goal.leaving(partition))) {
                        movesLeft++;
                        problems.add(partition, "a reassignment by another tool is under way");
                    }
                }
            }
            progress.keySet().retainAll(running.stream().map(Running::name).toList());
        }

        private void follow(PartitionFacts partition, Running move) {
            MoveProgress watch = progress.computeIfAbsent(move.name(), name -> new MoveProgress(partition, nowMs));
            watch.onRound(partition, nowMs);
            String still = watch.whyStill(partition, cluster, nowMs);
            if (!isWanted(partition, move) && mayCancel(partition)) {
                if (mayTry(partition)) {
                    cancel.add(partition);
                    onTried(partition);
                }
            } else if (still == null) {
                refusals.remove(move.name());
                advances = true;
            } else {
                problems.add(partition, still);
            }
            // Without a leader the size is not known.
            long left = partition.hasLeader()
                    ? partition.adding().stream()
                            .mapToLong(partition::bytesLeft)
                            .sum()
                    : move.bytesLeft();
            running.add(new Running(move.topic(), move.partition(), move.to(), move.adding(), move.forDrain(), left));
            movesLeft++;
            bytesLeft += left;
            for (int id : partition.adding()) {
                // A move that waits for other brokers leaves its turn to the next one.
                copies.merge(
                        id,
                        still == null || (partition.bytesLeft(id) > 0 && partition.hasLeader()) ? 1 : 0,
                        Integer::sum);
                inflow.merge(id, watch.inflowPerSecond(), Long::sum);
                inflow.merge(partition.leader(), watch.inflowPerSecond(), Long::sum);
            }
        }

        private boolean isWanted(PartitionFacts partition, Running move) {
            if (partition.adding().stream()
                    .anyMatch(id -> goal.leaving(partition).contains(id)
                            || cluster.isOutFor(partition, id, settings.deadAfterMs()))) {
                return false;
            }
            if (partition.removing().isEmpty()) {
                return requests.factors().getOrDefault(partition.topic(), 0)
                        >= move.to().size();
            }
            return move.forDrain()
                    ? !Collections.disjoint(
                            partition.removing(), requests.drains().keySet())
                    : requests.balance() || settings.automatic();
        }

        /** A cancellation deletes the new copies, so the partition must not depend on them. */
        private boolean mayCancel(PartitionFacts partition) {
            int remaining = Move.without(partition.inSync(), partition.adding()).size();
            return partition.hasLeader()
                    && remaining
                            >= Math.min(
                                    partition.minInSync(), partition.inSync().size());
        }

        private void startMoves(List<Move> moves) {
            List<Move> reorders = new ArrayList<>();
            int removals = 0;
            for (Move move : moves) {
                movesLeft++;
                bytesLeft += move.bytes();
                boolean onlyRemoves = move.changesFactor() && move.adding().isEmpty();
                String reason = onlyRemoves ? null : whyNotNow(move);
                if (reason != null) {
                    problems.add(move.partition(), reason);
                } else if (mayTry(move.partition())) {
                    if (onlyRemoves) {
                        if (removals++ < MAX_REORDERS) {
                            start.add(move);
                            onTried(move.partition());
                        }
                    } else if (move.adding().isEmpty()) {
                        reorders.add(move);
                    } else if (hasTurn(move)) {
                        startCopy(move);
                    }
                }
            }
            // Later copies could change the best leaders again.
            if (!advances) {
                for (Move move : reorders.subList(0, Math.min(reorders.size(), MAX_REORDERS))) {
                    start.add(move);
                    onTried(move.partition());
                }
            }
        }

        /** Whether the controller may be asked now. A recent refusal stays in the status. */
        private boolean mayTry(PartitionFacts partition) {
            Refusal refusal = refusals.get(partition.name());
            if (refusal != null) {
                problems.add(partition, refusal.reason);
            }
            return refusal == null || nowMs - refusal.atMs >= RETRY_MS;
        }

        private void onTried(PartitionFacts partition) {
            advances |= !refusals.containsKey(partition.name());
        }

        private @Nullable String whyNotNow(Move move) {
            for (int id : move.adding()) {
                if (!cluster.broker(id).isUp()) {
                    return cluster.broker(id).trouble();
                }
                if (copies.getOrDefault(id, 0) == 0 && !fits(move, id)) {
                    return "a log directory of broker " + id + " has no room below highwater.balance.disk.max.percent";
                }
            }
            return move.whyNotNow(goal.leaving(move.partition()));
        }

        private boolean hasTurn(Move move) {
            return running.size() < MAX_RUNNING
                    && move.adding().stream()
                            .allMatch(id -> copies.getOrDefault(id, 0) < settings.maxMoves() && fits(move, id));
        }

        private boolean fits(Move move, int broker) {
            return arrivingBytes.getOrDefault(broker, 0L) + move.partition().bytes()
                    <= cluster.broker(broker).leastRoomBytes();
        }

        private void startCopy(Move move) {
            PartitionFacts partition = move.partition();
            for (int id : move.adding()) {
                copies.merge(id, 1, Integer::sum);
                arrivingBytes.merge(id, partition.bytes(), Long::sum);
            }
            boolean forDrain =
                    !Collections.disjoint(move.removing(), requests.drains().keySet());
            running.add(new Running(
                    partition.topic(), partition.index(), move.to(), move.adding(), forDrain, move.bytes()));
            start.add(move);
            onTried(partition);
        }

        private List<PartitionFacts> ledByAnother() {
            return cluster.partitions().stream()
                    .filter(partition -> !partition.isReassigning()
                            && partition.leader() != partition.replicas().get(0)
                            && partition.inSync().contains(partition.replicas().get(0)))
                    .toList();
        }

        private List<BrokerFacts> emptied() {
            Set<Integer> holders = cluster.holders();
            return cluster.brokers().values().stream()
                    .filter(broker -> !holders.contains(broker.id()))
                    .toList();
        }

        private boolean mayUnregister(BrokerFacts broker) {
            BalanceRequests.Drain drain = requests.drains().get(broker.id());
            return drain != null && drain.unregister() && broker.isDownFor(UNREGISTER_AFTER_MS);
        }
    }
}
