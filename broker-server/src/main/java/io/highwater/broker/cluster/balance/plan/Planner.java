package io.highwater.broker.cluster.balance.plan;

import io.highwater.broker.cluster.balance.plan.Placement.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Makes a {@link Plan}. The rules, in their order: keep the number of replicas; replace those that leave or are lost; spread
 * each partition over racks; stay below the disk limit; even out replicas per topic and in total, then the
 * bytes of the brokers, then preferred leaders; move as little as that allows. A reassignment under way counts as if it had ended.
 *
 * <p>The controller may put the replicas of a new topic on a broker that was drained while it was down; the next plan
 * moves them off again.
 *
 * <p>Balanced bytes matter more than copying little: people add a broker because the others are full, and moving only
 * small replicas would free no space.
 */
final class Planner {
    /** Of a broker that is down. Its moves are planned again when it is back, before any starts. */
    private static final long UNKNOWN_ROOM = Long.MAX_VALUE / 2;

    private final ClusterState cluster;
    private final Goal goal;
    private final Map<String, String> leaderRacks;

    /** A broker's number in the placements is its position here. */
    private final List<BrokerFacts> brokers;

    private final Map<Integer, Integer> numberOfId = new HashMap<>();
    private final boolean[] leaves;
    private final boolean[] accepts;

    /** The controller refuses a move that names such a broker, even as one that keeps its replica. */
    private final boolean[] cordoned;

    final Placement replicas;
    private boolean isEveningOut;
    private final List<Plan.Stuck> stuck = new ArrayList<>();

    Planner(ClusterState cluster, Goal goal, Map<String, String> leaderRacks) {
        this.cluster = cluster;
        this.goal = goal;
        this.leaderRacks = leaderRacks;
        brokers = List.copyOf(cluster.brokers().values());
        leaves = new boolean[brokers.size()];
        accepts = new boolean[brokers.size()];
        cordoned = new boolean[brokers.size()];
        long[] room = new long[brokers.size()];
        long[] maxBytes = new long[brokers.size()];
        int[] rackOf = new int[brokers.size()];
        Map<Integer, Long> arriving = cluster.arrivingBytes();
        Map<String, Integer> racks = new HashMap<>();
        for (int number = 0; number < brokers.size(); number++) {
            BrokerFacts broker = brokers.get(number);
            numberOfId.put(broker.id(), number);
            leaves[number] = goal.leaving().contains(broker.id());
            cordoned[number] = broker.cordoned();
            boolean restarts = goal.restarting().contains(broker.id());
            accepts[number] = (broker.isUp() || restarts) && !broker.cordoned() && !leaves[number];
            room[number] = restarts ? UNKNOWN_ROOM : broker.roomBytes() - arriving.getOrDefault(broker.id(), 0L);
            maxBytes[number] = restarts ? UNKNOWN_ROOM : broker.leastRoomBytes();
            // A broker without a rack is in one of its own.
            rackOf[number] =
                    broker.rack() == null ? -1 - number : racks.computeIfAbsent(broker.rack(), r -> racks.size());
        }
        replicas = new Placement(items(), rackOf, room, maxBytes, this::allows);
    }

    static Plan plan(ClusterState cluster, Goal goal, BalanceSettings settings) {
        return plan(cluster, goal, settings, List.of());
    }

    /**
     * @param earlier moves that were planned for the same goal and brokers. Those that can still start are kept, and
     *     no swaps are added meanwhile: a new search could send back a replica that has just been copied
     */
    static Plan plan(ClusterState cluster, Goal goal, BalanceSettings settings, List<Move> earlier) {
        Planner planner = new Planner(cluster, goal, settings.leaderRacks());
        planner.keep(earlier);
        Plan plan = planner.plan();
        if (earlier.isEmpty() || plan.stuck().isEmpty()) {
            return plan;
        }
        // Logs have grown since, and kept moves must not take the room that is needed to empty a broker.
        Plan anew = plan(cluster, goal, settings);
        return anew.stuck().size() < plan.stuck().size() ? anew : plan;
    }

    private List<Item> items() {
        Map<String, Integer> topics = new HashMap<>();
        List<Item> items = new ArrayList<>();
        for (PartitionFacts partition : cluster.partitions()) {
            Item item = new Item(
                    items.size(),
                    topics.computeIfAbsent(partition.topic(), name -> topics.size()),
                    partition.bytes(),
                    numbers(partition.target()));
            item.fixed = partition.isReassigning();
            items.add(item);
        }
        return items;
    }

    private int[] numbers(List<Integer> ids) {
        int[] numbers = new int[ids.size()];
        Arrays.setAll(numbers, at -> Objects.requireNonNull(numberOfId.get(ids.get(at))));
        return numbers;
    }

