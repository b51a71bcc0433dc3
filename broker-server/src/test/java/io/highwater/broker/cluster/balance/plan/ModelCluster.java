package io.highwater.broker.cluster.balance.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.BrokerFacts.Health;
import io.highwater.broker.cluster.balance.plan.ClusterState.OfflineReplica;
import io.highwater.broker.cluster.balance.plan.MoveScheduler.Round;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/**
 * Brokers, a controller and a balancer in one thread, with a second for each step. It checks the rules of the balancer
 * whenever that asks for something.
 */
@NullUnmarked
final class ModelCluster {
    static final long STEP_MS = 1_000;
    static final long DEAD_AFTER_MS = 60_000;
    static final long RATE = 400;

    /** The actions of a round, before each of which the balancer can die. */
    static final int ACTIONS = 4;

    static final class Broker {
        final int id;
        String rack;
        boolean up = true;
        boolean registered = true;
        boolean cordoned;
        long epoch;
        long limitBytes = Long.MAX_VALUE / 4;

        Broker(int id, String rack) {
            this.id = id;
            this.rack = rack;
        }
    }

    static final class Partition {
        final String topic;
        final int index;
        int factor;
        List<Integer> replicas;
        List<Integer> adding = List.of();
        List<Integer> removing = List.of();
        final List<Integer> inSync;
        final Map<Integer, Long> copied = new HashMap<>();

        /** Since when the log directory of a replica has been offline, by broker. */
        final Map<Integer, Long> offlineSinceMs = new HashMap<>();

        /** Whether those replicas have only handed over. */
        boolean isRecovering;

        int leader;
        final Set<Integer> hasLeft = new HashSet<>();
        int minInSync;
        boolean leaderWaitsForCopies;
        long bytes;
        long inflow;
        boolean isForeign;
        boolean wasRefused;

        Partition(String topic, int index, List<Integer> replicas, long bytes) {
            this.topic = topic;
            this.index = index;
            this.factor = replicas.size();
            this.replicas = List.copyOf(replicas);
            this.inSync = new ArrayList<>(replicas);
            this.leader = replicas.get(0);
            this.minInSync = Math.min(2, factor);
            this.bytes = bytes;
        }

        PartitionFacts facts() {
            return new PartitionFacts(
                    topic,
                    index,
                    replicas,
                    adding,
                    removing,
                    List.copyOf(inSync),
                    leader,
                    minInSync,
                    leaderWaitsForCopies,
                    bytes,
                    Map.copyOf(copied));
        }
    }

    final SortedMap<Integer, Broker> brokers = new TreeMap<>();
    final Map<String, Partition> partitions = new TreeMap<>();
    final Map<Integer, Drain> drains = new HashMap<>();
    final Map<String, Integer> factors = new HashMap<>();
    boolean balance;
    boolean automatic;
    int maxMoves = 2;
    long rate = RATE;
    Map<String, String> leaderRacks = Map.of();
    MoveStatus status = MoveStatus.IDLE;

    /** What the balancer has started. */
    int copies;

    long copiedBytes;
    int reassignments;

    /** The copies to a broker that the partition had left before. */
    int returns;

    long nowMs;

    private final BrokerUptimes uptimes = new BrokerUptimes(0);
    private MoveScheduler scheduler = new MoveScheduler();

    /** Brokers from id 1, with these racks; null for none. */
    static ModelCluster inRacks(String... racks) {
        ModelCluster cluster = new ModelCluster();
        for (String rack : racks) {
            cluster.addBroker(rack);
        }
        return cluster;
    }

    static ModelCluster of(int brokers) {
        return inRacks(new String[brokers]);
    }

    Broker addBroker(String rack) {
        Broker broker = new Broker(brokers.size() + 1, rack);
        brokers.put(broker.id, broker);
        return broker;
    }

    Partition add(String topic, long bytes, Integer... replicas) {
        int index = (int) partitions.values().stream()
                .filter(each -> each.topic.equals(topic))
                .count();
        Partition partition = new Partition(topic, index, List.of(replicas), bytes);
        partitions.put(topic + "-" + index, partition);
        return partition;
    }

