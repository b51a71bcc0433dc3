package io.highwater.broker.partition;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Leadership;
import io.highwater.replication.LogBounds;
import io.highwater.replication.Membership;
import io.highwater.replication.ReplicaSettings;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The role of a replica, leader or follower. {@link LeaderRole} handles a leader's events.
 * Guarded by the partition's lock. Each change returns what must be done after the lock is released.
 * Those that must wait while the log is lent ask for it as {@code owned}.
 */
final class ReplicaRole {
    private final int nodeId;
    private final PartitionLog log;
    private final LogFacts facts;
    private final Membership membership;
    private final PublishedState published;
    private final DelayedOperations delayed = new DelayedOperations();
    private final LeaderRole asLeader;
    private ReplicaSettings settings;

    /** Null while this replica leads, before the first role and after the last. */
    private @Nullable FollowerReplica follower;

    ReplicaRole(int nodeId, PartitionLog log, Membership membership, ReplicaSettings settings, long highWatermark) {
        this.nodeId = nodeId;
        this.log = log;
        this.published = new PublishedState(log);
        this.facts = new LogFacts(log);
        this.membership = membership;
        this.settings = settings;
        this.asLeader = new LeaderRole(nodeId, log, published, delayed);
        long bounded = bounds(log, highWatermark).highWatermark();
        published.setWatermarks(bounded, log.lastStableOffset(bounded));
    }

    /** What any thread may see. */
    PublishedState published() {
        return published;
    }

    /** Requests that wait for other replicas. */
    DelayedOperations delayed() {
        return delayed;
    }

    /** For the events of a leader, also if this replica is none. */
    LeaderRole asLeader() {
        return asLeader;
    }

    /** The state as a leader; null if this replica is not the leader. */
    @Nullable
    LeaderReplica leader() {
        return asLeader.leader();
    }

    // what the controller says

    /** Makes this replica the leader. An older epoch is ignored; a new one is stored before its first record. */
    Completions lead(PartitionLog owned, Leadership leadership, long nowMs) {
        if (isGone() || leadership.leaderEpoch() < leaderEpoch()) {
            return Completions.NOTHING;
        }
        LeaderReplica leads = leader();
        boolean newEpoch = leadership.leaderEpoch() > leaderEpoch() || leads == null;
        if (newEpoch) {
            owned.startEpoch(leadership.leaderEpoch());
        }
        long sinceMs = leads == null ? nowMs : published.role().leadsSinceMs();
        if (leads == null) {
            long flushedOffset = log.mustSync() ? log.syncedOffset() : log.logEndOffset();
            leads = new LeaderReplica(
                    nodeId,
                    leadership,
                    membership,
                    settings,
                    bounds(owned, published.highWatermark()),
                    flushedOffset,
                    nowMs);
            asLeader.begin(leads);
            follower = null;
        } else {
            leads.onLeadership(leadership, nowMs);
        }
        published.setRole(new RoleView(true, nodeId, leads.leaderEpoch(), leads.epochStartOffset(), sinceMs));
        Completions left = asLeader.settle(leads, List.of()).withTickChanged();
        return newEpoch ? left.withRoleChanged() : left;
    }

    /** Makes this replica a follower; {@code leaderId} is -1 if there is no leader. An older epoch is ignored. */
    Completions follow(PartitionLog owned, int leaderId, int leaderEpoch, int partitionEpoch) {
        LeaderReplica leads = leader();
        if (isGone() || leaderEpoch < leaderEpoch() || (leads != null && partitionEpoch < leads.partitionEpoch())) {
            return Completions.NOTHING;
        }
        FollowerReplica follows = follower;
        boolean sameLeader = follows != null && follows.leaderId() == leaderId;
        boolean changed = !sameLeader || leaderEpoch > leaderEpoch();
        if (follows != null && sameLeader) {
            follows.onFollowing(leaderEpoch, partitionEpoch);
        } else {
            asLeader.end();
            follower = new FollowerReplica(
                    leaderId, leaderEpoch, partitionEpoch, bounds(owned, published.highWatermark()));
        }
        published.setRole(new RoleView(false, leaderId, leaderEpoch, 0));
        return changed ? Completions.ofLeaving(delayed.takeAll(), Errors.NOT_LEADER_OR_FOLLOWER) : Completions.NOTHING;
    }

