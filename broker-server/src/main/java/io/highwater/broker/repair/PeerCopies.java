package io.highwater.broker.repair;

import io.highwater.replication.OfferedBatch;
import io.highwater.replication.RepairRules;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.repair.BatchSource;
import io.highwater.storage.repair.Hole;
import java.io.IOException;
import java.lang.annotation.Target;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Collects the batches of a hole from the other replicas, each of which may have only a part. For one attempt. */
final class PeerCopies implements BatchSource {
    private static final int READ_BYTES = 1 << 20;

    private final PartitionLog log;
    private final List<PeerLog> peers;
    private final Predicate<Hole> isAccepted;

    private final List<Hole> filled = new ArrayList<>();
    private final Set<Integer> sources = new TreeSet<>();
    private final List<Hole> givenUp = new ArrayList<>();
    private final Set<RepairRules.Shortfall> shortfalls = EnumSet.noneOf(RepairRules.Shortfall.class);
    private final Set<String> reasons = new TreeSet<>();

    /** @param isAccepted whether an operator has accepted that loss */
    PeerCopies(PartitionLog log, List<PeerLog> peers, Predicate<Hole> isAccepted) {
        this.log = log;
        this.peers = peers;
        this.isAccepted = isAccepted;
    }

    /** The parts of these holes that no replica gives, and whose loss was not accepted. */
    List<Hole> missingOf(List<Hole> holes) throws IOException {
        List<Hole> missing = new ArrayList<>();
        Target nowhere = new Target() {
            @Override
            public void onBatches(ByteBuffer batches) {}

            @Override
            public void onLoss(Hole lost) {}

            @Override
            public void onMissing(Hole part) {
                missing.add(part);
            }
        };
        for (Hole hole : holes) {
            fill(hole, nowhere);
        }
        return missing;
    }

    @Override
    public void fill(Hole hole, Target target) throws IOException {
        filled.add(hole);
        Hole rest = hole;
        while (startOf(rest) < rest.endOffset()) {
            long next = copyStart(rest, target);
            if (next < 0) {
                Hole part = new Hole(startOf(rest), nextAvailable(rest));
                if (isAccepted.test(part)) {
                    target.onLoss(part);
                    givenUp.add(part);
                } else {
                    target.onMissing(part);
                }
                next = part.endOffset();
            }
            rest = new Hole(next, hole.endOffset());
        }
    }

    /** Copies the first batches of a hole from any replica. Returns their end, or -1 if none has them. */
    private long copyStart(Hole hole, Target target) throws IOException {
        Map<Integer, PeerLog.Read> useless = new HashMap<>();
        long start = startOf(hole);
        for (PeerLog peer : peers) {
            PeerLog.Read read = peer.read(start, READ_BYTES);
            List<OfferedBatch> offered =
                    read.batches().stream().map(this::offer).toList();
            if (!offered.isEmpty()) {
                // The log may start inside a batch.
                long first = Math.max(
                        hole.firstOffset(), Math.min(start, offered.get(0).firstOffset()));
                int count = RepairRules.usable(offered, first, hole.endOffset(), fit(hole));
                if (count > 0) {
                    int sizeBytes = read.batches().stream()
                            .limit(count)
                            .mapToInt(RecordBatch::sizeInBytes)
                            .sum();
                    target.onBatches(read.bytes().slice(0, sizeBytes));
                    sources.add(peer.brokerId());
                    return offered.get(count - 1).endOffset();
                }
            }
            useless.put(peer.brokerId(), read);
        }
        useless.forEach((brokerId, read) -> {
            shortfalls.add(read.shortfall());
            reasons.add("broker " + brokerId + " " + read.reason());
        });
        return -1;
    }