    /** A topic whose replicas go round the first {@code over} brokers. */
    ModelCluster topic(String name, int count, int factor, int over, long bytes) {
        for (int index = 0; index < count; index++) {
            int first = index;
            add(
                    name,
                    bytes,
                    IntStream.range(0, factor)
                            .mapToObj(at -> 1 + (first + at) % over)
                            .toArray(Integer[]::new));
        }
        return this;
    }

    void setUp(int id, boolean up) {
        Broker broker = brokers.get(id);
        broker.up = up;
        broker.epoch++;
        partitions.values().forEach(this::elect);
    }

    void failReplica(Partition partition, int id) {
        partition.offlineSinceMs.put(id, nowMs);
        elect(partition);
    }

    void drain(int id) {
        drains.put(id, new Drain(false, false));
    }

    BalanceRequests requests() {
        return new BalanceRequests(Map.copyOf(drains), balance, Map.copyOf(factors));
    }

    BalanceSettings settings() {
        return new BalanceSettings(automatic, DEAD_AFTER_MS, rate, maxMoves, leaderRacks);
    }

    ClusterState state() {
        Map<Integer, Long> epochs = new HashMap<>();
        brokers.values().stream().filter(broker -> broker.up).forEach(broker -> epochs.put(broker.id, broker.epoch));
        uptimes.onBrokers(epochs, nowMs);
        SortedMap<Integer, BrokerFacts> facts = new TreeMap<>();
        for (Broker broker : brokers.values()) {
            long room = broker.limitBytes - usedBytes(broker.id, false);
            if (broker.registered || count(broker.id) > 0) {
                facts.put(
                        broker.id,
                        new BrokerFacts(
                                broker.id,
                                broker.rack,
                                broker.up ? Health.UP : Health.DOWN,
                                uptimes.downMs(broker.id, nowMs),
                                broker.cordoned || !broker.registered,
                                room,
                                room));
            }
        }
        List<OfflineReplica> offline = new ArrayList<>();
        for (Partition each : partitions.values()) {
            each.offlineSinceMs.forEach((id, sinceMs) -> {
                if (brokers.get(id).up) {
                    offline.add(new OfflineReplica(each.topic, each.index, id, nowMs - sinceMs, each.isRecovering));
                }
            });
        }
        return new ClusterState(
                facts, partitions.values().stream().map(Partition::facts).toList(), uptimes.steadyMs(nowMs), offline);
    }

    /** Runs until the balancer has had nothing to do for a while. */
    ModelCluster settle() {
        for (int quiet = 0, steps = 0;
                quiet < 2 + MoveScheduler.RETRY_MS / STEP_MS && (quiet < 3 || status.stalled());
                steps++) {
            assertThat(steps).as("steps until the end; status %s", status).isLessThan(5_000);
            int before = reassignments;
            step(ACTIONS, false);
            quiet = reassignments == before && (status.movesLeft() == 0 || status.stalled()) ? quiet + 1 : 0;
        }
        return this;
    }

