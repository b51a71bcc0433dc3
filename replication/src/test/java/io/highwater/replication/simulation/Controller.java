package io.highwater.replication.simulation;

import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.InSyncReplicasProposal.Member;
import io.highwater.replication.ProposalAnswer;
import io.highwater.replication.simulation.Image.Registration;
import io.highwater.replication.simulation.Network.Channel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The controller quorum as one node that never loses its state: registers and fences brokers, elects leaders, and
 * changes in-sync replicas only if the partition epoch matches. Follows the controller of Kafka 4.4 with eligible
 * leader replicas enabled.
 */
final class Controller extends SimulatedNode {
    private final Map<Integer, Registration> brokers = new HashMap<>();
    private final Map<Integer, Long> lastHeartbeatMs = new HashMap<>();
    private final Set<Long> epochsWantingFence = new HashSet<>();
    private PartitionRegistration partition;

    /** Replicas that a reassignment adds and removes; both are empty if there is none. */
    private List<Integer> adding = List.of();

    private List<Integer> removing = List.of();

    private Image image;

    /** Of a reassignment that has ended with too few in-sync replicas. */
    @Nullable
    String earlyEnd;

    Controller(SimulatedCluster cluster, List<Integer> replicas) {
        super(0, cluster);
        partition = new PartitionRegistration(-1, 0, 0, replicas, replicas, List.of(), -1, false);
        image = new Image(0, partition, Map.of(), List.of(), List.of());
        boot();
    }

    /** The answer to a proposal: why it was refused, or the new state. */
    record Verdict(@Nullable ProposalAnswer refused, PartitionRegistration state) {}

    /** The answer to a heartbeat. */
    record Pulse(boolean mayStop) {}

    @Override
    String title() {
        return "controller";
    }

    Image image() {
        return image;
    }

    void start() {
        later(cluster.settings.heartbeatMs(), this::watch);
    }

    /**
     * A broker has started.
     *
     * @param lastCleanEpoch broker epoch of its last clean shutdown, -1 if there was none
     * @return null while the session of its previous process has not ended
     */
    @Nullable
    Image register(int id, int life, long lastCleanEpoch) {
        Registration former = brokers.get(id);
        if (former != null && former.life() > life) {
            return null; // a late request of a dead process
        }
        if (former != null && former.life() != life && !former.fenced() && hasSession(id)) {
            return null;
        }
        if (former != null && former.life() == life) {
            return image;
        }
        brokers.put(id, new Registration(image.version() + 1, life, true, false));
        boolean clean = former == null || former.epoch() == lastCleanEpoch;
        if (!clean) {
            cluster.say("controller: %d starts after an unclean shutdown", id);
        }
        change(former == null ? partition.inSync() : without(id), clean ? Set.of() : Set.of(id), false);
        publish();
        return image;
    }

    /** A heartbeat of a broker that knows the metadata up to {@code version}. */
    @Nullable
    Pulse heartbeat(int id, long brokerEpoch, long version, boolean wantsToStop) {
        Registration known = brokers.get(id);
        if (known == null || known.epoch() != brokerEpoch) {
            return null;
        }
        lastHeartbeatMs.put(id, cluster.timeline.nowMs());
        if (wantsToStop && !known.stopping()) {
            brokers.put(id, new Registration(brokerEpoch, known.life(), known.fenced(), true));
            change(without(id), Set.of(), false);
            publish();
        } else if (known.fenced()
                && !wantsToStop
                && version >= brokerEpoch
                && !epochsWantingFence.contains(brokerEpoch)) {
            brokers.put(id, new Registration(brokerEpoch, known.life(), false, false));
            cluster.say("controller unfences %d", id);
            change(partition.inSync(), Set.of(), false);
            publish();
        }
        boolean mayStop = wantsToStop && partition.leader() != id && version == image.version();
        if (mayStop) {
            fence(id);
        }
        if (version < image.version()) {
            inform(id);
        }
        return new Pulse(mayStop);
    }

