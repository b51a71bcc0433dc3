package io.highwater.broker.repair;

import io.highwater.broker.config.AcceptedLoss;
import io.highwater.broker.disk.DiskFull;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.recopy.RecopyOutcome;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.RepairRules;
import io.highwater.replication.RepairRules.Verdict;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.repair.Hole;
import io.highwater.storage.repair.RepairAbortedException;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The attempts to repair one replica, until it has no known damage. For the thread of repairs. */
final class ReplicaRepair {
    /** Other replicas may be starting, or repairing themselves. So a failure is reported only after this time. */
    private static final long REPORT_AFTER_MS = 3_000;

    /** Further ranges are named once these are repaired or given up. */
    private static final int MAX_NAMED = 200;

    private static final String WAITS_TO_COPY = "Waits to copy its damaged log anew: ";
    private static final String NO_ROOM = "the disk has no room";

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    private final Partition partition;
    private final PartitionLog log;
    private final RepairServices services;
    private final Surroundings around;
    private final int nodeId;
    private final long sinceMs;

    /** By segment. As long as no replica has these offsets, the segment is not read again. */
    private final Map<Long, List<Hole>> missing = new TreeMap<>();

    private final HandOvers handOvers;
    private String reported = "";

    /** Whether all was ready for a new copy, except the disk. */
    private boolean lacksRoomToCopy;

    // Of the current attempt.
    private final Set<RepairRules.Shortfall> shortfalls = EnumSet.noneOf(RepairRules.Shortfall.class);
    private final Set<String> reasons = new TreeSet<>();
    private List<PeerLog> peers = List.of();

    ReplicaRepair(Partition partition, RepairServices services, Surroundings around) {
        this.around = around;
        this.handOvers = new HandOvers(partition, around);
        this.partition = partition;
        this.log = partition.log();
        this.services = services;
        this.nodeId = services.config().current().nodeId();
        this.sinceMs = services.clock().monotonicMs();
    }

    /** Any thread. Lets another replica lead, if this one does and the rules say so. */
    void handOverIfDue() {
        handOvers.ifDue();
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
                .map(around::peer)
                .toList();
        List<Long> segments = log.damage().list().stream()
                .map(Damage::segmentBaseOffset)
                .distinct()
                .sorted()
                .toList();
        missing.keySet().retainAll(segments);
        segments.forEach(this::repair);
        if (partition.isGone() || log.damage().isEmpty() || (missing.isEmpty() && reasons.isEmpty())) {
            return;
        }
        handOverIfDue();
        try {
            continueWithoutRanges();
        } catch (IOException e) {
            LOG.debug("[{}] The repair has ended early", partition.topicPartition(), e);
        }
    }

