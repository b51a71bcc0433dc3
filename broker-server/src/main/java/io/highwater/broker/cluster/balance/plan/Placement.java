package io.highwater.broker.cluster.balance.plan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Items that each occupy some brokers, while a plan is made: the replicas of partitions, or their preferred leaders. It
 * keeps the counts that are to be even. Brokers, racks and topics are numbered from 0. Hot for large clusters.
 */
final class Placement {
    /** Whether an item may change brokers, apart from racks and room. */
    @FunctionalInterface
    interface Rule {
        boolean allows(Item item, int from, int to);
    }

    /** One partition. */
    static final class Item {
        final int number;
        final int topic;
        final long bytes;
        final int[] before;
        int[] now;

        /** It counts, but does not move. */
        boolean fixed;

        Item(int number, int topic, long bytes, int[] brokers) {
            this.number = number;
            this.topic = topic;
            this.bytes = bytes;
            this.before = brokers;
            this.now = brokers.clone();
        }

        boolean isOn(int broker) {
            return indexOf(now, broker) >= 0;
        }

        /** The copies that it takes to have it on this broker: 0 or 1. */
        int copiesFor(int broker) {
            return indexOf(before, broker) >= 0 ? 0 : 1;
        }

        /** By how many the copies of the plan change if it goes from one broker to the other: -1, 0 or 1. */
        int moreCopies(int from, int to) {
            return copiesFor(to) - copiesFor(from);
        }

        boolean isMoved() {
            return !Arrays.equals(now, before);
        }

        /** Whether it has the move of an earlier plan. */
        boolean isKept() {
            return fixed && isMoved();
        }

        /** Its brokers. Those that stay keep their position, and new ones take the free positions. */
        int[] result() {
            int[] result = before.clone();
            int free = 0;
            for (int broker : now) {
                if (copiesFor(broker) > 0) {
                    while (isOn(before[free])) {
                        free++;
                    }
                    result[free++] = broker;
                }
            }
            return result;
        }
    }

    final List<Item> items;
    final int brokers;

    /** The items of each topic. */
    final List<List<Item>> topics = new ArrayList<>();

    /** The items on each broker. */
    final int[] totals;

    /** The same for each topic. */
    final int[][] counts;

    /** The bytes of the items on each broker. */
    final long[] bytes;

    final int[] rackOf;

    private final long racks;
    private final long[] room;
    private final long[] maxBytes;
    private final Rule rule;

    /**
     * @param items ascending by topic
     * @param room the bytes that each broker can take. Replicas that leave add nothing, so moves may run in any order
     * @param maxBytes the largest item that each broker can take
     */
    Placement(List<Item> items, int[] rackOf, long[] room, long[] maxBytes, Rule rule) {
        this.items = items;
        this.brokers = rackOf.length;
        this.rackOf = rackOf;
        this.racks = Arrays.stream(rackOf).distinct().count();
        this.room = room;
        this.maxBytes = maxBytes;
        this.rule = rule;
        this.totals = new int[brokers];
        this.bytes = new long[brokers];
        this.counts = new int[items.isEmpty() ? 0 : items.get(items.size() - 1).topic + 1][brokers];
        for (Item item : items) {
            if (item.topic == topics.size()) {
                topics.add(new ArrayList<>());
            }
            topics.get(item.topic).add(item);
            for (int broker : item.now) {
                totals[broker]++;
                bytes[broker] += item.bytes;
                counts[item.topic][broker]++;
            }
        }
    }

    /** Where the items are now, for {@link #restore}. */
    List<int[]> places() {
        return items.stream().map(item -> item.now.clone()).toList();
    }

    void restore(List<int[]> places) {
        for (Item item : items) {
            int[] place = places.get(item.number);
            for (int at = 0; at < place.length; at++) {
                if (item.now[at] != place[at]) {
                    moveAt(item, at, place[at]);
                }
            }
        }
    }

    private boolean isAllowed(Item item, int from, int to) {
        return !item.fixed && !item.isOn(to) && rule.allows(item, from, to);
    }

    /** Whether the item may change brokers without getting less spread over racks, apart from room. */
    boolean mayMove(Item item, int from, int to) {
        return isAllowed(item, from, to) && othersInRack(item, from, to) <= othersInRack(item, from, from);
    }

    /** Whether the item has one replica in each rack, so that none can go to another rack. */
    boolean isBoundToRacks(Item item) {
        boolean isBound = item.now.length == racks;
        for (int broker : item.now) {
            isBound = isBound && othersInRack(item, broker, broker) == 0;
        }
        return isBound;
    }

    boolean fits(Item item, int broker) {
        return item.copiesFor(broker) == 0 || item.bytes <= Math.min(room[broker], maxBytes[broker]);
    }

    /** How many of the item's brokers, apart from {@code except}, are in the rack of {@code broker}. */
    int othersInRack(Item item, int except, int broker) {
        int others = 0;
        for (int each : item.now) {
            others += each != except && rackOf[each] == rackOf[broker] ? 1 : 0;
        }
        return others;
    }

    /**
     * The best broker with room to replace {@code from}: by racks, then by the counts of the item's topic, then by the
     * totals. Negative if there is none.
     */
    int bestTarget(Item item, int from) {
        int best = -1;
        long bestRank = Long.MAX_VALUE;
        for (int to = 0; to < brokers; to++) {
            if (isAllowed(item, from, to) && fits(item, to)) {
                long rank = ((long) othersInRack(item, from, to) << 48) + load(counts[item.topic], to);
                if (rank < bestRank) {
                    best = to;
                    bestRank = rank;
                }
            }
        }
        return best;
    }

    /** Orders brokers by these counts, and equal ones by their totals. */
    long load(int[] some, int broker) {
        return ((long) some[broker] << 24) + totals[broker];
    }

    void move(Item item, int from, int to) {
        moveAt(item, indexOf(item.now, from), to);
    }

    private void moveAt(Item item, int at, int to) {
        int from = item.now[at];
        item.now[at] = to;
        count(item, from, -1);
        count(item, to, 1);
    }

    /** Only for the {@link FactorPlanner}: all other code expects an item to keep its number of brokers. */
    void add(Item item, int broker) {
        item.now = Arrays.copyOf(item.now, item.now.length + 1);
        item.now[item.now.length - 1] = broker;
        count(item, broker, 1);
    }

    /** The opposite of {@link #add}. */
    void remove(Item item, int broker) {
        item.now = Arrays.stream(item.now).filter(each -> each != broker).toArray();
        count(item, broker, -1);
    }

    private void count(Item item, int broker, int more) {
        bytes[broker] += more * item.bytes;
        totals[broker] += more;
        counts[item.topic][broker] += more;
        room[broker] -= item.bytes * more * item.copiesFor(broker);
    }

    private static int indexOf(int[] brokers, int broker) {
        for (int at = 0; at < brokers.length; at++) {
            if (brokers[at] == broker) {
                return at;
            }
        }
        return -1;
    }
}
