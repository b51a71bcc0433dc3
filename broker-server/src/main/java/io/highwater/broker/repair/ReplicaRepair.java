package io.highwater.broker.repair;

import io.highwater.broker.config.AcceptedLoss;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.recopy.RecopyOutcome;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.RepairRules;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.repair.Hole;
import io.highwater.storage.repair.RepairAbortedException;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The attempts to repair one replica, until it has no known damage. For the thread of repairs. */
final class ReplicaRepair {
    /** Other replicas may be starting, or repairing themselves. So a failure is reported only after this time. */
    private static final long REPORT_AFTER_MS = 3_000;

    /** Further ranges are named once these are repaired or given up. */
    private static final int MAX_NAMED = 200;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    private final Partition partition;
    private final PartitionLog log;
    private final RepairServices services;
    private final int nodeId;
    private final long sinceMs;

    /** By segment. As long as no replica has these offsets, the segment is not read again. */
    private final Map<Long, List<Hole>> missing = new TreeMap<>();

    private String reported = "";

    // Of the current attempt.
    private final Set<RepairRules.Shortfall> shortfalls = EnumSet.noneOf(RepairRules.Shortfall.class);
    private final Set<String> reasons = new TreeSet<>();
    private List<PeerLog> peers = List.of();

    ReplicaRepair(Partition partition, RepairServices services) {
        this.partition = partition;
        this.log = partition.log();
        this.services = services;
        this.nodeId = services.config().current().nodeId();
        this.sinceMs = services.clock().monotonicMs();
    }

    /** Any thread. Lets another replica lead, if this one does and the rules say so. */
    void handOverIfDue(boolean isFirstAttempt) {
        if (log.damage().list().stream()
                .anyMatch(damage -> !damage.isEmpty()
                        && RepairRules.handsOver(isFirstAttempt, damage.endOffset(), partition.highWatermark()))) {
            services.partitions().handOverLeadership(partition);
        }
    }

    /** Repairs what can be repaired now, and reports the rest. */
    void attempt() {
        PartitionView view = view();
        if (view == null) {
            return;
        }
        shortfalls.clear();
        reasons.clear();
        peers = view.replicas().stream()
                .filter(id -> id != nodeId)
                .<PeerLog>map(id -> new FetchedPeerLog(id, isActive(id), partition, services.requests()))
                .toList();
        List<Long> segments = log.damage().list().stream()
                .map(Damage::segmentBaseOffset)
                .distinct()
                .sorted()
                .toList();
        missing.keySet().retainAll(segments);
        segments.forEach(this::repair);
        if (partition.isGone() || (missing.isEmpty() && reasons.isEmpty())) {
            return;
        }
        handOverIfDue(false);
        try {
            continueWithoutRanges();
        } catch (IOException e) {
            LOG.debug("[{}] The repair has ended early", partition.topicPartition(), e);
        }
    }

