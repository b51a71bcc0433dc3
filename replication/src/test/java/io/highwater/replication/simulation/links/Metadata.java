package io.highwater.replication.simulation.links;

import io.highwater.replication.health.Copy;
import io.highwater.replication.simulation.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The state after one record of the metadata log.
 *
 * @param term of the controller that wrote it
 * @param partitions the first three have three replicas; any others have one
 */
record Metadata(int term, long offset, Map<Integer, Registered> brokers, List<Placed> partitions) {
    static final int MIN_IN_SYNC = 2;

    /** @param process the number of the process that has registered */
    record Registered(long epoch, int process, boolean isFenced) {}

    /** @param lost the replicas in the LOST directory */
    record Placed(PartitionRegistration state, List<Integer> lost) {}

    static Metadata first(boolean hasSingles) {
        List<List<Integer>> assigned = new ArrayList<>(List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
        Map<Integer, Registered> brokers = new TreeMap<>();
        for (int id : World.BROKERS) {
            brokers.put(id, new Registered(id, 0, false));
            if (hasSingles) {
                assigned.add(List.of(id));
            }
        }
        List<Placed> partitions = assigned.stream()
                .map(ids -> new PartitionRegistration(ids.get(0), 0, 0, ids, ids, List.of(), -1, false))
                .map(state -> new Placed(state, List.of()))
                .toList();
        return new Metadata(1, brokers.size(), brokers, partitions);
    }

    Registered broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    boolean isActive(int id) {
        return !broker(id).isFenced();
    }

    PartitionRegistration state(int partition) {
        return partitions.get(partition).state();
    }

    boolean isBehind(Metadata other) {
        return term == other.term ? offset < other.offset : term < other.term;
    }

    Copy copy(int partition, int id, boolean hasRoom, boolean canGoAlone) {
        PartitionRegistration state = state(partition);
        Copy.Role role =
                state.leader() == id ? Copy.Role.LEADER : state.leader() < 0 ? Copy.Role.NO_LEADER : Copy.Role.FOLLOWER;
        return new Copy(
                String.valueOf(partition),
                role,
                without(state.inSync(), id),
                MIN_IN_SYNC,
                state.replicas().size(),
                hasRoom,
                canGoAlone);
    }

    Metadata inTerm(int newTerm) {
        return new Metadata(newTerm, offset + 1, brokers, partitions);
    }

    /** A broker that is fenced leaves all ISRs. After a crash it is not eligible either. */
    Metadata withBroker(int id, Registered now) {
        Map<Integer, Registered> all = new TreeMap<>(brokers);
        all.put(id, now);
        Set<Integer> crashed = now.epoch() == broker(id).epoch() ? Set.of() : Set.of(id);
        Metadata next = new Metadata(term, offset + 1, all, partitions);
        for (int partition = 0; partition < partitions.size(); partition++) {
            List<Integer> inSync = state(partition).inSync();
            next = next.elect(partition, now.isFenced() ? without(inSync, id) : inSync, crashed, false);
        }
        return next;
    }

    Metadata withInSync(int partition, List<Integer> inSync) {
        return elect(partition, inSync, Set.of(), false);
    }

    Metadata withPreferredLeader(int partition) {
        return elect(partition, state(partition).inSync(), Set.of(), true);
    }

    /** Like Kafka's controller, it looks for a leader before it applies the directory. */
    Metadata withDirectory(int partition, int id, boolean isLost) {
        Metadata next = withInSync(partition, state(partition).inSync());
        List<Integer> lost = new ArrayList<>(partitions.get(partition).lost());
        if (lost.contains(id) != isLost) {
            if (!lost.remove(Integer.valueOf(id))) {
                lost.add(id);
            }
            PartitionRegistration state = next.state(partition);
            next = next.with(partition, new Placed(state.movedTo(state.replicas()), lost));
        }
        return isLost ? next.withInSync(partition, without(next.state(partition).inSync(), id)) : next;
    }

    private Metadata elect(int partition, List<Integer> inSync, Set<Integer> crashed, boolean preferFirst) {
        Placed placed = partitions.get(partition);
        int minInSync = Math.min(MIN_IN_SYNC, placed.state().replicas().size());
        IntPredicate mayLead = id -> isActive(id) && !placed.lost().contains(id);
        PartitionRegistration next = placed.state().changed(inSync, crashed, mayLead, minInSync, false, preferFirst);
        return next.equals(placed.state()) ? this : with(partition, new Placed(next, placed.lost()));
    }

    private Metadata with(int partition, Placed placed) {
        List<Placed> all = new ArrayList<>(partitions);
        all.set(partition, placed);
        return new Metadata(term, offset + 1, brokers, all);
    }

    private static List<Integer> without(List<Integer> ids, int id) {
        return ids.stream().filter(other -> other != id).toList();
    }
}