    /** What the heartbeats of a registration wish from now on. */
    void onFenceWish(int id, long brokerEpoch, boolean wanted) {
        if (!wanted) {
            epochsWantingFence.remove(brokerEpoch);
        } else if (brokers.getOrDefault(id, Image.UNKNOWN).epoch() == brokerEpoch) {
            epochsWantingFence.add(brokerEpoch);
            fence(id);
        }
    }

    /** A leader proposes other in-sync replicas. */
    Verdict alter(int id, long brokerEpoch, InSyncReplicasProposal proposal) {
        ProposalAnswer refused = judge(id, brokerEpoch, proposal);
        if (refused == null) {
            List<Integer> wanted = new ArrayList<>();
            proposal.members().forEach(member -> wanted.add(member.replicaId()));
            cluster.say("controller agrees with %d", id);
            boolean wasRemoving = !removing.isEmpty();
            change(wanted, Set.of(), false);
            if (wasRemoving
                    && !isReassigning()
                    && partition.inSync().size()
                            < Math.min(
                                    cluster.settings.minInSync(),
                                    partition.replicas().size())) {
                earlyEnd = id + " has ended it with " + partition.inSync() + " of " + partition.replicas();
            }
            publish();
        } else {
            cluster.say("controller does not agree with %d: %s", id, refused);
        }
        return new Verdict(refused, partition);
    }

    private @Nullable ProposalAnswer judge(int id, long brokerEpoch, InSyncReplicasProposal proposal) {
        boolean isActive = !cluster.settings.autonomous() || cluster.random.nextInt(16) > 0;
        if (!isActive || brokers.getOrDefault(id, Image.UNKNOWN).epoch() != brokerEpoch) {
            return ProposalAnswer.RETRY;
        }
        if (proposal.leaderEpoch() < partition.leaderEpoch()
                || partition.leader() != id
                || proposal.partitionEpoch() < partition.partitionEpoch()) {
            return ProposalAnswer.SUPERSEDED;
        }
        for (Member member : proposal.members()) {
            Registration known = brokers.getOrDefault(member.replicaId(), Image.UNKNOWN);
            if (!known.isActive() || (member.brokerEpoch() != -1 && member.brokerEpoch() != known.epoch())) {
                return ProposalAnswer.REJECTED;
            }
        }
        return null;
    }

    void fence(int id) {
        Registration known = brokers.get(id);
        if (known != null && !known.fenced()) {
            cluster.say("controller fences %d", id);
            brokers.put(id, new Registration(known.epoch(), known.life(), true, false));
            change(without(id), Set.of(), false);
            publish();
        }
    }

    /** A damaged leader leaves the in-sync replicas, so that another one leads. */
    void handOver(int id) {
        if (partition.leader() == id && !without(id).isEmpty() && !isReassigning()) {
            change(without(id), Set.of(), false);
            publish();
        }
    }

    /** Elects the preferred leader, which is the first replica, if it may lead. */
    void preferFirst() {
        PartitionRegistration before = partition;
        change(partition.inSync(), Set.of(), true);
        if (!partition.equals(before)) {
            publish();
        }
    }

    /** Starts a reassignment, after it has cancelled the one that is in progress. */
    void reassign(List<Integer> replicas) {
        Image before = image;
        cancelReassignment();
        if (isReassigning() || bringsBackAnEligible(replicas)) {
            return;
        }
        cluster.say("controller moves the partition from %s to %s", partition.replicas(), replicas);
        adding = without(replicas, partition.replicas());
        removing = without(partition.replicas(), replicas);
        List<Integer> all = new ArrayList<>(replicas);
        all.addAll(removing);
        decide(partition.movedTo(all), partition.inSync(), Set.of(), false);
        publish();
        cluster.brokers.forEach(broker -> repeatLate(broker, before));
    }

    /** The control plane refuses that, because the broker has deleted its log. */
    private boolean bringsBackAnEligible(List<Integer> replicas) {
        return partition.inSync().size() < partition.replicas().size()
                && without(replicas, partition.replicas()).stream().anyMatch(partition.eligible()::contains);
    }