    private void repair(long baseOffset) {
        PeerCopies copies = copies();
        try {
            if (isAvailable(baseOffset, missing.getOrDefault(baseOffset, List.of()), copies)) {
                partition.cleaning().repairing().with(baseOffset, segment -> {
                    List<Hole> holes = segment.holes();
                    if (isAvailable(baseOffset, holes, copies)) {
                        segment.rewrite(copies, services.clock().wallMs());
                        services.events().onRewritten(partition, baseOffset, holes, copies);
                    }
                });
            }
        } catch (RepairAbortedException e) {
            reasons.add(e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.debug("[{}] Segment {} cannot be written anew", partition.topicPartition(), baseOffset, e);
            reasons.add("segment " + baseOffset + " cannot be written anew: " + e);
            shortfalls.add(RepairRules.Shortfall.UNFIT);
        }
    }

    private boolean isAvailable(long baseOffset, List<Hole> holes, PeerCopies copies) throws IOException {
        List<Hole> parts = copies.missingOf(holes);
        if (parts.isEmpty()) {
            missing.remove(baseOffset);
            return true;
        }
        missing.put(baseOffset, parts);
        shortfalls.addAll(copies.shortfalls());
        reasons.addAll(peers.isEmpty() ? Set.of("there is no other replica") : copies.reasons());
        return false;
    }

    private void continueWithoutRanges() throws IOException {
        Map<Integer, Errors> verified =
                shortfalls.contains(RepairRules.Shortfall.UNFIT) ? verifyInSyncPeers() : Map.of();
        switch (RepairRules.next(shortfalls, mayCopyFrom(verified))) {
            case WAIT -> report("Waits for a good copy of offsets ", List.of());
            case REPORT_LOSS -> report("No replica has a good copy of offsets ", allMissing());
            case COPY_ANEW -> {
                verified.values().removeIf(error -> error != Errors.KAFKA_STORAGE_ERROR);
                copyAnew(verified.keySet());
            }
        }
    }
    /** A replica that cannot be verified now may be whole, and so counts as silent. */
    private Map<Integer, Errors> verifyInSyncPeers() throws IOException {
        Map<Integer, Errors> verified = new HashMap<>();
        for (PeerLog peer : peers) {
            PartitionView view = view();
            if (view != null && view.inSyncReplicas().contains(peer.brokerId())) {
                verified.put(peer.brokerId(), copies().verify(peer, partition.highWatermark()));
            }
            Errors error = verified.get(peer.brokerId());
            if (error != Errors.KAFKA_STORAGE_ERROR && error != Errors.CORRUPT_MESSAGE) {
                shortfalls.add(RepairRules.Shortfall.SILENT);
            }
        }
        return verified;
    }

    /** The log is copied from the leader, which must be undamaged, or know of its damage and so hand over. */
    private boolean mayCopyFrom(Map<Integer, Errors> verified) {
        int leaderId = partition.role().leaderId();
        Collection<Errors> ofLeaders = leaderId == nodeId
                ? verified.values()
                : List.of(verified.getOrDefault(leaderId, Errors.LEADER_NOT_AVAILABLE));
        return verified.containsValue(Errors.NONE)
                && ofLeaders.stream().allMatch(error -> error == Errors.NONE || error == Errors.KAFKA_STORAGE_ERROR);
    }

    private void copyAnew(Set<Integer> damagedPeers) {
        PartitionView view = view();
        if (view == null) {
            return;
        }
        String obstacle = "another replica goes first";
        if (RepairRules.isNextToCopy(nodeId, damagedPeers)
                && view.replicas().stream().noneMatch(id -> id != nodeId && view.isHandedOver(id) && isActive(id))) {
            RecopyOutcome outcome = services.partitions()
                    .copyAnew(
                            partition, "it has damage that cannot be repaired in place: " + String.join("; ", reasons))
                    .await();
            if (outcome == RecopyOutcome.STARTED) {
                return;
            }
            obstacle = outcome == RecopyOutcome.NO_ROOM ? "the disk has no room" : "no other replica is in sync";
        }
        services.partitions().handOverLeadership(partition); // nobody can copy from this one
        reportOnce("Waits to copy its damaged log anew: " + obstacle, List.of());
    }

    private void report(String verdict, List<Hole> lost) {
        String why = String.join("; ", reasons);
        List<Hole> holes = allMissing();
        if (holes.isEmpty()) {
            reportOnce("Cannot be repaired now: " + why, lost);
            return;
        }
        List<Hole> named = holes.stream().limit(MAX_NAMED).toList();
        String entries = named.stream().map(hole -> lossOf(hole).toString()).collect(Collectors.joining(",", "[", "]"));
        reportOnce(
                verdict + named + (holes.size() > MAX_NAMED ? " and more: " : ": ") + why
                        + ". Readers stop there, and the damaged files stay. To give these records up:"
                        + " kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type brokers --entity-default --add-config '"
                        + AcceptedLoss.SETTING + "=" + entries + "'",
                lost);
    }

    private void reportOnce(String text, List<Hole> lost) {
        if (!text.equals(reported)
                && (peers.isEmpty() || services.clock().monotonicMs() - sinceMs >= REPORT_AFTER_MS)) {
            reported = text;
            services.events().onUnrepaired(partition, text, lost);
        }
    }

    private List<Hole> allMissing() {
        return missing.values().stream().flatMap(List::stream).toList();
    }

    private PeerCopies copies() {
        List<AcceptedLoss> accepted = services.config().current().getList(AcceptedLoss.SETTING).stream()
                .flatMap(entry -> AcceptedLoss.parse(entry).stream())
                .toList();
        return new PeerCopies(log, peers, hole -> accepted.stream().anyMatch(loss -> loss.covers(lossOf(hole))));
    }

    private AcceptedLoss lossOf(Hole hole) {
        return new AcceptedLoss(
                partition.topicPartition().toString(),
                hole.firstOffset(),
                hole.endOffset() - 1,
                partition.topicId().toString());
    }

    private boolean isActive(int brokerId) {
        return new ImageMembership(services.image()).isActive(brokerId);
    }

    private @Nullable PartitionView view() {
        TopicPartition name = partition.topicPartition();
        return partition.isGone() ? null : services.image().get().partition(name.topic(), name.partition());
    }
}
