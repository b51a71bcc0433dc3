package io.highwater.broker.partition;

import io.highwater.replication.Refusal;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.Errors;

/**
 * The role and the watermarks of a replica, which any thread can read without the lock. Written under the partition's
 * lock, except by {@link #onAcknowledged}. Hot.
 */
final class PublishedState {
    private final SharedLog log;

    private volatile RoleView role = RoleView.NONE;
    private volatile Assignment assignment = Assignment.NONE;
    private volatile long highWatermark;
    private volatile long lastStableOffset;

    /** Of the latest time as leader. */
    private volatile LeaderCommits commits = LeaderCommits.NONE;

    /** The end of the records that this leader has acknowledged without waiting for their commit. */
    private final AtomicLong acknowledgedOffset = new AtomicLong();

    /** The error for all requests after the replica was stopped; NONE before. Never changes back to NONE. */
    private volatile Errors gone = Errors.NONE;

    PublishedState(SharedLog log) {
        this.log = log;
    }

    RoleView role() {
        return role;
    }

    void setRole(RoleView newRole) {
        if (newRole.leading() && !role.leading()) {
            acknowledgedOffset.set(0); // the log may have been truncated since it last led
            commits = new LeaderCommits(newRole.leaderEpoch(), highWatermark);
        }
        role = newRole;
    }

    Assignment assignment() {
        return assignment;
    }

    void setAssignment(Assignment newAssignment) {
        assignment = newAssignment;
    }

    long highWatermark() {
        return highWatermark;
    }

    /** A truncation that removes a marker lowers it while the log is lent. */
    long lastStableOffset() {
        return log.lastStableOffset(lastStableOffset);
    }

    LeaderCommits commits() {
        return commits;
    }

    /** Returns whether readers may see more than before. */
    boolean setWatermarks(long newHighWatermark, long newLastStableOffset) {
        boolean progress = newHighWatermark != highWatermark || newLastStableOffset != lastStableOffset;
        highWatermark = newHighWatermark;
        lastStableOffset = newLastStableOffset;
        return progress;
    }

    /** Tells the log of a high watermark, and sets both. Returns whether readers may see more than before. */
    boolean advance(PartitionLog owned, long newHighWatermark) {
        owned.onHighWatermark(newHighWatermark);
        return setWatermarks(newHighWatermark, log.lastStableOffset(newHighWatermark));
    }

    /** A write with acks=1 or 0 is over. */
    void onAcknowledged(AppendOutcome outcome) {
        if (outcome.error() == Errors.NONE) {
            acknowledgedOffset.accumulateAndGet(outcome.nextOffset(), Math::max);
        }
    }

    boolean hasUncommittedAcks() {
        return role.leading() && acknowledgedOffset.get() > highWatermark;
    }

    Errors gone() {
        return gone;
    }

    /** The error for a write that gets no log: a follower has lent it, or it is closed. */
    Errors errorWithoutLog() {
        return gone != Errors.NONE ? gone : Errors.NOT_LEADER_OR_FOLLOWER;
    }

    void setGone(Errors reason) {
        gone = reason;
    }

    /**
     * Whether a reader with leader epoch {@code askedEpoch} may read: NONE, or the error. The epoch is -1 if the reader
     * does not say.
     */
    Errors mayRead(int askedEpoch, boolean leaderOnly) {
        return mayRead(role, askedEpoch, leaderOnly);
    }

    /** The same in a role that the caller has taken. */
    Errors mayRead(RoleView now, int askedEpoch, boolean leaderOnly) {
        Errors reason = gone;
        return reason != Errors.NONE
                ? reason
                : Refusals.error(Refusal.of(askedEpoch, leaderOnly, now.leaderEpoch(), now.leading()));
    }
}