    private boolean allows(Item item, int from, int to) {
        for (int other : item.now) {
            if (isEveningOut && other != from && cordoned[other]) {
                return false;
            }
        }
        return item.copiesFor(to) == 0 ? mayKeep(item, to) : accepts[to];
    }

    boolean mayKeep(Item item, int broker) {
        return !mustLeave(item, broker) && !cordoned[broker];
    }

    int idOf(int broker) {
        return brokers.get(broker).id();
    }

    private boolean mustLeave(Item item, int broker) {
        return leaves[broker]
                || (!goal.lost().isEmpty()
                        && goal.lost(cluster.partitions().get(item.number))
                                .contains(brokers.get(broker).id()));
    }

    private void keep(List<Move> earlier) {
        Map<String, Move> byName = new HashMap<>();
        earlier.forEach(move -> byName.put(move.partition().name(), move));
        for (Item item : byName.isEmpty() ? List.<Item>of() : replicas.items) {
            PartitionFacts partition = cluster.partitions().get(item.number);
            Move move = byName.get(partition.name());
            if (move != null && move.suits(partition, goal.leaving(partition))) {
                int[] from = numbers(move.removing());
                int[] to = numbers(move.adding());
                if (to.length > 0 && Arrays.stream(to).allMatch(broker -> replicas.fits(item, broker))) {
                    for (int at = 0; at < to.length; at++) {
                        replicas.move(item, from[at], to[at]);
                    }
                    item.fixed = true;
                }
            }
        }
    }

    private Plan plan() {
        // The largest first, while most brokers have room for it.
        replicas.items.stream()
                .filter(item -> !item.fixed && Arrays.stream(item.before).anyMatch(broker -> mustLeave(item, broker)))
                .sorted(Comparator.comparingLong(item -> -item.bytes))
                .forEachOrdered(this::evacuate);
        List<String> notes = goal.aimsEven() ? evenOut() : List.of();
        if (!goal.aimsEven()) {
            replicas.items.forEach(item -> item.fixed |= !item.isMoved());
        }
        ByteSpreading bytes = new ByteSpreading(replicas, accepts);
        // A drain alone fills the emptier brokers, even if they have more replicas.
        bytes.chooseCopies(goal.aimsEven());
        if (goal.even() && replicas.items.stream().noneMatch(Item::isKept)) {
            bytes.addCopies(goal.asked());
        }
        List<int[]> lists = replicas.items.stream().map(Item::result).toList();
        if (goal.even()) {
            evenOutLeaders(lists);
        }
        return new Plan(moves(lists), stuck, notes);
    }

    /** Returns why the replicas stay uneven. */
    private List<String> evenOut() {
        isEveningOut = true;
        List<String> notes = new ArrayList<>();
        boolean hasUnwell = false;
        for (Item item : replicas.items) {
            PartitionFacts partition = cluster.partitions().get(item.number);
            if (!item.fixed && !item.isMoved()) {
                // Soon after a restart its move waits for it. Later, other partitions move instead.
                boolean isUnwell = !partition.isWell() && cluster.steadyMs() >= Goal.SETTLE_MS;
                item.fixed = isUnwell || (!goal.asked() && partition.pausesWritesToMove());
                hasUnwell |= isUnwell;
            }
        }
        if (hasUnwell) {
            notes.add("partitions that have replicas out of sync are not balanced");
        }
        for (int full : Spreading.run(replicas)) {
            notes.add("broker " + brokers.get(full).id()
                    + " stays below its share, because it has no room below highwater.balance.disk.max.percent");
        }
        MoveChains.run(replicas);
        return notes;
    }

    /** Moves all replicas that cannot stay, or none. But a lost one without a place does not hold the others back. */
    private void evacuate(Item item) {
        List<int[]> done = new ArrayList<>();
        String reason = null;
        boolean keepsRacks = false;
        boolean hasGained = false;
        IntPredicate mayStay = broker -> !leaves[broker] && !cordoned[broker];
        IntStream first = Arrays.stream(item.before).filter(mayStay.negate());
        IntStream last = Arrays.stream(item.before).filter(mayStay);
        for (int from : IntStream.concat(first, last).toArray()) {
            if (reason == null && (mustLeave(item, from) || cordoned[from])) {
                keepsRacks |= goal.keepingRacks().contains(brokers.get(from).id());
                int to = replicas.bestTarget(item, from);
                if (to >= 0) {
                    replicas.move(item, from, to);
                    done.add(new int[] {from, to});
                    hasGained |= mustLeave(item, from);
                } else if (!hasGained || !mayStay.test(from)) {
                    reason = whyNoTarget(item, broker -> true, tooFewBrokers(item));
                }
            }
        }
        if (reason == null && keepsRacks && losesRack(item)) {
            reason = whyNoTarget(
                    item,
                    broker -> replicas.othersInRack(item, -1, broker) == 0,
                    "too few racks remain for replicas in " + racks(item.before)
                            + " racks; --allow-fewer-racks accepts that");
        }
        if (reason != null) {
            done.forEach(step -> replicas.move(item, step[1], step[0]));
            item.fixed = true;
            stuck.add(new Plan.Stuck(cluster.partitions().get(item.number), reason));
        }
    }