    private void repair(long baseOffset) {
        try {
            PeerCopies copies = copies();
            List<Hole> parts = copies.missingOf(missing.getOrDefault(baseOffset, List.of()));
            if (parts.isEmpty()) {
                missing.remove(baseOffset);
                copies = copies();
                parts = partition.cleaning().repairing().rewrite(baseOffset, copies);
            }
            if (parts.isEmpty()) {
                services.events().onRewritten(partition, baseOffset, copies);
                return;
            }
            missing.put(baseOffset, parts);
            shortfalls.addAll(copies.shortfalls());
            reasons.addAll(peers.isEmpty() ? Set.of("there is no other replica") : copies.reasons());
        } catch (RepairAbortedException e) {
            reasons.add(e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.debug("[{}] Segment {} cannot be written anew", partition.topicPartition(), baseOffset, e);
            reasons.add("segment " + baseOffset + " cannot be written anew: " + e);
            if (!DiskFull.causes(e)) {
                shortfalls.add(RepairRules.Shortfall.UNFIT);
            }
        }
    }

    private void continueWithoutRanges() throws IOException {
        if (lacksRoomToCopy && !partition.role().leading() && !around.hasRoomToCopy()) {
            reportOnce(WAITS_TO_COPY + NO_ROOM, List.of());
            return; // it would read the logs of the others in vain
        }
        lacksRoomToCopy = false;
        Map<Integer, Verdict> verdicts =
                shortfalls.contains(RepairRules.Shortfall.UNFIT) ? verifyInSyncPeers() : Map.of();
        switch (RepairRules.next(
                shortfalls, RepairRules.mayCopy(nodeId, partition.role().leaderId(), verdicts))) {
            case WAIT -> report("Waits for a good copy of offsets ", List.of());
            case REPORT_LOSS -> report("No replica has a good copy of offsets ", allMissing());
            case COPY_ANEW -> {
                verdicts.values().removeIf(verdict -> verdict != Verdict.KNOWN_DAMAGE);
                copyAnew(verdicts.keySet());
            }
        }
    }

    /** A replica that cannot be verified now may be whole, and so counts as silent. */
    private Map<Integer, Verdict> verifyInSyncPeers() throws IOException {
        Map<Integer, Verdict> verdicts = new HashMap<>();
        for (PeerLog peer : peers) {
            PartitionView view = view();
            if (view != null && view.inSyncReplicas().contains(peer.brokerId())) {
                verdicts.put(peer.brokerId(), copies().verify(peer, partition.highWatermark()));
            }
            Verdict verdict = verdicts.get(peer.brokerId());
            if (verdict != Verdict.KNOWN_DAMAGE && verdict != Verdict.UNKNOWN_DAMAGE) {
                shortfalls.add(RepairRules.Shortfall.SILENT);
            }
        }
        return verdicts;
    }

    private void copyAnew(Set<Integer> damagedPeers) {
        PartitionView view = view();
        if (view == null) {
            return;
        }
        String obstacle = "another replica goes first";
        if (RepairRules.isNextToCopy(nodeId, damagedPeers)
                && view.replicas().stream()
                        .noneMatch(id -> id != nodeId && view.isHandedOver(id) && around.isActive(id))) {
            RecopyOutcome outcome =
                    around.copyAnew("it has damage that cannot be repaired in place: " + String.join("; ", reasons));
            if (outcome == RecopyOutcome.STARTED) {
                return;
            }
            lacksRoomToCopy = outcome == RecopyOutcome.NO_ROOM;
            obstacle = lacksRoomToCopy ? NO_ROOM : "no other replica is in sync";
        }
        boolean unused = around.handOver(); // nobody can copy from this one
        reportOnce(WAITS_TO_COPY + obstacle, List.of());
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
                verdict + named + (holes.size() > MAX_NAMED ? " and more: " : ": ") + why + unfitLosses(holes)
                        + ". Readers stop there, and the damaged files stay. To give these records up:"
                        + " kafka-configs.sh --bootstrap-server HOST:PORT --alter --entity-type brokers --entity-default --add-config '"
                        + AcceptedLoss.SETTING + "=" + entries + "'",
                lost);
    }

    /** Tells an operator who has accepted other offsets, or those of another topic id, why nothing happens. */
    private String unfitLosses(List<Hole> holes) {
        List<AcceptedLoss> unfit = acceptedLosses().stream()
                .filter(loss ->
                        loss.partition().equals(partition.topicPartition().toString()))
                .filter(loss -> holes.stream().map(this::lossOf).noneMatch(loss::covers))
                .limit(MAX_NAMED)
                .toList();
        return unfit.isEmpty() ? "" : "; the accepted losses " + unfit + " do not cover them";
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

    private List<AcceptedLoss> acceptedLosses() {
        return services.config().current().getList(AcceptedLoss.SETTING).stream()
                .flatMap(entry -> AcceptedLoss.parse(entry).stream())
                .toList();
    }

    private PeerCopies copies() {
        List<AcceptedLoss> accepted = acceptedLosses();
        return new PeerCopies(log, peers, hole -> accepted.stream().anyMatch(loss -> loss.covers(lossOf(hole))));
    }

    private AcceptedLoss lossOf(Hole hole) {
        return new AcceptedLoss(
                partition.topicPartition().toString(),
                hole.firstOffset(),
                hole.endOffset() - 1,
                partition.topicId().toString());
    }

    private @Nullable PartitionView view() {
        TopicPartition name = partition.topicPartition();
        return partition.isGone() ? null : services.image().get().partition(name.topic(), name.partition());
    }
}