    /** The first offset behind the start of a hole for which a replica has a batch; the hole's end if there is none. */
    private long nextAvailable(Hole hole) throws IOException {
        long next = hole.endOffset();
        RepairRules.Fit fit = fit(hole);
        if (fit == RepairRules.Fit.ANY || (fit == RepairRules.Fit.COMPLETE && !isCompacted())) {
            for (PeerLog peer : peers) {
                next = nextAvailable(peer, startOf(hole), next);
            }
        }
        return next;
    }

    /** No request tells where the damage of another replica ends. So the steps double, and then halve. */
    private static long nextAvailable(PeerLog peer, long start, long end) throws IOException {
        long bad = start;
        long good = end;
        while (good - bad > 1) {
            long offset = bad + Math.min(bad - start + 1, (good - bad) / 2);
            List<RecordBatch> found = peer.read(offset, 1).batches();
            if (!found.isEmpty()
                    && found.get(0).baseOffset() > bad
                    && found.get(0).baseOffset() <= offset) {
                good = found.get(0).baseOffset();
            } else {
                bad = offset;
            }
        }
        return good;
    }

    /** Reads all committed records of a replica. */
    RepairRules.Verdict verify(PeerLog peer, long highWatermark) throws IOException {
        PeerLog.Read bounds = peer.read(highWatermark, 1);
        if (bounds.error() != Errors.NONE) {
            return bounds.verdictIfUseless();
        }
        long offset = Math.max(log.localStartOffset(), bounds.logStartOffset());
        while (offset < bounds.highWatermark()) {
            PeerLog.Read read = peer.read(offset, READ_BYTES);
            // Only offsets count: this replica's history of epochs may be what is damaged.
            List<OfferedBatch> offered = read.batches().stream()
                    .map(batch -> new OfferedBatch(batch.baseOffset(), batch.nextOffset(), -1, -1, true))
                    .toList();
            boolean mayHaveGaps = isCompacted() || offset < compactedBelow();
            int count = offered.isEmpty()
                    ? 0
                    : RepairRules.usable(
                            offered,
                            Math.min(offset, offered.get(0).firstOffset()),
                            Long.MAX_VALUE,
                            mayHaveGaps ? RepairRules.Fit.ANY : RepairRules.Fit.COMPLETE);
            if (count == 0 || offered.get(count - 1).endOffset() <= offset) {
                return read.verdictIfUseless();
            }
            offset = offered.get(count - 1).endOffset();
        }
        return RepairRules.Verdict.WHOLE;
    }

    private OfferedBatch offer(RecordBatch batch) {
        Integer count = batch.countOrNull();
        int epoch = batch.partitionLeaderEpoch();
        int ownEpoch = log.epochAt(batch.lastOffset());
        // Old formats have no epochs, and the history may begin after the log.
        return new OfferedBatch(
                batch.baseOffset(),
                batch.nextOffset(),
                epoch,
                epoch == -1 || ownEpoch == -1 ? epoch : ownEpoch,
                count == null ? !isCompacted() : count == batch.nextOffset() - batch.baseOffset());
    }

    private RepairRules.Fit fit(Hole hole) {
        long start = startOf(hole);
        return RepairRules.fit(
                isCompacted(), start < compactedBelow(), isAccepted.test(new Hole(start, hole.endOffset())));
    }

    private boolean isCompacted() {
        return log.settings().compaction().compact();
    }

    private long compactedBelow() {
        return Math.max(log.firstDirtyOffset(), log.damage().gapsBelow());
    }

    private long startOf(Hole hole) {
        return Math.max(hole.firstOffset(), log.localStartOffset());
    }

    /** The holes that were asked for. */
    List<Hole> filled() {
        return filled;
    }

    /** The brokers that have given batches. */
    Set<Integer> sources() {
        return sources;
    }

    /** What {@link #fill} has given up. */
    List<Hole> givenUp() {
        return givenUp;
    }

    /** Why the replicas have not given what is missing. */
    Set<RepairRules.Shortfall> shortfalls() {
        return shortfalls;
    }

    /** The same in words. */
    Set<String> reasons() {
        return reasons;
    }
}
