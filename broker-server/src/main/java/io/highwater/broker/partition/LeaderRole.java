package io.highwater.broker.partition;

import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerView;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderReplica;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.producer.OpenTransaction;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Passes events to the {@link LeaderReplica}, if this replica leads, and finds the waiting requests that they answer.
 * Guarded by the partition's lock. Each change returns what must be done after the lock is released.
 */
final class LeaderRole {
    private final int nodeId;
    private final PartitionLog log;
    private final PublishedState published;
    private final DelayedOperations delayed;

    /** Null unless this replica leads. */
    private @Nullable LeaderReplica leader;

    /** Whether in-sync followers may have lost their connection and not fetched again. */
    private boolean hasDisconnected;

    /** Whether disconnected followers are left to the regular tick until the next append. */
    private boolean tickAwaitsAppend;

    LeaderRole(int nodeId, PartitionLog log, PublishedState published, DelayedOperations delayed) {
        this.nodeId = nodeId;
        this.log = log;
        this.published = published;
        this.delayed = delayed;
    }

    /** Only for {@link ReplicaRole}. */
    void begin(LeaderReplica leads) {
        leader = leads;
    }

    /** Only for {@link ReplicaRole}. */
    void end() {
        leader = null;
    }

    /** Whether records may be written: NONE or the error. */
    Errors admit(int acks) {
        if (published.gone() != Errors.NONE) {
            return published.gone();
        }
        return leader == null ? Errors.NOT_LEADER_OR_FOLLOWER : Refusals.error(leader.admit(acks));
    }

    /** See {@link LeaderReplica#holdsAcknowledgements}. */
    boolean holdsAcknowledgements(long nowMs) {
        return leader != null && leader.holdsAcknowledgements(nowMs);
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

    /** @param before the {@link #leader} when the sync began: after another role, the offset may mean other records */
    Completions onFlushed(LeaderReplica before, long offset, long nowMs) {
        if (before != leader) {
            return Completions.NOTHING;
        }
        before.onFlushed(offset, nowMs);
        return settle(before, List.of());
    }

    boolean awaitsFlush() {
        return leader != null && leader.awaitsFlush();
    }

    /** Whether a follower may fetch: NONE or the error. */
    Errors mayFetch(FetchSpec.Follower replica, FetchSpec spec) {
        LeaderReplica leads = leader;
        return published.gone() != Errors.NONE || leads == null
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
        if (leads == null || leaderEpoch != published.role().leaderEpoch()) {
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

    /** See {@link LeaderReplica#skipLagLimit}. */
    Completions skipLagLimit(long laggedMs, long nowMs) {
        if (leader != null) {
            leader.skipLagLimit(laggedMs, nowMs);
        }
        return onTick(nowMs);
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

    /** The state as a leader; null if this replica is not the leader. */
    @Nullable
    LeaderReplica leader() {
        return leader;
    }

    /** A leader's log is never lent. Null if no transaction is open, or another replica leads. */
    @Nullable
    OpenTransaction oldestTransaction(long wallMs) {
        return leader == null ? null : log.producers().oldestTransaction(wallMs);
    }

    /** See {@link LeaderReplica#removableBelow}. A follower waits for nobody. */
    long removableBelow(long nowMs) {
        return leader == null ? Long.MAX_VALUE : leader.removableBelow(nowMs);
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

    /** Publishes the high watermark, and takes the requests that it answers. */
    Completions settle(LeaderReplica leads, List<InSyncReplicasProposal> proposals) {
        boolean progress = published.advance(log, leads.highWatermark());
        if (progress) {
            published.commits().advance(leads.highWatermark());
        }
        return Completions.ofLeader(
                progress,
                delayed.takeCommitted(published.highWatermark()),
                delayed.hasDeletes() ? delayed.takeDeleted(leads.lowWatermark()) : List.of(),
                proposals);
    }
}
