package io.highwater.broker.replicas.recovery;

import io.highwater.replication.recovery.CopyRules.Verdict;
import io.highwater.replication.recovery.OfferedBatch;
import io.highwater.replication.recovery.RepairRules;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.repair.RepairAbortedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads all committed records of another replica, before this one gives up its own log. For the thread of verifications. */
final class SourceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SourceCheck.class);
    private static final long PROGRESS_MS = 30_000;

    /** A broker that is asked for a gap again checks its log. If it still serves the gap then, it has compacted there. */
    private static final long GAP_DOUBT_MS = 4_000;

    private final SharedLog log;
    private final Clock clock;

    /** By broker: where its log was damaged. That is asked first, which costs little and makes the broker check it. */
    private final Map<Integer, Long> damagedAt = new HashMap<>();

    /** By broker: a gap that this replica cannot explain. */
    private final Map<Integer, Gap> gaps = new HashMap<>();

    private record Gap(long offset, long seenAtMs) {}

    SourceCheck(SharedLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** @param highWatermark of this replica */
    Verdict verify(PeerLog peer, long highWatermark) throws RepairAbortedException {
        Long suspect = damagedAt.get(peer.brokerId());
        if (suspect != null && peer.read(suspect, 1).isDamaged()) {
            return Verdict.DAMAGED;
        }
        damagedAt.remove(peer.brokerId());
        PeerLog.Read bounds = peer.read(highWatermark, 1);

        if (bounds.error() != Errors.NONE) {
            return bounds.verdictIfUseless();
        }
        Gap gap = gaps.get(peer.brokerId());
        boolean hasCompacted = log.settings().compaction().compact()
                || (gap != null && clock.monotonicMs() - gap.seenAtMs >= GAP_DOUBT_MS);
        long toldAtMs = clock.monotonicMs();
        long offset = Math.max(log.localStartOffset(), bounds.logStartOffset());
        while (offset < bounds.highWatermark()) {
            PeerLog.Read read = peer.read(offset, PeerLog.READ_BYTES);
            long next = endOfGoodBatches(read, offset, hasCompacted || offset < PeerCopies.compactedBelow(log));
            if (next <= offset) {
                damagedAt.put(peer.brokerId(), offset);
                if (endOfGoodBatches(read, offset, true) <= offset) {
                    gaps.remove(peer.brokerId());
                    return read.verdictIfUseless();
                }
                if (gap == null || gap.offset != offset) {
                    gaps.put(peer.brokerId(), new Gap(offset, clock.monotonicMs()));
                }
                return Verdict.SILENT;
            }
            offset = next;
            if (clock.monotonicMs() - toldAtMs >= PROGRESS_MS) {
                toldAtMs = clock.monotonicMs();
                LOG.info(
                        "[{}] Has verified the log of broker {} up to offset {} of {}",
                        log.topicPartition(),
                        peer.brokerId(),
                        offset,
                        bounds.highWatermark());
            }
        }
        return Verdict.WHOLE;
    }

    /** Only offsets count: this replica's history of epochs may be what is damaged. */
    private static long endOfGoodBatches(PeerLog.Read read, long offset, boolean mayHaveGaps) {
        List<OfferedBatch> offered = read.batches().stream()
                .map(batch -> new OfferedBatch(batch.baseOffset(), batch.nextOffset(), -1, -1, true))
                .toList();
        if (offered.isEmpty()) {
            return offset;
        }
        int count = RepairRules.usable(
                offered,
                Math.min(offset, offered.get(0).firstOffset()),
                Long.MAX_VALUE,
                mayHaveGaps ? RepairRules.Fit.ANY : RepairRules.Fit.COMPLETE);
        return count == 0 ? offset : offered.get(count - 1).endOffset();
    }
}
