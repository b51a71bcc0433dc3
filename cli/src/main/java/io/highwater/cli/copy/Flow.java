package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.NewBatch;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.SourceBatch;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The way of one partition of the source into its lanes. It decides what each fetched chunk means for the copy. The thread
 * that reads calls {@link #take}, and is up to one step ahead of the one that writes. On the hot path.
 */
final class Flow {
    final TopicJob job;
    final TopicIdPartition source;

    /** One, or one for each partition of the target if keys choose among them. */
    final List<Outlet> outlets;

    final long firstMs;

    /** Whether the source may have lost tombstones between an earlier run and this one. */
    private final boolean isLateAtFirst;

    private final long startSinceMs;

    Progress read;
    volatile Progress written;

    /** What its marks have. */
    Progress marked;

    /** Where the committed records of the source ended at {@link #goalMs}, or the range does. */
    private long goal;

    private long goalMs;

    /** The newest end that the source has named. */
    volatile long sourceEnd;

    boolean hasPassedGap;

    volatile Lag lag;

    /**
     * How far a flow is.
     *
     * @param next the offset of the source that follows
     * @param sinceMs all that the source had by then is behind it. {@link #UNREAD} before its first chunk
     */
    record Progress(long next, EpochMark epoch, long sinceMs, boolean hasMissed, boolean isDoubted) {
        static final long UNREAD = -1;
    }

    /** What one chunk adds to each outlet, the point that it then has, and where the source ended when it was asked. */
    record Piece(
            Flow flow,
            Progress progress,
            List<List<NewBatch>> batches,
            List<Mark.Point> ends,
            long highWatermark,
            long askedAtMs) {}

    Flow(TopicJob job, TopicIdPartition source, List<Outlet> outlets, Progress start, long firstMs) {
        this.job = job;
        this.source = source;
        this.outlets = outlets;
        this.firstMs = firstMs;
        this.read = start;
        this.written = start;
        this.marked = start;
        this.startSinceMs = start.sinceMs;
        this.isLateAtFirst = isLate(start);
        this.lag = Lag.unknown(Math.max(firstMs, start.sinceMs));
    }

    /** The partition of its first outlet, which is the only one unless keys choose. */
    TopicIdPartition target() {
        return outlets.getFirst().lane.partition();
    }

    /**
     * While nothing is being read or written.
     *
     * @param atMs before the source has named this end
     */
    void aimAt(long end, long atMs) {
        goal = end;
        goalMs = atMs;
        sourceEnd = end;
        hasPassedGap = false;
        if (read.next >= end) {
            if (isCounting()) {
                throw cannotCount();
            }
            read = new Progress(read.next, read.epoch, atMs, read.hasMissed, read.isDoubted);
            written = read;
        }
    }

    long goal() {
        return goal;
    }

    boolean isBehind() {
        return read.next < Math.max(goal, sourceEnd);
    }

    /** Whether a leader has to confirm the flow's epoch before it takes the chunk. */
    boolean meetsNewEpoch(BatchReader.Chunk chunk) {
        return chunk.last().isKnown() && chunk.last().epoch() != read.epoch.epoch();
    }

    /** @param epochEnd where the epoch of the last batch that was read ends now */
    void onEpochEnd(long epochEnd) {
        if (epochEnd < read.epoch.end()) {
            job.onSourceLoss(source, epochEnd, read.epoch.end());
        }
    }

    /** @param askedAtMs before the fetch was sent */
    Piece take(BatchReader.Chunk chunk, long askedAtMs, boolean follows, BatchReader reader) throws IOException {
        boolean hasGap = chunk.firstGap() < chunk.next() && job.sides.maySourceBeCompacted();
        if (isCounting() && (hasGap || chunk.isDeleted() || !read.epoch.isKnown() || meetsNewEpoch(chunk))) {
            throw cannotCount();
        }
        boolean isDoubted = read.isDoubted || (hasGap && doubts(chunk.firstGap()));
        hasPassedGap |= hasGap;
        boolean misses = chunk.isDeleted() && !job.isPurged();
        if (misses) {
            job.onDeleted(source, chunk.from(), chunk.next());
        }
        for (SourceBatch batch : chunk.batches()) {
            pack(batch, chunk, reader);
        }
        long sinceMs = read.sinceMs == Progress.UNREAD && !chunk.isEmpty() ? askedAtMs : read.sinceMs;
        if (chunk.next() >= goal) {
            if (isCounting()) {
                throw cannotCount();
            }
            sinceMs = Math.max(sinceMs, goalMs);
            if (follows) {
                goal = chunk.stable();
                goalMs = askedAtMs;
                sinceMs = chunk.next() >= goal ? askedAtMs : sinceMs;
            }
        }
        sourceEnd = follows ? chunk.stable() : sourceEnd;
        read = new Progress(
                chunk.next(),
                chunk.last().isKnown() ? chunk.last() : read.epoch,
                sinceMs,
                read.hasMissed || misses,
                isDoubted);
        List<List<NewBatch>> batches = new ArrayList<>();
        List<Mark.Point> ends = new ArrayList<>();
        for (Outlet outlet : outlets) {
            outlet.packer.skipTo(chunk.next());
            batches.add(outlet.packer.take());
            ends.add(new Mark.Point(Math.max(outlet.from, chunk.next()), outlet.packer.sequence()));
        }
        return new Piece(this, read, batches, ends, chunk.highWatermark(), askedAtMs);
    }

    /** On the thread that writes. */
    void onWritten(Piece piece) {
        for (int index = 0; index < outlets.size(); index++) {
            outlets.get(index).written = piece.ends.get(index);
            piece.batches.get(index).forEach(job.tally::add);
        }
        written = piece.progress;
        lag = lag.next(written.next, piece.highWatermark, piece.askedAtMs);
    }

    /** Before the first chunk: the flow begins behind this offset, whose record may have been compacted away. */
    void onGapAtStart(long gap) {
        if (doubts(gap)) {
            read = new Progress(read.next, read.epoch, read.sinceMs, read.hasMissed, true);
            written = read;
        }
    }

    /**
     * Compaction has removed records from this offset on. If they were tombstones, the target keeps their keys. That can
     * only be if the flow has not been at the source's end for {@code delete.retention.ms}.
     */
    private boolean doubts(long gap) {
        if (isLate(read)) {
            job.onLateGap(source, gap, isLateAtFirst && read.sinceMs == startSinceMs);
        }
        return isLate(read);
    }

    private boolean isLate(Progress progress) {
        return progress.sinceMs != Progress.UNREAD
                && Clock.SYSTEM.wallMs() - progress.sinceMs > job.sides.tombstoneMs();
    }

    /** The log is ahead of its mark, so the flow leaves out as many records. That is right only if the source is as it was. */
    private boolean isCounting() {
        return outlets.stream().anyMatch(outlet -> outlet.packer.isCounting());
    }

    private TopicFailure cannotCount() {
        return job.stop("the target has records of " + source.topicPartition() + " from offset " + read.next
                + " on, but its mark is lost and the source may have changed, so nothing tells which");
    }

    private void pack(SourceBatch batch, BatchReader.Chunk chunk, BatchReader reader) throws IOException {
        RecordBatch header = batch.header();
        TimeRange times = job.times;
        if (header.maxTimestamp() < times.fromMs() || job.leavesOut(source, header)) {
            return;
        }
        boolean isWhole = !job.request.repartitions()
                && header.baseOffset() >= chunk.from()
                && header.lastOffset() < chunk.next();
        // A header does not have the lowest timestamp.
        List<RawRecord> records = times.fromMs() == Long.MIN_VALUE ? null : reader.recordsOf(batch);
        boolean isInTime = header.maxTimestamp() <= times.untilMs()
                && (records == null || records.stream().allMatch(each -> times.covers(each.timestamp())));
        if (isWhole && isInTime && outlets.getFirst().packer.addWhole(batch)) {
            return;
        }
        for (RawRecord record : records == null ? reader.recordsOf(batch) : records) {
            Outlet outlet = outlets.get(job.request.partitionFor(record, source.partition(), outlets.size()));
            if (record.offset() >= Math.max(chunk.from(), outlet.from)
                    && record.offset() < chunk.next()
                    && times.covers(record.timestamp())) {
                outlet.packer.add(record);
            }
        }
    }
}
