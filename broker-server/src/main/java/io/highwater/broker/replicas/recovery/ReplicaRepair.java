package io.highwater.broker.replicas.recovery;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DiskFull;
import io.highwater.broker.partition.Partition;
import io.highwater.replication.recovery.CopyRules;
import io.highwater.replication.recovery.CopyRules.Verdict;
import io.highwater.replication.recovery.RepairRules;
import io.highwater.replication.recovery.RepairRules.Outcome;
import io.highwater.replication.recovery.RepairRules.Shortfall;
import io.highwater.scheduling.Clock;
import io.highwater.storage.damage.AsideBatches;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.repair.Hole;
import io.highwater.storage.repair.RepairAbortedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The attempts to repair one open log. The thread of repairs makes them; between two, the thread that applies images
 * reports what is left.
 *
 * <p>Before it gives up an offset, the broker looks for each batch in the other replicas and in its quarantine. It
 * waits for any broker that the controller counts as running. A Highwater broker tells where its corruption ends; any
 * other source is asked offset by offset, up to 2,000 for a segment. Beyond that, only the operator can give the range
 * up, and good batches between two corrupt ranges of that source may be missed. A segment is repaired whole or not at
 * all. Aborts that {@code .txnindex} still lists are restored.
 *
 * <p>Without the operator, unwritten offsets and deleted oldest segments are given up when all other replicas are
 * online and have said for 10 s that they lack them. Deleted segments of a compacted topic, an internal topic, or a
 * tiered log with older records in the store always wait for the operator. A broker that still has a deleted segment
 * open writes it again.
 *
 * <p>Limits: if all replicas crash and each has zeros in other places above its stored high watermark, each log ends at
 * its zeros. The rest is quarantined, but not put together again. A repair does not read what other brokers have
 * quarantined, and may miss a replica whose whole log lies within the corrupt range. If all replicas are corrupt and
 * have compacted differently, the operator must accept a loss.
 */
