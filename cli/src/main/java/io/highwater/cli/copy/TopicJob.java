package io.highwater.cli.copy;

import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.TopicFailure;
import io.highwater.storage.log.MoveState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;

/** An open topic: its flows, and what happens when the target cannot get all that the source has had. */
final class TopicJob {
    final Sides sides;
    final CopyRequest request;
    final TopicDescription source;
    final TopicDescription target;
    final TimeRange times;
    final boolean keepsOffsets;
    final MoveState move;
    final Tally tally;
    final List<Flow> flows = new ArrayList<>();

    /** Where the source's logs began and ended when it was opened. */
    final List<LogBounds> bounds;

    private final CopyRun run;
    private final boolean hasMoved;
    private final LongPredicate isFromTarget;

    /** @param hasMoved whether a move has ever locked the target */
    TopicJob(
            CopyRun run,
            Sides sides,
            TopicDescription target,
            CopyPlan plan,
            boolean keepsOffsets,
            MoveState move,
            boolean hasMoved) {
        this.run = run;
        this.sides = sides;
        this.request = sides.request();
        this.source = Objects.requireNonNull(sides.source());
        this.target = target;
        this.times = plan.times();
        this.bounds = plan.bounds();
        this.keepsOffsets = keepsOffsets;
        this.move = move;
        this.hasMoved = hasMoved;
        this.tally = run.tallyOf(request);
        this.isFromTarget = CopyNames.producers(/* source= */ target, /* target= */ source);
    }

    /** Whether it moves a repartition topic of Kafka Streams, whose job deletes the records that it has processed. */
    boolean isPurged() {
        return move != MoveState.NONE && source.name().endsWith("-repartition");
    }

    /** How many offsets of the source are still to be copied. */
    long remaining() {
        return flows.stream()
                .mapToLong(flow -> Math.max(0, flow.sourceEnd - flow.written.next()))
                .sum();
    }

    /** @param ahead has the epoch and the doubts of the points that are not written yet */
    Mark markOf(Flow flow, Flow.Progress ahead, Lane.Place place, List<Mark.Point> points, boolean isFinished) {
        Map<Mark.Flag, Boolean> flags = new EnumMap<>(Mark.Flag.class);
        flags.put(Mark.Flag.KEPT, keepsOffsets);
        flags.put(Mark.Flag.MOVED, hasMoved);
        flags.put(Mark.Flag.FINISHED, isFinished);
        flags.put(Mark.Flag.MISSED, ahead.hasMissed() && !(isFinished && move == MoveState.NONE));
        flags.put(Mark.Flag.DOUBTED, ahead.isDoubted() && !(isFinished && request.isForced()));
        flags.values().removeIf(isSet -> !isSet);
        return new Mark(
                source.topicId(),
                target.topicId(),
                flags.keySet(),
                target.partitions().size(),
                times,
                flow.firstMs,
                Math.max(flow.firstMs, flow.written.sinceMs()),
                ahead.epoch(),
                place,
                points);
    }

    /** Whether a batch is left out, because it was copied from the target. */
    boolean leavesOut(TopicIdPartition partition, RecordBatch batch) {
        if (!isFromTarget.test(batch.producerId())) {
            return false;
        } else if (request.isWayBack()) {
            tally.leftOut.addAndGet(Objects.requireNonNull(batch.countOrNull()));
        } else if (!request.isForced()) {
            throw new TopicFailure(
                    source.name(),
                    partition.topicPartition() + " has a copy of " + target.name() + " at offset " + batch.baseOffset()
                            + ", which would get its own records again. --way-back leaves them out, and --force copies them");
        }
        return request.isWayBack();
    }

    void onDeleted(TopicIdPartition partition, long from, long to) {
        String offsets = "Offsets " + from + " to " + (to - 1) + " of " + partition.topicPartition();
        if (move == MoveState.NONE) {
            run.shortfalls.add(offsets + " were deleted before they could be copied.");
        } else { // a move is to end with what the source has then, so only a consumer of the target can miss them
            run.console.note(offsets + " are skipped, because the source has deleted them already.");
        }
    }

    void onSourceLoss(TopicIdPartition partition, long from, long to) {
        onDifference("the source's " + partition.topicPartition() + " has lost the offsets " + from + " to " + (to - 1)
                + " since they were copied");
    }

    /** With {@code --force}, what would stop a run only counts as a shortfall. */
    void onDifference(String clause) {
        if (!request.isForced()) {
            throw stop(clause);
        }
        run.shortfalls.add("The target differs: " + clause + ".");
    }

    void onLateGap(TopicIdPartition partition, long gap, boolean isSinceEarlierRun) {
        String doubt =
                "compaction has removed records of " + partition.topicPartition() + " from offset " + gap + " on, and "
                        + (isSinceEarlierRun ? "the earlier run was" : "the copy has been behind for")
                        + " more than delete.retention.ms" + (isSinceEarlierRun ? " ago" : "")
                        + ". If they were tombstones, " + target.name() + " keeps deleted keys";
        if (isSinceEarlierRun && !request.isForced()) {
            throw new TopicFailure(
                    source.name(),
                    doubt + ". Copy into a new topic, or add --force. Then copy more often, or raise that setting");
        }
        run.shortfalls.add("The target may differ: " + doubt + ".");
    }

    TopicFailure stop(String clause) {
        return new TopicFailure(source.name(), clause + ". " + CopyRun.alternatives(move));
    }
}
