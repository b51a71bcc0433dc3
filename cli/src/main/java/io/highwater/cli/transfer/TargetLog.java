package io.highwater.cli.transfer;

import io.highwater.storage.log.MoveState;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Decides from the batches of a partition how far its lanes are, and whether it has lost or repeated any. Asks nobody. */
final class TargetLog {
    final TopicIdPartition partition;

    /** By their producer ids. There are several only if keys choose their partitions. */
    final Map<Long, Lane> lanes = new LinkedHashMap<>();

    /** Each batch below this offset was acknowledged to this run, or read by it or an earlier one. */
    long known = Long.MAX_VALUE;

    /** At first, because a killed run may have left a write, and after each failure. */
    boolean isInDoubt = true;

    private boolean isOpening = true;
    private boolean hasPassedGap;

    TargetLog(TopicIdPartition partition) {
        this.partition = partition;
    }

    void add(Lane lane) {
        lanes.put(lane.producerId, lane);
        known = Math.min(known, lane.from);
        isInDoubt = true;
    }

    /** The lane that has written last. If its last batch is there, so are all others. */
    Lane newest() {
        return Collections.max(lanes.values(), Comparator.comparingLong(lane -> lane.lastOffset));
    }

    /**
     * In a lane's own partition, a last batch in its place vouches for all before it. So that log decides where the lane
     * goes on, also if it has become shorter between two runs.
     *
     * @param last null if the log has none
     * @return false if the log has to be read
     */
    boolean onLastBatch(@Nullable RecordBatch last, long end) {
        Lane lane = newest();
        boolean isOwn = last == null ? end == 0 : last.producerId() == lane.producerId && isInPlace(last);
        if (!isOwn || (end < lane.stored && !isOpening)) {
            return false;
        }
        advance(lane, end, end);
        return true;
    }

    /** @param found at the last offset of the {@link #newest} lane; null if retention or compaction has removed it */
    void onOwnBatch(@Nullable RecordBatch found) {
        Lane lane = newest();
        if (found != null && found.producerId() != lane.producerId) {
            onLoss(lane, Math.min(found.baseOffset(), lane.lastOffset));
        }
    }

    /** Before the batches up to there are read. */
    void onEnd(long end) {
        Lane lane = newest();
        if (end <= lane.lastOffset) {
            onLoss(lane, end);
        }
        known = Math.min(known, end);
    }

    /** Whether batches below the end are still to be read. A lane's own partition ends for it at the first foreign one. */
    boolean hasUnread(long end) {
        Lane lane = newest();
        return known < end && !(lane.isExclusive() && lane.foreignOffset != Lane.NONE);
    }

    /** The next batches from {@link #known} on. */
    void onRead(BatchReader.Chunk chunk) {
        for (SourceBatch each : chunk.batches()) {
            RecordBatch batch = each.header();
            hasPassedGap |= batch.baseOffset() > known;
            Lane lane = lanes.get(batch.producerId());
            if (lane == null) {
                onForeign(batch.baseOffset());
            } else if (batch.baseOffset() >= lane.from) {
                onBatch(lane, batch);
            }
            known = batch.nextOffset();
        }
        hasPassedGap |= chunk.next() > known;
        known = chunk.next();
    }

    /** @param lastSequences of the producers that the leader knew before it named the end */
    void settle(long end, Map<Long, Integer> lastSequences) {
        for (Lane lane : lanes.values()) {
            Integer last = lastSequences.get(lane.producerId);
            if (!lane.isExclusive()) {
                // Retention or compaction may have removed the lane's last batch.
                long ofLeader = last == null ? lane.stored : near(lane.stored, last) + 1;
                lane.stored = lane.loss == null ? Math.max(lane.stored, ofLeader) : ofLeader;
            } else if (lane.stored < end && lane.foreignOffset == Lane.NONE) {
                if (lane.move != MoveState.NONE || (last != null && last == Lane.wrapped(end - 1))) {
                    advance(lane, end, end);
                } else {
                    lane.foreignOffset = lane.stored; // they are deleted, and nothing tells whose they were
                }
            }
            lane.seen = lane.stored;
        }
        isInDoubt = false;
        isOpening = false;
        hasPassedGap = false;
    }

    /** The leader has acknowledged the sequence numbers from {@link Lane#stored} up to {@code next}. */
    void onAcknowledged(Lane lane, long next, long baseOffset) {
        long end = baseOffset + next - lane.stored;
        if (baseOffset == known) {
            advance(lane, next, end);
        } else if (lane.kind == Lane.Kind.BLIND || (lane.kind == Lane.Kind.SHARED && baseOffset > known)) {
            lane.stored = next;
            lane.lastOffset = end - 1;
        } else {
            isInDoubt = true;
        }
    }

    /** @param isWriting whether more is to be written, so that a foreign record would be in the way */
    void check(boolean isWriting) {
        for (Lane lane : lanes.values()) {
            if (lane.loss != null) {
                throw new TopicFailure(partition.topic(), lane.loss + ", which it had acknowledged");
            } else if (lane.repeatedOffset != Lane.NONE) {
                throw new TopicFailure(
                        partition.topic(),
                        partition.topicPartition() + " has a batch twice near offset " + lane.repeatedOffset
                                + ": its leader had forgotten the producer, and has taken a delayed request or that of a second run");
            } else if (isWriting && lane.isExclusive() && lane.foreignOffset != Lane.NONE) {
                throw new TopicFailure(
                        partition.topic(),
                        partition.topicPartition() + " has another record at offset " + lane.foreignOffset
                                + ", so another client writes to the topic");
            }
        }
    }

    private void onBatch(Lane lane, RecordBatch batch) {
        long first = near(lane.seen, batch.baseSequence());
        if (first < lane.seen) {
            lane.repeatedOffset = batch.baseOffset();
        } else if (lane.isExclusive() && !isInPlace(batch)) {
            onForeign(Math.min(batch.baseOffset(), lane.stored));
        } else {
            if (first > lane.seen && !hasPassedGap) {
                lane.loss = partition.topicPartition() + " has lost records before offset " + batch.baseOffset();
            }
            advance(lane, first + batch.nextOffset() - batch.baseOffset(), batch.nextOffset());
        }
    }

    private void onForeign(long offset) {
        for (Lane lane : lanes.values()) {
            if (lane.foreignOffset == Lane.NONE && offset >= lane.from) {
                lane.foreignOffset = offset;
            }
        }
    }

    private void advance(Lane lane, long sequence, long end) {
        lane.seen = sequence;
        lane.stored = lane.isExclusive() ? sequence : Math.max(lane.stored, sequence);
        lane.lastOffset = lane.isExclusive() ? end - 1 : Math.max(lane.lastOffset, end - 1);
        known = end;
    }

    private void onLoss(Lane lane, long firstLost) {
        lane.loss = partition.topicPartition() + " has lost the offsets " + firstLost + " to " + lane.lastOffset;
        lanes.values().forEach(each -> each.lastOffset = each.lastOffset < firstLost ? each.lastOffset : Lane.NONE);
    }

    private static boolean isInPlace(RecordBatch batch) {
        return batch.baseSequence() == Lane.wrapped(batch.baseOffset());
    }

    /** A batch has only the low 31 bits of its sequence number. This is the nearest number with them. */
    private static long near(long sequence, int wrapped) {
        long nearest = sequence + ((wrapped - Lane.wrapped(sequence)) << 1 >> 1);
        return nearest < 0 ? wrapped : nearest;
    }
}
