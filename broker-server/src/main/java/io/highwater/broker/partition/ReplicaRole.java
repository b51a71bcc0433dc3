package io.highwater.broker.partition;

import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.FollowerView;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Leadership;
import io.highwater.replication.LogBounds;
import io.highwater.replication.Membership;
import io.highwater.replication.ReplicaSettings;
import io.highwater.storage.log.PartitionLog;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The role of a replica, leader or follower, and the requests that wait for other replicas. Guarded by the partition's
 * lock. Each change returns what must be done after the lock is released.
 */
final class ReplicaRole {
    private final int nodeId;
    private final PartitionLog log;
    private final LogFacts facts;
    private final Membership membership;
    private final PublishedState published = new PublishedState();
    private final DelayedOperations delayed = new DelayedOperations();
    private ReplicaSettings settings;

    /** At most one of these two; both null before the first role and after the last. */
    private @Nullable LeaderReplica leader;

    private @Nullable FollowerReplica follower;

    /** Whether in-sync followers may have lost their connection and not fetched again. */
    private boolean hasDisconnected;

    /** Whether disconnected followers are left to the regular tick until the next append. */
    private boolean tickAwaitsAppend;

    /**
     * Whether a disk worker truncates or closes the log. Then nothing else may use it, and the role cannot change.
     */
    private boolean logLent;

    /** Called after the truncation. */
    private @Nullable Runnable afterTruncation;

