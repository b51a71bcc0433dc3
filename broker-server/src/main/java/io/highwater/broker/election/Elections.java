package io.highwater.broker.election;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.recopy.RecopyRules;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.replicas.LeaderCheck;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.IsrChangeRequest;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.LogElection;
import io.highwater.replication.LogExtent;
import io.highwater.replication.Membership;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Holds back a replica that was elected although it may lack committed records, until the logs are compared. If another
 * log is more complete, this replica takes that one into the ISR and hands over, so that the controller elects it. Both
 * are Kafka's requests, and work with any controller.
 */
public final class Elections implements LeaderCheck {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
    private static final long ROUND_MS = 100;
    private static final long LOG_EVERY_MS = 5_000;
    private static final int MAX_PARTITIONS_PER_INQUIRY = 1_000;

    private final int nodeId;
    private final LongSupplier maxWaitMs;
    private final ControlPlane controlPlane;
    private final Membership brokers;
    private final PeerRequests peers;
    private final DiskWorkers workers;

    /** Guarded by this, as are the fields below. */
    private final Map<Partition, Held> held = new HashMap<>();

    /** At most one for each broker. */
    private final Map<Integer, Inquiry> inquiries = new HashMap<>();

    private boolean isScheduled;
    private long loggedAtMs;

    private record Inquiry(Map<PartitionView, LogElection> asked, Future<Map<PartitionView, LogExtent>> answers) {}

    private static final class Held {
        final LogElection election;
        final Runnable again;

        /** The applied one: by a newer one, the replica could lead while an older one is applied. */
        PartitionView view;

        CompletableFuture<?> request = CompletableFuture.completedFuture(null);
        boolean isHandedOver;
        boolean hasWon;

        Held(LogElection election, PartitionView view, Runnable again) {
            this.election = election;
            this.view = view;
            this.again = again;
        }
    }

    /**
     * Holds no replica back yet.
     *
     * @param maxWaitMs {@code highwater.election.max.wait.ms}
     */
    public Elections(
            int nodeId, LongSupplier maxWaitMs, ControlPlane controlPlane, PeerRequests peers, DiskWorkers workers) {
        this.nodeId = nodeId;
        this.maxWaitMs = maxWaitMs;
        this.controlPlane = controlPlane;
        this.brokers = new ImageMembership(controlPlane::image);
        this.peers = peers;
        this.workers = workers;
    }

    @Override
    public synchronized boolean holdsBack(Partition partition, PartitionView view, Runnable again) {
        Held before = held.remove(partition);
        boolean isSameEpoch = before != null && before.view.leaderEpoch() == view.leaderEpoch();
        boolean holds = view.leader() == nodeId
                && (before == null ? isInDoubt(partition, view) : !(isSameEpoch && before.hasWon));
        if (holds) {
            Held now = before != null && isSameEpoch ? before : new Held(newElection(partition), view, again);
            now.view = view;
            held.put(partition, now);
            if (!isScheduled) {
                loggedAtMs = Clock.SYSTEM.monotonicMs();
                schedule();
            }
        } else if (view.leader() != PartitionView.NO_LEADER && RecopyRules.isComplete(view, nodeId)) {
            partition.followerSide().setMayLackRecords(false);
        }
        return holds;
    }

    /** Without eligible leader replicas, the last in-sync replica is elected after a crash as if nothing had happened. */
    private boolean isInDoubt(Partition partition, PartitionView view) {
        boolean canHandOver = !view.directoryOf(nodeId).equals(Uuid.ZERO_UUID); // from metadata version 3.7 on
        return (view.recovering() || partition.followerSide().mayLackRecords())
                && !partition.role().leading()
                && view.inSyncReplicas().size() == 1
                && view.replicas().size() > 1
                && canHandOver;
    }

    /** An unclean election that a setting or an administrator wants does not wait for brokers that are down. */
    private LogElection newElection(Partition partition) {
        boolean waitsForInactive = partition.followerSide().mayLackRecords()
                && !partition.log().settings().replication().uncleanLeaderElection();
        return new LogElection(nodeId, Clock.SYSTEM.monotonicMs() + maxWaitMs.getAsLong(), waitsForInactive);
    }

    private void schedule() {
        isScheduled = !held.isEmpty();
        if (isScheduled) {
            workers.after(ROUND_MS, "comparison of logs", this::round);
        }
    }