    private String tooFewBrokers(Item item) {
        return "too few brokers remain for " + item.now.length + " replicas"
                + Arrays.stream(item.before)
                        .filter(broker -> cordoned[broker] && !leaves[broker])
                        .mapToObj(broker ->
                                ", since broker " + brokers.get(broker).id() + " is cordoned or not registered")
                        .findFirst()
                        .orElse("");
    }

    /** Says what is wrong with the first broker that would be suitable, or else {@code none}. */
    String whyNoTarget(Item item, IntPredicate isSuitable, String none) {
        for (int number = 0; number < brokers.size(); number++) {
            BrokerFacts broker = brokers.get(number);
            if (!leaves[number] && !item.isOn(number) && isSuitable.test(number)) {
                String why = !broker.isUp()
                        ? broker.trouble()
                        : "broker " + broker.id()
                                + (broker.cordoned()
                                        ? " is cordoned"
                                        : " has no room below highwater.balance.disk.max.percent");
                return why + ", and no other broker can take the replica";
            }
        }
        return none;
    }

    private boolean losesRack(Item item) {
        long withoutRack = Arrays.stream(item.now)
                .filter(broker -> brokers.get(broker).rack() == null)
                .count();
        return racks(item.now) + withoutRack < racks(item.before);
    }

    private long racks(int[] numbers) {
        return Arrays.stream(numbers)
                .mapToObj(broker -> brokers.get(broker).rack())
                .filter(Objects::nonNull)
                .distinct()
                .count();
    }

    /** Puts another broker first in some of the lists. */
    private void evenOutLeaders(List<int[]> lists) {
        List<int[]> candidates = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        for (Item replica : replicas.items) {
            int[] list = lists.get(replica.number);
            boolean fixed =
                    (replica.fixed && !replica.isKept()) || Arrays.stream(list).anyMatch(broker -> cordoned[broker]);
            int[] mayLead = fixed ? list : mayLead(replica, list);
            int first = contains(mayLead, list[0]) ? list[0] : mayLead[0];
            Item leader = new Item(replica.number, replica.topic, 0, new int[] {first});
            leader.fixed = fixed;
            items.add(leader);
            candidates.add(mayLead);
        }
        Placement leaders = new Placement(
                items,
                new int[brokers.size()],
                new long[brokers.size()],
                new long[brokers.size()],
                (item, from, to) -> contains(candidates.get(item.number), to));
        var unused = Spreading.run(leaders);
        MoveChains.run(leaders);
        for (Item leader : items) {
            int[] list = lists.get(leader.number);
            for (int at = 1; at < list.length; at++) {
                if (list[at] == leader.now[0]) {
                    list[at] = list[0];
                    list[0] = leader.now[0];
                }
            }
        }
    }

    private int[] mayLead(Item item, int[] list) {
        String rack = leaderRacks.get(cluster.partitions().get(item.number).topic());
        int[] inRack = rack == null
                ? list
                : Arrays.stream(list)
                        .filter(broker -> rack.equals(brokers.get(broker).rack()))
                        .toArray();
        return inRack.length == 0 ? list : inRack;
    }

    private static boolean contains(int[] numbers, int wanted) {
        for (int each : numbers) {
            if (each == wanted) {
                return true;
            }
        }
        return false;
    }

    private List<Move> moves(List<int[]> lists) {
        List<Move> emptying = new ArrayList<>();
        List<Move> others = new ArrayList<>();
        for (Item item : replicas.items) {
            int[] list = lists.get(item.number);
            if (!Arrays.equals(list, item.before)) {
                Move move = new Move(
                        cluster.partitions().get(item.number),
                        Arrays.stream(list)
                                .mapToObj(number -> brokers.get(number).id())
                                .toList());
                (Collections.disjoint(move.removing(), goal.leaving(move.partition())) ? others : emptying).add(move);
            }
        }
        // Partitions with the fewest copies are safe first.
        emptying.sort(Comparator.comparingInt(move -> move.partition().inSync().size()));
        emptying.addAll(goal.even() ? others : List.of());
        return emptying;
    }
}