    ReplicaRole(int nodeId, PartitionLog log, Membership membership, ReplicaSettings settings, long highWatermark) {
        this.nodeId = nodeId;
        this.log = log;
        this.facts = new LogFacts(log);
        this.membership = membership;
        this.settings = settings;
        long bounded = bounds(highWatermark).highWatermark();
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

    // what the controller says

    /**
     * Makes this replica the leader. An older epoch is ignored; a new one is stored before its first record. Returns
     * null while the log is being truncated.
     */
    @Nullable
    Completions lead(Leadership leadership, long nowMs) {
        if (logLent) {
            return null;
        }
        if (isGone() || leadership.leaderEpoch() < leaderEpoch()) {
            return Completions.NOTHING;
        }
        boolean newEpoch = leadership.leaderEpoch() > leaderEpoch() || leader == null;
        if (newEpoch) {
            log.startEpoch(leadership.leaderEpoch());
        }
        LeaderReplica leads = leader;
        if (leads == null) {
            leads = new LeaderReplica(
                    nodeId, leadership, membership, settings, bounds(published.highWatermark()), nowMs);
            leader = leads;
            follower = null;
        } else {
            leads.onLeadership(leadership, nowMs);
        }
        published.setRole(new RoleView(true, nodeId, leads.leaderEpoch(), leads.epochStartOffset()));
        Completions left = settle(leads, List.of()).withTickChanged();
        return newEpoch ? left.withRoleChanged() : left;
    }

    /**
     * Makes this replica a follower; {@code leaderId} is -1 if there is no leader. An older epoch is ignored. Returns
     * null while the log is being truncated.
     */
    @Nullable
    Completions follow(int leaderId, int leaderEpoch, int partitionEpoch) {
        if (logLent) {
            return null;
        }
        if (isGone() || leaderEpoch < leaderEpoch() || (leader != null && partitionEpoch < leader.partitionEpoch())) {
            return Completions.NOTHING;
        }
        FollowerReplica follows = follower;
        boolean sameLeader = follows != null && follows.leaderId() == leaderId;
        boolean changed = !sameLeader || leaderEpoch > leaderEpoch();
        if (follows != null && sameLeader) {
            follows.onFollowing(leaderEpoch, partitionEpoch);
        } else {
            leader = null;
            follower = new FollowerReplica(leaderId, leaderEpoch, partitionEpoch, bounds(published.highWatermark()));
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
        leader = null;
        follower = null;
        published.setRole(new RoleView(false, -1, leaderEpoch(), 0));
        return Completions.ofLeaving(delayed.takeAll(), reason);
    }

    Completions onSettings(ReplicaSettings newSettings, long nowMs) {
        settings = newSettings;
        if (leader == null) {
            return Completions.NOTHING;
        }
        leader.onSettings(newSettings, nowMs);
        return settle(leader, List.of());
    }

    // of a leader

    /** Whether records may be written: NONE or the error. */
    Errors admit(int acks) {
        if (isGone()) {
            return published.gone();
        }
        return leader == null ? Errors.NOT_LEADER_OR_FOLLOWER : Refusals.error(leader.admit(acks));
    }

    Completions onAppended(boolean mustFlush, long nowMs) {
        LeaderReplica leads = leader;
        if (leads == null) {
            throw new IllegalStateException(log.topicPartition() + " is not led here: " + published.role());
        }
        if (mustFlush) {
            leads.onAppendedToFlush(log.logEndOffset(), nowMs);
        } else {
            leads.onAppended(log.logEndOffset(), nowMs);
        }
        if (tickAwaitsAppend) {
            tickAwaitsAppend = false;
            return settle(leads, List.of()).withTickChanged();
        }
        return settle(leads, List.of());
    }

    /** @param before the {@link #leader} when the flush began: after another role, the offset may mean other records */
    Completions onFlushed(@Nullable LeaderReplica before, long offset, long nowMs) {
        if (before == null || before != leader) {
            return Completions.NOTHING;
        }
        before.onFlushed(offset, nowMs);
        return settle(before, List.of());
    }

    boolean awaitsFlush() {
        return leader != null && leader.awaitsFlush();
    }

    Completions onLogStartRaised() {
        LeaderReplica leads = leader;
        if (leads == null) {
            if (follower != null) {
                follower.onLogStartRaised(log.logStartOffset());
            }
            publish(Math.max(published.highWatermark(), log.logStartOffset()));
            return Completions.NOTHING;
        }
        leads.onLogStartRaised(log.logStartOffset());
        return settle(leads, List.of());
    }

    /** Whether a follower may fetch: NONE or the error. */
    Errors mayFetch(FetchSpec.Follower replica, FetchSpec spec) {
        LeaderReplica leads = leader;
        return isGone() || leads == null
                ? published.mayRead(spec.currentLeaderEpoch(), true)
                : Refusals.error(leads.mayFetch(
                        replica.replicaId(),
                        replica.brokerEpoch(),
                        new FetchPosition(
                                nodeId,
                                spec.currentLeaderEpoch(),
                                spec.fetchOffset(),
                                spec.lastFetchedEpoch(),
                                replica.logStartOffset(),
                                -1)));
    }

    /** @param leaderEpoch the leader epoch in which the follower has read. The fetch only counts in this epoch */
    Completions onFollowerFetch(FetchSpec.Follower replica, long fetchOffset, int leaderEpoch, long nowMs) {
        LeaderReplica leads = leader;
        if (leads == null || leaderEpoch != leaderEpoch()) {
            return Completions.NOTHING;
        }
        List<InSyncReplicasProposal> proposals = leads.onFollowerFetch(
                replica.replicaId(), fetchOffset, replica.logStartOffset(), replica.brokerEpoch(), nowMs);
        Completions left = settle(leads, proposals);
        if (!hasDisconnected) {
            return left;
        }
        // If it was one of those, there may now be enough in-sync replicas to remove the others.
        hasDisconnected = leads.hasDisconnectedFollowers();
        return left.withTickChanged();
    }

    /** See {@link LeaderReplica#onFollowerDisconnected}. */
    Completions onFollowerDisconnected(int replicaId, boolean oneOfMany, long nowMs) {
        if (leader == null) {
            return Completions.NOTHING;
        }
        leader.onFollowerDisconnected(replicaId, nowMs);
        hasDisconnected = true;
        tickAwaitsAppend = oneOfMany && published.highWatermark() == log.logEndOffset();
        return Completions.NOTHING.withTickChanged();
    }

    Completions onTick(long nowMs) {
        return leader == null
                ? Completions.NOTHING
                : settle(leader, leader.onTick(nowMs)).withTickChanged();
    }

    /**
     * When {@link #onTick} must be called in addition to its regular calls; {@link Long#MAX_VALUE} if it need not be.
     */
    long nextTickMs() {
        return leader == null || tickAwaitsAppend ? Long.MAX_VALUE : leader.nextDeadlineMs();
    }

    Completions onAnswer(InSyncReplicasProposal proposal, InSyncReplicasAnswer answer, long nowMs) {
        LeaderReplica leads = leader;
        if (leads == null) {
            return Completions.NOTHING;
        }
        List<InSyncReplicasProposal> proposals = List.of();
        if (answer.error() == Errors.NONE) {
            leads.onAgreed(proposal, answer.partitionEpoch(), answer.inSyncReplicas(), nowMs);
        } else {
            proposals = leads.onProposalRefused(proposal, Refusals.answer(answer.error()));
        }
        return settle(leads, proposals).withTickChanged();
    }

    // of a follower

    /**
     * The state as a follower; null if this replica is not a follower, and while its log is being truncated.
     */
    @Nullable
    FollowerReplica follower() {
        return logLent ? null : follower;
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
     */
    Completions onFetched(long leaderHighWatermark, long leaderLogStart) {
        FollowerReplica follows = following();
        follows.onFetched(leaderHighWatermark, log.logStartOffset(), log.logEndOffset());
        if (leaderLogStart > log.logStartOffset() && leaderLogStart <= follows.highWatermark()) {
            log.raiseLogStartOffset(leaderLogStart);
            follows.onLogStartRaised(log.logStartOffset());
        }
        return publish(follows.highWatermark()) ? Completions.PROGRESS : Completions.NOTHING;
    }

    // while a disk worker has the log

    boolean isLogLent() {
        return logLent;
    }

    /** Gives the log to the thread that closes it after {@link #stop}, or changes it until {@link #endTruncation}. */
    Completions lendLog() {
        logLent = true;
        return Completions.NOTHING;
    }

    /**
     * Gives the log to the disk worker that truncates it. From now on, readers no longer see the records that it
     * removes.
     */
    void beginTruncation(FollowerAction step) {
        FollowerReplica follows = following();
        if (step.kind() == FollowerAction.Kind.RESTART) {
            follows.onRestartedAt(step.offset());
        } else {
            follows.onTruncated(Math.min(step.offset(), log.logEndOffset()));
        }
        publish(follows.highWatermark());
        logLent = true;
    }

    /** The truncation has ended. Fetches that wait for a later offset must read again. */
    Completions endTruncation() {
        logLent = false;
        if (follower == null) {
            return Completions.NOTHING; // it was stopped meanwhile, and all waiting requests were answered
        }
        // Only whole batches are removed, so the log may end before this offset.
        follower.onTruncated(log.logEndOffset());
        publish(follower.highWatermark());
        return Completions.PROGRESS.withRoleChanged();
    }

    /**
     * Stores {@code then} for the end of the truncation, and replaces an earlier one. Returns false if the log is not
     * being truncated.
     */
    boolean keepForAfterTruncation(Runnable then) {
        if (logLent) {
            afterTruncation = then;
        }
        return logLent;
    }

    @Nullable
    Runnable takeAfterTruncation() {
        Runnable kept = afterTruncation;
        afterTruncation = null;
        return kept;
    }

    // for people

    /** The settings, with a minimum of in-sync replicas that is not higher than the number of replicas. */
    ReplicaSettings settings() {
        LeaderReplica leads = leader;
        return leads == null
                ? settings
                : new ReplicaSettings(leads.minInSyncReplicas(), settings.maxLagMs(), settings.disconnectGraceMs());
    }

    /** The state as a leader; null if this replica is not the leader. */
    @Nullable
    LeaderReplica leader() {
        return leader;
    }

    long lowWatermark() {
        return leader == null ? log.logStartOffset() : leader.lowWatermark();
    }

    List<Integer> inSyncReplicas() {
        return leader == null ? List.of() : List.copyOf(leader.inSyncReplicas());
    }

    List<FollowerView> followersInSync(long nowMs) {
        LeaderReplica leads = leader;
        return leads == null
                ? List.of()
                : leads.followers(nowMs).stream()
                        .filter(each -> leads.inSyncReplicas().contains(each.replicaId()))
                        .toList();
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

    private Completions settle(LeaderReplica leads, List<InSyncReplicasProposal> proposals) {
        boolean progress = publish(leads.highWatermark());
        return Completions.ofLeader(
                progress,
                delayed.takeCommitted(published.highWatermark()),
                delayed.hasDeletes() ? delayed.takeDeleted(leads.lowWatermark()) : List.of(),
                proposals);
    }

    /** Returns whether readers may see more than before. */
    private boolean publish(long newHighWatermark) {
        log.onHighWatermark(newHighWatermark);
        return published.setWatermarks(newHighWatermark, log.lastStableOffset(newHighWatermark));
    }

    private LogBounds bounds(long lastKnownHighWatermark) {
        return new LogBounds(log.logStartOffset(), lastKnownHighWatermark, log.logEndOffset());
    }
}