final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    private final Partition partition;
    private final SharedLog log;
    private final RepairEvents events;
    private final AcceptedLosses losses;
    private final SourceCheck sources;
    private final RepairReports reports;

    /** By segment. As long as no replica has these offsets, the segment is not read again. */
    private final Map<Long, List<Hole>> missing = new TreeMap<>();

    // Of the last attempt.
    private final Set<Shortfall> shortfalls = EnumSet.noneOf(Shortfall.class);
    private final Set<String> reasons = new TreeSet<>();
    private Outcome outcome = Outcome.NOTHING_MISSING;

    ReplicaRepair(Partition partition, LiveConfig config, RepairEvents events, Clock clock) {
        this.partition = partition;
        this.log = partition.log();
        this.events = events;
        this.losses = new AcceptedLosses(partition, config);
        this.sources = new SourceCheck(log, clock);
        this.reports = new RepairReports(partition, events, losses);
    }

    Partition partition() {
        return partition;
    }

    /**
     * Repairs what can be repaired now.
     *
     * @param aside what was cut off this log earlier
     * @param mayGiveUp whether offsets that a crash has left unwritten, and deleted {@link OldestSegments}, are
     *     given up if no source has them
     */
    Outcome attempt(List<PeerLog> peers, @Nullable AsideFiles aside, boolean mayGiveUp) {
        shortfalls.clear();
        reasons.clear();
        AsideBatches kept = aside == null
                ? null
                : AsideBatches.of(aside, new TopicIdPartition(partition.topicId(), partition.topicPartition()));
        Predicate<Hole> isAccepted = losses.now();
        Predicate<Hole> mayBeSkipped = hole -> mayGiveUp && isUnwritten(hole);
        List<PeerLog> all = new ArrayList<>(peers);
        if (log.settings().tiering().enabled()) {
            all.add(new StoreLog(partition));
        }
        Supplier<PeerCopies> newCopies = () -> new PeerCopies(log, all, kept, isAccepted, mayBeSkipped);
        passDeletedSegments(newCopies.get(), mayGiveUp);
        List<Long> segments = log.damage().list().stream()
                .map(Damage::segmentBaseOffset)
                .distinct()
                .sorted()
                .toList();
        missing.keySet().retainAll(segments);
        segments.forEach(segment -> repair(segment, newCopies));
        if (peers.isEmpty() && !missing.isEmpty()) {
            reasons.add("there is no other replica");
        }
        outcome = missing.isEmpty() && shortfalls.isEmpty() ? Outcome.NOTHING_MISSING : RepairRules.outcome(shortfalls);
        return outcome;
    }

    /** Reads all committed records of these replicas. */
    Map<Integer, Verdict> verify(List<PeerLog> peers) {
        Map<Integer, Verdict> verdicts = new HashMap<>();
        try {
            for (PeerLog peer : peers) {
                verdicts.put(peer.brokerId(), sources.verify(peer, partition.highWatermark()));
            }
        } catch (RepairAbortedException e) {
            LOG.debug("[{}] The verification has ended early", partition.topicPartition(), e);
        } catch (RuntimeException e) {
            LOG.error("[{}] A verification has failed, and is repeated", partition.topicPartition(), e);
        }
        return verdicts;
    }

    /** @param awayFromOffset see {@link RecoveringReplica#awayFromOffset} */
    void report(CopyRules.Obstacle obstacle, long awayFromOffset) {
        if (partition.isGone()) {
            return;
        }
        if (log.damage().isEmpty() && awayFromOffset >= 0) {
            reports.cannotFollow(whyCopy(awayFromOffset), obstacle);
        } else if (!log.damage().isEmpty() && !reasons.isEmpty()) {
            reports.damaged(
                    outcome,
                    missing.values().stream().flatMap(List::stream).toList(),
                    String.join("; ", reasons),
                    obstacle);
        }
    }

    String whyCopy(long awayFromOffset) {
        return awayFromOffset >= 0
                ? "the leader has compacted records from offset " + awayFromOffset
                        + " on, and may have removed tombstones or transaction markers that this replica needs"
                : "it has damage that cannot be repaired in place: " + String.join("; ", reasons);
    }

    private boolean isUnwritten(Hole hole) {
        return log.damage().list().stream()
                .anyMatch(damage -> damage.isLeftByCrash()
                        && damage.firstOffset() <= hole.firstOffset()
                        && hole.endOffset() <= damage.endOffset());
    }

    /** Writes no segment, so it needs no room on the disk. */
    private void passDeletedSegments(PeerCopies copies, boolean mayGiveUp) {
        try {
            long start = log.logStartOffset();
            long end = copies.lackedUpTo(OldestSegments.deletedIn(log));
            if (end <= start) {
                return;
            }
            if (mayGiveUp && partition.cleaning().repairing().startAt(end)) {
                missing.clear();
                events.onStartedLater(partition, new Hole(start, log.logStartOffset()));
                partition.maintenance().retain(); // a deleted file takes room for as long as it is open
            } else {
                shortfalls.add(Shortfall.LACKS);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("[{}] The oldest segments cannot be checked", partition.topicPartition(), e);
            reasons.add("the oldest segments cannot be checked: " + e);
        }
    }

    private void repair(long baseOffset, Supplier<PeerCopies> newCopies) {
        try {
            PeerCopies copies = newCopies.get();
            List<Hole> parts = copies.missingOf(missing.getOrDefault(baseOffset, List.of()));
            if (parts.isEmpty()) {
                missing.remove(baseOffset);
                copies = newCopies.get();
                parts = partition.cleaning().repairing().rewrite(baseOffset, copies);
            }
            if (parts.isEmpty()) {
                events.onRewritten(partition, baseOffset, copies);
                return;
            }
            missing.put(baseOffset, parts);
            shortfalls.addAll(copies.shortfalls());
            reasons.addAll(copies.reasons());
        } catch (RepairAbortedException e) {
            reasons.add(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            LOG.debug("[{}] Segment {} cannot be written anew", partition.topicPartition(), baseOffset, e);
            reasons.add("segment " + baseOffset + " cannot be written anew: " + e);
            if (!DiskFull.causes(e)) {
                shortfalls.add(Shortfall.UNFIT);
            }
        }
    }
}
