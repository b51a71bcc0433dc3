package io.highwater.cli.transfer;

import io.highwater.storage.log.MoveState;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/**
 * What one job writes to one partition. Its batches have consecutive sequence numbers, so the last one in the log shows how
 * far the job is. Only its {@link LaneWriter} changes it.
 */
public final class Lane {
    /** For an offset. */
    public static final long NONE = -1;

    final TopicIdPartition partition;
    final long producerId;
    final Kind kind;
    final MoveState move;

    /** The log has all sequence numbers below this one. */
    long stored;

    /** The same, counting only the batches below {@link TargetLog#known}. */
    long seen;

    long lastOffset;

    /** Earlier runs have looked at the log up to here. */
    final long from;

    long foreignOffset = NONE;
    long repeatedOffset = NONE;

    @Nullable
    String loss;

    /** How a lane shares its partition. */
    public enum Kind {
        /** It has the partition to itself, and its sequence numbers are the offsets of its source, which the log keeps. */
        PLACED,
        /** It has the partition to itself, so its sequence numbers are the offsets that the log gives. */
        ALONE,
        /** Others may write before, between and behind its batches. */
        SHARED,
        /** The same for a login that may not read the log. Only the leader's memory of the producer prevents duplicates. */
        BLIND
    }

    /**
     * What was known of a lane at some time. The log may have more by now, or less.
     *
     * @param stored the first sequence number that the log lacked
     * @param lastOffset of the lane's last batch, or {@link #NONE}
     * @param end the log had no later batch of the lane below this offset
     */
    public record Place(long stored, long lastOffset, long end) {
        /** Of a lane that begins behind the records that a log has now. */
        public static Place behind(long end) {
            return new Place(0, NONE, end);
        }
    }

    /** @param move the state that the topic must have, if the lane is placed */
    public Lane(TopicIdPartition partition, long producerId, Kind kind, MoveState move, Place place) {
        this.partition = partition;
        this.producerId = producerId;
        this.kind = kind;
        this.move = move;
        this.stored = place.stored();
        this.seen = place.stored();
        this.lastOffset = place.lastOffset();
        this.from = place.end();
    }

    public TopicIdPartition partition() {
        return partition;
    }

    /** The first sequence number that the log lacks. */
    public long stored() {
        return stored;
    }

    /** Where the log has or had a record of another writer since the lane's place, or {@link #NONE}. */
    public long foreignOffset() {
        return foreignOffset;
    }

    /** Returns the clause that says which records the log has lost, or null. The lane then goes on as if it had them. */
    public @Nullable String takeLoss() {
        String taken = loss;
        loss = null;
        return taken;
    }

    public boolean isBlind() {
        return kind == Kind.BLIND;
    }

    boolean isExclusive() {
        return kind == Kind.PLACED || kind == Kind.ALONE;
    }

    /** As a batch has it. */
    static int wrapped(long sequence) {
        return (int) (sequence & Integer.MAX_VALUE);
    }
}
