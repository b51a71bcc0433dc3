package io.highwater.broker.recovery;

import io.highwater.replication.RepairRules.Shortfall;
import io.highwater.storage.repair.RepairAbortedException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds where the batches of another replica go on, behind an offset that it has not given. For one attempt. */
final class BatchSearch {
    /** A replica that does not tell where its damage ends is asked for so many single offsets. */
    static final int MAX_BLIND_PROBES = 2_000;

    private final PeerLog peer;
    private int blindProbes;
    private boolean hasAnswered;

    /** The replica has no batch that begins between these two. */
    private long searchedFrom = -1;

    private long searchedTo = -1;

    /** How sure a search is that the replica has no earlier batch. */
    enum Certainty {
        /** It has none. */
        SURE,
        /** It was not asked for each offset, because they are too many. */
        SAMPLED,
        /** It is down, or does not know that the offsets are committed. */
        ABSENT,
        /** It has stopped answering. */
        INTERRUPTED
    }

    /**
     * The result of a search.
     *
     * @param offset of the next batch; the end of the range if none was found
     * @param last the answer with which it has ended
     */
    record Found(long offset, Certainty certainty, PeerLog.Read last) {}

    BatchSearch(PeerLog peer) {
        this.peer = peer;
    }

    PeerLog peer() {
        return peer;
    }

    /** Costs few requests, but may pass over batches between two damaged ranges: the steps double, and then halve. */
    long estimate(long start, long end) throws RepairAbortedException {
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

    /** The first batch that begins behind {@code start} and before {@code end}. */
    Found first(long start, long end) throws RepairAbortedException {
        long offset = searchedFrom <= start && start < searchedTo ? searchedTo : start;
        searchedFrom = start;
        searchedTo = offset;
        PeerLog.Read read = PeerLog.Read.refused(Errors.NONE);
        while (offset < end) {
            read = explain(peer, peer.read(offset, 1), offset);
            if (read.shortfall() == Shortfall.SILENT) {
                boolean isGone = hasAnswered && read.error() != Errors.OFFSET_NOT_AVAILABLE;
                return new Found(end, isGone ? Certainty.INTERRUPTED : Certainty.ABSENT, read);
            }
            hasAnswered = true;
            if (!read.batches().isEmpty()) {
                RecordBatch batch = read.batches().get(0);
                if (batch.baseOffset() > start) {
                    return new Found(Math.min(batch.baseOffset(), end), Certainty.SURE, read);
                }
                offset = Math.max(offset + 1, batch.nextOffset());
            } else if (read.damageEndOffset() > offset) {
                offset = read.damageEndOffset();
            } else if (read.error() == Errors.OFFSET_OUT_OF_RANGE) {
                offset = logStartBetween(offset, end);
            } else if (blindProbes++ < MAX_BLIND_PROBES) {
                offset++;
            } else {
                return new Found(estimate(offset, end), Certainty.SAMPLED, read);
            }
            searchedTo = offset;
        }
        return new Found(end, Certainty.SURE, read);
    }

    /** Tells a replica that lacks an offset from one that is offline, or whose high watermark is behind. */
    static PeerLog.Read explain(PeerLog peer, PeerLog.Read read, long offset) throws RepairAbortedException {
        if (read.error() == Errors.NONE && read.highWatermark() <= offset && !isOutOfRange(peer, offset + 1)) {
            return PeerLog.Read.refused(Errors.OFFSET_NOT_AVAILABLE);
        }
        if (read.error() == Errors.KAFKA_STORAGE_ERROR
                && read.damageEndOffset() < 0
                && !isOutOfRange(peer, Long.MAX_VALUE)) {
            return PeerLog.Read.refused(Errors.REPLICA_NOT_AVAILABLE);
        }
        return read;
    }

    /** A refusal does not tell on which side the log is. Returns {@code end} unless the log has the last offset. */
    private long logStartBetween(long outside, long end) throws RepairAbortedException {
        long inside = end - 1;
        if (inside == outside || isOutOfRange(peer, inside)) {
            return end;
        }
        long below = outside;
        while (inside - below > 1) {
            long middle = below + (inside - below) / 2;
            if (isOutOfRange(peer, middle)) {
                below = middle;
            } else {
                inside = middle;
            }
        }
        return inside;
    }

    private static boolean isOutOfRange(PeerLog peer, long offset) throws RepairAbortedException {
        return peer.read(offset, 1).error() == Errors.OFFSET_OUT_OF_RANGE;
    }
}