    /** Stops the replica. All requests get the error {@code reason}. */
    Completions stop(Errors reason) {
        if (isGone()) {
            return Completions.NOTHING;
        }
        published.setGone(reason);
        asLeader.end();
        follower = null;
        published.setRole(new RoleView(false, -1, leaderEpoch(), 0));
        return Completions.ofLeaving(delayed.takeAll(), reason);
    }

    /** The log takes its settings also while it is lent. */
    Completions onSettings(LogSettings ofLog, LagLimits lagLimits, long nowMs) {
        log.updateSettings(ofLog);
        settings = lagLimits.with(ofLog);
        LeaderReplica leads = leader();
        if (leads == null) {
            return Completions.NOTHING;
        }
        leads.onSettings(settings, nowMs);
        return asLeader.settle(leads, List.of());
    }

    Completions onLogStartRaised(PartitionLog owned) {
        LeaderReplica leads = leader();
        if (leads == null) {
            if (follower != null) {
                follower.onLogStartRaised(owned.logStartOffset());
            }
            published.advance(owned, Math.max(published.highWatermark(), owned.logStartOffset()));
            return Completions.NOTHING;
        }
        leads.onLogStartRaised(owned.logStartOffset());
        return asLeader.settle(leads, List.of());
    }

    // of a follower

    /** The state as a follower; null if this replica is not a follower. */
    @Nullable
    FollowerReplica follower() {
        return follower;
    }

    /** The position to fetch from; null if there is nothing to fetch. */
    @Nullable
    FetchPosition nextFetch() {
        FollowerReplica follows = follower();
        return follows == null ? null : follows.nextFetch(facts);
    }

    /**
     * The leader's records are in the log. If its log start offset is higher, records below it are deleted here too, as
     * far as they are committed.
     *
     * @param isOnPurpose whether the leader is known to have deleted them, and not lost them
     */
    Completions onFetched(PartitionLog owned, long leaderHighWatermark, long leaderLogStart, boolean isOnPurpose) {
        FollowerReplica follows = following();
        follows.onFetched(leaderHighWatermark, owned.localStartOffset(), owned.logEndOffset());
        if (leaderLogStart > owned.logStartOffset() && leaderLogStart <= follows.highWatermark()) {
            if (isOnPurpose) {
                owned.raiseLogStartOffset(leaderLogStart);
            } else {
                owned.followLogStartOffset(leaderLogStart);
            }
            follows.onLogStartRaised(owned.logStartOffset());
        }
        return published.advance(owned, follows.highWatermark()) ? Completions.PROGRESS : Completions.NOTHING;
    }

    /**
     * The log is about to be lent for a truncation. The high watermark only falls here: if the log begins anew at a higher
     * offset, its uncommitted records are readable until it is back.
     */
    void beginTruncation(FollowerAction step) {
        FollowerReplica follows = following();
        follows.onTruncated(Math.min(step.offset(), log.logEndOffset()));
        published.advance(log, follows.highWatermark());
    }

    /** A loan has ended. Only whole batches are removed, so the log may end earlier than a truncation has planned. */
    void onLogBack() {
        if (follower != null) { // or else it was stopped meanwhile
            follower.onTruncated(log.logEndOffset());
            follower.onLogStartRaised(log.localStartOffset());
            published.advance(log, follower.highWatermark());
        }
    }

    // for people

    /** The settings, with a minimum of in-sync replicas that is not higher than the number of replicas. */
    ReplicaSettings settings() {
        LeaderReplica leads = leader();
        return leads == null
                ? settings
                : new ReplicaSettings(leads.minInSyncReplicas(), settings.maxLagMs(), settings.disconnectGraceMs());
    }

    private boolean isGone() {
        return published.gone() != Errors.NONE;
    }

    private int leaderEpoch() {
        return published.role().leaderEpoch();
    }

    private FollowerReplica following() {
        if (follower == null) {
            throw new IllegalStateException(log.topicPartition() + " does not follow: " + published.role());
        }
        return follower;
    }

    private static LogBounds bounds(SharedLog log, long lastKnownHighWatermark) {
        long committed = Math.max(lastKnownHighWatermark, log.localStartOffset());
        return new LogBounds(log.logStartOffset(), committed, log.logEndOffset());
    }
}
