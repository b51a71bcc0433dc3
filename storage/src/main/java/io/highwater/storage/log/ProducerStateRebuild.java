package io.highwater.storage.log;

import io.highwater.storage.codec.FirstOffset;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds the producers' state from the newest snapshot and the batches behind it. */
final class ProducerStateRebuild {
    private static final Logger log = LoggerFactory.getLogger(ProducerStateRebuild.class);

    private ProducerStateRebuild() {}

    /** Loads the newest snapshot, replays the batches up to {@code logEnd}, and takes snapshots for the next start. A marker may be among damaged batches, so the indexes count as damaged for the transactions that are open there. */
    static void rebuild(
            ProducerStates producers,
            LeasedSegments segments,
            KnownDamage damage,
            long logStart,
            long logEnd,
            boolean compacted,
            long nowMs)
            throws IOException {
        producers.reload(logStart, logEnd, nowMs);
        forgetCompactedTransactions(producers, segments, compacted);
        if (producers.endOffset() < logEnd) {
            Deque<Damage> ahead = damage.list().stream()
                    .filter(known -> known.kind() == Damage.Kind.RECORDS
                            && !known.isEmpty()
                            && known.endOffset() > producers.endOffset())
                    .collect(Collectors.toCollection(ArrayDeque::new));
            List<SegmentLease> lastTwo = lastTwo(segments);
            // Without snapshots, each check of a transaction index would read the log from its start.
            boolean hasNoSnapshot = producers.newestSnapshotOffset() == null;
            for (SegmentLease segment : segments.from(producers.endOffset())) {
                if (segment.baseOffset() >= logEnd) {
                    break;
                }
                long start = Math.max(segment.baseOffset(), Math.max(producers.endOffset(), logStart));
                producers.advanceEndOffset(start);
                if (hasNoSnapshot || lastTwo.contains(segment)) {
                    tryToTakeSnapshot(producers, false);
                }
                SegmentBatches.forEach(segment, start, logEnd, batch -> {
                    batch.ensureValid();
                    passOver(ahead, FirstOffset.of(batch), producers, damage);
                    producers.replay(batch);
                    producers.onActive(batch.producerId(), nowMs);
                });
            }
            passOver(ahead, logEnd, producers, damage);
        }
        endAt(producers, logEnd);
    }

    private static void passOver(Deque<Damage> ahead, long offset, ProducerStates producers, KnownDamage damage) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() < offset) {
            damage.doubtTransactions(producers.openTransactions().keySet(), ahead.remove());
        }
    }

    /**
     * A snapshot may be older than a compaction, which removes a marker once all batches of its transaction are gone.
     * Such a transaction would stay open forever.
     *
     * @param compacted whether the log is known to be compacted; if not, it is not searched for a transaction whose start
     *     retention has deleted, which may mean all of it
     */
    private static void forgetCompactedTransactions(
            ProducerStates producers, LeasedSegments segments, boolean compacted) throws IOException {
        for (Map.Entry<Long, Long> open : producers.openTransactions().entrySet()) {
            long firstOffset = open.getKey();
            long producerId = open.getValue();
            if ((compacted || segments.reachesBackTo(firstOffset))
                    && !hasBatch(segments, producerId, firstOffset, producers.endOffset())) {
                producers.forgetTransaction(producerId);
            }
        }
    }

    private static boolean hasBatch(LeasedSegments segments, long producerId, long start, long end) throws IOException {
        try {
            for (SegmentLease segment : segments.from(start)) {
                if (segment.baseOffset() < end
                        && SegmentBatches.anyMatch(segment, start, end, batch -> batch.producerId() == producerId)) {
                    return true;
                }
            }
            return false;
        } catch (DamagedSegmentException e) {
            log.warn("{}; the transaction of producer {} stays open", e.getMessage(), producerId);
            return true;
        }
    }

    private static void endAt(ProducerStates producers, long logEnd) {
        producers.advanceEndOffset(logEnd);
        tryToTakeSnapshot(producers, true);
    }

    /** A snapshot only makes a later start faster, so a full disk must not fail the log. */
    static void tryToTakeSnapshot(ProducerStates producers, boolean fsync) {
        try {
            producers.takeSnapshot(fsync);
        } catch (IOException e) {
            log.warn("Cannot write a producer snapshot, continues without it: {}", e.toString());
        }
    }

    private static List<SegmentLease> lastTwo(LeasedSegments segments) {
        List<SegmentLease> all = segments.all();
        return all.subList(Math.max(0, all.size() - 2), all.size());
    }
}