    private synchronized void round() {
        try {
            held.keySet().removeIf(Partition::isGone);
            inquiries.entrySet().removeIf(inquiry -> takeAnswers(inquiry.getKey(), inquiry.getValue()));
            Map<Integer, List<Held>> awaited = new TreeMap<>();
            held.forEach((partition, one) -> advance(partition, one)
                    .forEach(id -> awaited.computeIfAbsent(id, none -> new ArrayList<>())
                            .add(one)));
            awaited.forEach(this::ask);
            if (!awaited.isEmpty() && Clock.SYSTEM.monotonicMs() - loggedAtMs >= LOG_EVERY_MS) {
                loggedAtMs = Clock.SYSTEM.monotonicMs();
                LOG.warn(
                        "{} partitions wait for brokers {}, whose logs may be more complete, for at most highwater.election.max.wait.ms={}",
                        held.size(),
                        awaited.keySet(),
                        maxWaitMs.getAsLong());
            }
        } finally {
            schedule();
        }
    }

    /** Returns the brokers whose answers are missing. */
    private List<Integer> advance(Partition partition, Held one) {
        PartitionView view = one.view;
        LogExtent own = partition.followerSide().extent(view.leaderEpoch());
        if (own == null || one.hasWon || one.isHandedOver || !one.request.isDone()) {
            return List.of();
        }
        if (view.inSyncReplicas().size() > 1) {
            one.isHandedOver = true;
            var unused =
                    controlPlane.assignReplicaToDirectory(view.topicId(), view.index(), PartitionView.LOST_DIRECTORY);
            return List.of();
        }
        List<Integer> others = electableOthers(view);
        int chosen = one.election.choose(own, others, brokers, Clock.SYSTEM.monotonicMs());
        List<Integer> missing = one.election.missing(others, brokers);
        if (chosen == LogElection.UNDECIDED) {
            return missing;
        }
        LOG.atLevel(chosen == nodeId && missing.isEmpty() ? Level.DEBUG : Level.WARN)
                .log(
                        "[{}] Broker {} is to lead, with the most complete log: this one ends at {}, the others at {}{}",
                        view.topicPartition(),
                        chosen,
                        own,
                        one.election.answers(),
                        missing.isEmpty() ? "" : "; brokers " + missing + " have not answered");
        if (chosen == nodeId) {
            one.hasWon = true;
            one.again.run();
        } else {
            partition.followerSide().setMayLackRecords(true);
            one.request = takeIntoIsr(view, chosen);
        }
        return List.of();
    }

    private List<Integer> electableOthers(PartitionView view) {
        return view.replicas().stream()
                .filter(id -> {
                    BrokerView broker = controlPlane.image().broker(id);
                    return id != nodeId && broker != null && broker.isOnline(view.directoryOf(id));
                })
                .toList();
    }

    private CompletableFuture<?> takeIntoIsr(PartitionView view, int chosen) {
        List<IsrChangeRequest.Member> members = Stream.of(nodeId, chosen)
                .map(id -> new IsrChangeRequest.Member(id, brokers.brokerEpoch(id)))
                .toList();
        return controlPlane
                .alterPartition(new IsrChangeRequest(
                        view.topicId(), view.index(), view.leaderEpoch(), view.partitionEpoch(), members))
                .toCompletableFuture();
    }

    private void ask(int brokerId, List<Held> waiting) {
        if (brokers.isActive(brokerId) && !inquiries.containsKey(brokerId)) {
            Map<PartitionView, LogElection> asked = waiting.stream()
                    .limit(MAX_PARTITIONS_PER_INQUIRY)
                    .collect(Collectors.toMap(one -> one.view, one -> one.election));
            inquiries.put(brokerId, new Inquiry(asked, new LogInquiry(peers, brokerId, asked.keySet()).ask()));
        }
    }

    /** Returns whether the inquiry has ended. */
    private static boolean takeAnswers(int brokerId, Inquiry inquiry) {
        if (!inquiry.answers.isComplete()) {
            return false;
        }
        if (inquiry.answers.succeeded()) {
            inquiry.answers
                    .result()
                    .forEach((view, log) ->
                            Objects.requireNonNull(inquiry.asked.get(view)).onAnswer(brokerId, log));
        } else {
            LOG.debug("Broker {} is asked again for the ends of its logs", brokerId, inquiry.answers.cause());
        }
        return true;
    }
}