    ModelCluster run(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            step(ACTIONS, false);
        }
        return this;
    }

    /** Lets time pass without rounds. */
    void skip(long ms) {
        var unused = state();
        nowMs += ms;
    }

    /**
     * One round, and a second of copying.
     *
     * @param actions the balancer dies after so many, and another one takes over
     * @param refuses whether the controller refuses its reassignments
     */
    void step(int actions, boolean refuses) {
        Round round = scheduler.onRound(state(), requests(), settings(), status.running(), nowMs);
        if (actions > 0) {
            status = round.status();
        }
        if (actions > 1 && refuses) {
            for (Move move : round.start()) {
                scheduler.onRefused(move.partition(), "not now", nowMs);
                partitions.get(move.partition().name()).wasRefused = true;
            }
        } else if (actions > 1) {
            round.cancel().forEach(this::cancel);
            round.start().forEach(this::start);
        }
        if (actions > 2) {
            round.unregister().forEach(this::unregister);
            round.elect()
                    .forEach(each ->
                            partitions.get(each.name()).leader = each.replicas().get(0));
        }
        if (actions > 3) {
            round.endedDrains().forEach(drains::remove);
            round.endedFactors().forEach(factors::remove);
            balance &= !round.balanced();
        } else {
            scheduler = new MoveScheduler();
        }
        replicate();
        nowMs += STEP_MS;
    }

    int count(int broker) {
        return (int) partitions.values().stream()
                .filter(each -> each.replicas.contains(broker))
                .count();
    }

    List<Integer> counts() {
        return brokers.keySet().stream().map(this::count).toList();
    }

    List<Integer> leaderCounts() {
        return brokers.keySet().stream()
                .map(id -> (int) partitions.values().stream()
                        .filter(each -> each.leader == id)
                        .count())
                .toList();
    }

    List<String> problems() {
        return status.problems().stream().map(MoveStatus.Problem::sentence).toList();
    }

    /** @param inTheEnd with what reassignments have yet to copy */
    long usedBytes(int broker, boolean inTheEnd) {
        long used = 0;
        for (Partition each : partitions.values()) {
            if (each.replicas.contains(broker)) {
                used += inTheEnd || !each.adding.contains(broker) ? each.bytes : each.copied.getOrDefault(broker, 0L);
            }
        }
        return used;
    }

    long racks(List<Integer> ids) {
        return ids.stream()
                .map(id -> Objects.requireNonNullElse(brokers.get(id).rack, "own " + id))
                .distinct()
                .count();
    }

    /** A reassignment by somebody else. */
    void reassign(Partition partition, List<Integer> to) {
        begin(partition, to);
        partition.isForeign = !partition.adding.isEmpty();
    }

    private void start(Move move) {
        Partition partition = partitions.get(move.partition().name());
        String name = move.partition().name();
        assertThat(partition.adding).as("%s is being reassigned", name).isEmpty();
        assertThat(move.to())
                .as("replicas of %s", name)
                .doesNotHaveDuplicates()
                .hasSize(move.changesFactor() ? factors.get(partition.topic) : partition.factor);
        if (move.to().size() < partition.factor) {
            assertThat(move.to())
                    .as("kept by %s", name)
                    .contains(partition.leader)
                    .isSubsetOf(partition.inSync);
            assertThat(move.to()).noneMatch(id -> brokers.get(id).cordoned || drains.containsKey(id));
            begin(partition, move.to());
            end(partition, partition.removing);
            reassignments++;
            return;
        }
        assertThat(partition.leader).as("leader of %s", name).isNotNegative();
        assertThat(move.to().stream()
                        .filter(id ->
                                partition.inSync.contains(id) || move.adding().contains(id)))
                .as("in-sync replicas of %s after %s", name, move)
                .hasSizeGreaterThanOrEqualTo(Math.min(partition.minInSync, partition.factor));
        if (move.removing().stream().noneMatch(id -> mayLoseRack(id) || partition.offlineSinceMs.containsKey(id))) {
            assertThat(racks(move.to())).as("racks of %s", move).isGreaterThanOrEqualTo(racks(partition.replicas));
        }
        assertThat(move.to())
                .as("brokers that the controller accepts")
                .allMatch(id -> brokers.get(id).registered && !brokers.get(id).cordoned && !drains.containsKey(id));
        begin(partition, move.to());
        for (int id : move.adding()) {
            Broker broker = brokers.get(id);
            assertThat(broker.up).as("broker %d takes %s", id, name).isTrue();
            assertThat(usedBytes(id, true)).as("bytes on broker %d", id).isLessThanOrEqualTo(broker.limitBytes);
            assertThat(status.running())
                    .as("throttled")
                    .anyMatch(each -> each.name().equals(name) && each.adding().contains(id));
        }
        reassignments++;
        copies += move.adding().size();
        copiedBytes += move.bytes();
        returns +=
                (int) move.adding().stream().filter(partition.hasLeft::contains).count();
    }

    private boolean mayLoseRack(int removed) {
        Drain drain = drains.get(removed);
        return drain == null ? !brokers.get(removed).up : drain.fewerRacks();
    }

    private void begin(Partition partition, List<Integer> to) {
        partition.adding = Move.without(to, partition.replicas);
        partition.removing = Move.without(partition.replicas, to);
        partition.replicas =
                Stream.concat(to.stream(), partition.removing.stream()).toList();
    }

    private void cancel(PartitionFacts facts) {
        Partition partition = partitions.get(facts.name());
        assertThat(partition.isForeign && !partition.wasRefused)
                .as("%s is moved by somebody else", facts.name())
                .isFalse();
        int before = partition.inSync.size();
        end(partition, partition.adding);
        assertThat(partition.inSync)
                .as("in sync after the cancellation")
                .hasSizeGreaterThanOrEqualTo(Math.min(before, Math.min(partition.minInSync, partition.factor)));
        assertThat(partition.leader).isNotNegative();
        reassignments++;
    }

    private void end(Partition partition, List<Integer> gone) {
        partition.replicas = Move.without(partition.replicas, gone);
        partition.factor = partition.replicas.size();
        partition.inSync.removeAll(gone);
        partition.offlineSinceMs.keySet().removeAll(gone);
        partition.hasLeft.addAll(gone);
        partition.adding = List.of();
        partition.removing = List.of();
        partition.copied.clear();
        partition.isForeign = false;
        elect(partition);
    }

    private void unregister(int id) {
        assertThat(count(id)).as("replicas of the unregistered broker").isZero();
        assertThat(brokers.get(id).up).isFalse();
        brokers.get(id).registered = false;
    }

    /** The last in-sync replica stays listed, since only it may lead again. */
    private void elect(Partition partition) {
        for (Integer id : List.copyOf(partition.inSync)) {
            if (!serves(partition, id) && partition.inSync.size() > 1) {
                partition.inSync.remove(id);
            }
        }
        if (!partition.inSync.contains(partition.leader) || !serves(partition, partition.leader)) {
            partition.leader = partition.inSync.stream()
                    .filter(id -> serves(partition, id))
                    .findFirst()
                    .orElse(-1);
        }
    }

    private boolean serves(Partition partition, int id) {
        return brokers.get(id).up && !partition.offlineSinceMs.containsKey(id);
    }

    private void replicate() {
        Map<Integer, Long> budgets = new HashMap<>();
        for (Partition partition : partitions.values()) {
            if (partition.leader < 0) {
                continue;
            }
            partition.bytes += partition.inflow;
            for (int id : Move.without(partition.replicas, partition.inSync)) {
                if (serves(partition, id) && hasCaughtUp(partition, id, budgets) && mayJoin(partition, id)) {
                    partition.inSync.add(id);
                }
            }
            if (!partition.adding.isEmpty() && partition.inSync.containsAll(partition.adding)) {
                end(partition, partition.removing);
            }
        }
    }

    private boolean hasCaughtUp(Partition partition, int id, Map<Integer, Long> budgets) {
        if (!partition.adding.contains(id)) {
            return true;
        }
        long budget = budgets.getOrDefault(id, partition.isForeign ? RATE : status.bytesPerSecond());
        long copied = partition.copied.getOrDefault(id, 0L);
        long more = Math.min(budget, partition.bytes - copied);
        budgets.put(id, budget - more);
        partition.copied.put(id, copied + more);
        return copied + more == partition.bytes;
    }

    /** As leaders do: no reassignment ends with too few in-sync replicas. */
    private static boolean mayJoin(Partition partition, int id) {
        List<Integer> then = new ArrayList<>(partition.inSync);
        then.add(id);
        return partition.adding.isEmpty()
                || !then.containsAll(partition.adding)
                || Move.without(then, partition.removing).size() >= Math.min(partition.minInSync, partition.factor);
    }
}
