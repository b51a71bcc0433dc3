package io.highwater.storage.log;

import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds the producers' state from the newest snapshot and the batches behind it. */
final class ProducerStateRebuild {
    private static final Logger log = LoggerFactory.getLogger(ProducerStateRebuild.class);

    private ProducerStateRebuild() {}

    /** For a start after a clean shutdown without a snapshot: there were no producers, and nothing is read. */
    static void beginWithoutProducers(ProducerStates producers, SegmentList segments, long logEnd) {
        for (Segment segment : lastTwo(segments)) {
            producers.advanceEndOffset(segment.baseOffset());
            tryToTakeSnapshot(producers, false);
        }
        endAt(producers, logEnd);
    }

    /** Loads the newest snapshot, replays the batches up to {@code logEnd}, and takes snapshots for the next start. Returns where the replay began. */
    static long rebuild(
            ProducerStates producers, SegmentList segments, long logStart, long logEnd, boolean compacted, long nowMs)
            throws IOException {
        producers.reload(logStart, logEnd, nowMs);
        forgetCompactedTransactions(producers, segments, compacted);
        long replayedFrom = producers.endOffset();
        if (replayedFrom < logEnd) {
            List<Segment> lastTwo = lastTwo(segments);
            for (Segment segment : segments.from(producers.endOffset())) {
                if (segment.baseOffset() >= logEnd) {
                    break;
                }
                long start = Math.max(segment.baseOffset(), Math.max(producers.endOffset(), logStart));
                producers.advanceEndOffset(start);
                if (lastTwo.contains(segment)) {
                    tryToTakeSnapshot(producers, false);
                }
                SegmentBatches.forEach(segment, start, logEnd, producers::replay);
            }
        }
        endAt(producers, logEnd);
        return replayedFrom;
    }

    /**
     * A snapshot may be older than a compaction, which removes a marker once all batches of its transaction are gone.
     * Such a transaction would stay open forever.
     *
     * @param compacted whether the log is known to be compacted; if not, it is not searched for a transaction whose start
     *     retention has deleted, which may mean all of it
     */
    private static void forgetCompactedTransactions(ProducerStates producers, SegmentList segments, boolean compacted)
            throws IOException {
        for (Map.Entry<Long, Long> open : producers.openTransactions().entrySet()) {
            long firstOffset = open.getKey();
            long producerId = open.getValue();
            if ((compacted || segments.floor(firstOffset) != null)
                    && !hasBatch(segments, producerId, firstOffset, producers.endOffset())) {
                producers.forgetTransaction(producerId);
            }
        }
    }

    private static boolean hasBatch(SegmentList segments, long producerId, long start, long end) throws IOException {
        try {
            for (Segment segment : segments.from(start)) {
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

    private static List<Segment> lastTwo(SegmentList segments) {
        List<Segment> all = segments.all();
        return all.subList(Math.max(0, all.size() - 2), all.size());
    }
}