    boolean isReassigning() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    /**
     * Goes back to the former replicas, if enough of them are in sync. (Kafka needs only one. Its list of eligible
     * leaders can then name a replica that is deleted now; the control plane takes care that it does not return.)
     */
    private void cancelReassignment() {
        List<Integer> inSync = without(partition.inSync(), adding);
        List<Integer> former = without(partition.replicas(), adding);
        if (isReassigning() && inSync.size() >= Math.min(cluster.settings.minInSync(), former.size())) {
            cluster.say("controller cancels the reassignment and returns to %s", former);
            adding = List.of();
            removing = List.of();
            decide(partition.movedTo(former), inSync, Set.of(), false);
            publish();
        }
    }

    /** Whether a reassignment ends if these replicas, which stay, are in sync. */
    private boolean endsReassignment(List<Integer> replicas, List<Integer> staying) {
        boolean removesMore = adding.size() < removing.size();
        return isReassigning()
                && !staying.isEmpty()
                && staying.containsAll(removesMore ? without(replicas, removing) : adding);
    }

    private void watch() {
        for (SimulatedBroker broker : cluster.brokers) {
            if (!hasSession(broker.id)) {
                fence(broker.id);
            }
        }
        if (partition.leader() == -1) {
            PartitionRegistration before = partition;
            change(partition.inSync(), Set.of(), false);
            if (!partition.equals(before)) {
                publish();
            }
        }
        later(cluster.settings.heartbeatMs(), this::watch);
    }

    private boolean hasSession(int id) {
        long lastMs = lastHeartbeatMs.getOrDefault(id, Long.MIN_VALUE / 2);
        return cluster.timeline.nowMs() - lastMs <= cluster.settings.sessionMs();
    }

    private List<Integer> without(int id) {
        return without(partition.inSync(), List.of(id));
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> removed) {
        return replicas.stream().filter(id -> !removed.contains(id)).toList();
    }

    private void change(List<Integer> wanted, Set<Integer> crashed, boolean preferFirst) {
        decide(partition, wanted, crashed, preferFirst);
    }

    private void decide(PartitionRegistration from, List<Integer> wanted, Set<Integer> crashed, boolean preferFirst) {
        PartitionRegistration before = partition;
        PartitionRegistration start = from;
        List<Integer> inSync = wanted;
        List<Integer> staying = without(wanted, removing);
        if (endsReassignment(from.replicas(), staying)) {
            start = from.movedTo(without(from.replicas(), removing));
            inSync = staying;
            cluster.say("controller has moved the partition to %s", start.replicas());
            adding = List.of();
            removing = List.of();
        }
        int minInSync = Math.min(cluster.settings.minInSync(), before.replicas().size());
        partition = start.changed(
                inSync,
                crashed,
                id -> brokers.getOrDefault(id, Image.UNKNOWN).isActive(),
                minInSync,
                cluster.settings.unclean(),
                preferFirst);
        if (!partition.equals(before)) {
            cluster.say("controller: %s", partition);
            cluster.history.onDecided(before, partition, brokers);
        }
    }

    private void publish() {
        image = new Image(image.version() + 1, partition, Map.copyOf(brokers), adding, removing);
        cluster.brokers.forEach(broker -> inform(broker.id));
    }

    private void inform(int id) {
        Image metadata = image;
        SimulatedBroker broker = cluster.broker(id);
        cluster.network.tell(this, broker, Channel.METADATA, () -> broker.onMetadata(metadata));
        if (cluster.settings.autonomous() && cluster.random.nextInt(4) == 0) {
            repeatLate(broker, metadata);
        }
    }

    /** Sends the same metadata again later, when there may be newer one. */
    private void repeatLate(SimulatedBroker broker, Image metadata) {
        later(cluster.random.nextInt(2_000), () -> broker.deliver(broker.life(), () -> broker.onMetadata(metadata)));
    }
}
