package io.highwater.replication;

import io.highwater.replication.InSyncReplicasProposal.Cause;
import io.highwater.replication.InSyncReplicasProposal.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of one partition: decides which replicas are in sync and which records are committed. Guarded by
 * its partition's lock. Hot: {@link #onAppended}, {@link #onFollowerFetch} and the getters.
 *
 * <p>Every replica that the controller can elect cleanly must have all committed records. {@link #advanceHighWatermark}
 * keeps that true when records are committed, and {@link #propose} when the ISR changes. Kafka: the leader's half of
 * {@code Partition}.
 */
public final class LeaderReplica {
    /** After {@link #expectSuccessor}, acknowledgements are held for so long. */
    public static final long SUCCESSOR_EXPECTED_MS = 10_000;

    private static final List<InSyncReplicasProposal> NOTHING = List.of();

    private final int localId;
    private final Membership membership;
    private ReplicaSettings settings;

    /** The latest metadata. */
    private Leadership latest;

    private int leaderEpoch = -1;
    private int partitionEpoch = -1;

    /** Log end offset at the start of this leader epoch: a follower below it may not join. */
    private long epochStartOffset;

    private final Followers followers = new Followers();

    /** The in-sync replicas that the controller has agreed to. Contains this replica. */
    private Set<Integer> inSyncReplicas = Set.of();

    /** The maximal ISR (KIP-497): the agreed in-sync replicas and those that are proposed to join. */
    private Set<Integer> maximalInSyncReplicas = Set.of();

    /** The proposal that the controller has not answered yet; at most one at a time. */
    private @Nullable InSyncReplicasProposal pending;

    /** The assigned replicas that count towards the cap on {@code min.insync.replicas}; see {@link #countReplicas}. */
    private int countedReplicas;

    /** When {@link #pending} was made; undefined while that is null. */
    private long pendingSinceMs;

    /** See {@link #expectSuccessor}. */
    private long expectsSuccessorUntilMs = Long.MIN_VALUE;

    /** The log end when that began: no later record was acknowledged before its commit. */
    private long acknowledgedEndOffset;

    private long logStartOffset;
    private long logEndOffset;

    /** Never decreases during a leadership; between log start and log end. */
    private long highWatermark;

    /** The records from here to {@link #flushEndOffset} are not committed before this replica has flushed them. */
    private long flushStartOffset;

    private long flushEndOffset;

    /**
     * A replica that becomes leader. It keeps its whole log: its high watermark trails that of the previous leader, so
     * records above it may be committed. The records from {@code flushedOffset} on wait for {@link #onFlushed}. Kafka:
     * {@code Partition.makeLeader}.
     */
    public LeaderReplica(
            int localId,
            Leadership leadership,
            Membership membership,
            ReplicaSettings settings,
            LogBounds log,
            long flushedOffset,
            long nowMs) {
        this.localId = localId;
        this.membership = membership;
        this.settings = settings;
        this.logStartOffset = log.logStartOffset();
        this.highWatermark = log.highWatermark();
        this.logEndOffset = log.logEndOffset();
        this.epochStartOffset = logEndOffset;
        this.flushStartOffset = flushedOffset < logEndOffset ? flushedOffset : Long.MAX_VALUE;
        this.flushEndOffset = logEndOffset;
        this.latest = leadership;
        adoptMetadata(leadership);
        this.leaderEpoch = leadership.leaderEpoch();
        for (FollowerProgress follower : followers.all()) {
            follower.startUnderNewLeader(inSyncReplicas.contains(follower.replicaId()), nowMs);
        }
        advanceHighWatermark(nowMs);
        check();
    }

    /**
     * New metadata, in which this replica is still leader. Older metadata is ignored. A pending proposal is discarded,
     * unless the metadata only repeats an answer of the controller: then the proposal is newer than the metadata, the
     * controller may agree to it, and the replicas that join must count.
     */
    public void onLeadership(Leadership leadership, long nowMs) {
        if (leadership.partitionEpoch() < partitionEpoch) {
            return;
        }
        boolean newEpoch = leadership.leaderEpoch() > leaderEpoch;
        for (FollowerProgress follower : followers.all()) {
            if (inSyncReplicas.contains(follower.replicaId())
                    && !leadership.inSyncReplicas().contains(follower.replicaId())) {
                follower.onRemoved();
            }
        }
        adoptMetadata(leadership);
        if (newEpoch) {
            leaderEpoch = leadership.leaderEpoch();
            epochStartOffset = logEndOffset;
            for (FollowerProgress follower : followers.all()) {
                follower.startNewEpoch(inSyncReplicas.contains(follower.replicaId()), logEndOffset, nowMs);
            }
        }
        advanceHighWatermark(nowMs);
        check();
    }

    /** The log has grown to {@code newLogEndOffset} (exclusive). */
    public void onAppended(long newLogEndOffset, long nowMs) {
        logEndOffset = newLogEndOffset;
        advanceHighWatermark(nowMs);
        check();
    }

    /** As {@link #onAppended}, for records that are not committed before {@link #onFlushed}. */
    public void onAppendedToFlush(long newLogEndOffset, long nowMs) {
        flushStartOffset = Math.min(flushStartOffset, logEndOffset);
        flushEndOffset = newLogEndOffset;
        onAppended(newLogEndOffset, nowMs);
    }

    /** All below {@code offset} is on this replica's disk. */
    public void onFlushed(long offset, long nowMs) {
        flushStartOffset = offset >= flushEndOffset ? Long.MAX_VALUE : Math.max(flushStartOffset, offset);
        advanceHighWatermark(nowMs);
        check();
    }

    /** The log start offset has increased; the high watermark is never below it. */
    public void onLogStartRaised(long newLogStartOffset) {
        logStartOffset = newLogStartOffset;
        highWatermark = Math.max(highWatermark, newLogStartOffset);
        check();
    }

    /** For step mode: the in-sync followers that have lagged for so long count as having lagged beyond the limit. */
    public void skipLagLimit(long laggedMs, long nowMs) {
        followers.lagging(inSyncReplicas, logEndOffset, nowMs, laggedMs).forEach(FollowerProgress::expire);
    }

    /** {@code min.insync.replicas} or a lag limit has changed. */
    public void onSettings(ReplicaSettings newSettings, long nowMs) {
        settings = newSettings;
        advanceHighWatermark(nowMs);
        check();
    }

    /**
     * A follower fetches from {@code fetchOffset}, so it has all records below. Call {@link #mayFetch} first.
     *
     * <p>The fetch offset is the follower's only acknowledgement. So a record is committed by the fetch after the one
     * that carried it. Kafka: {@code Partition.updateFollowerFetchState} and {@code maybeExpandIsr}.
     *
     * @param followerLogStart its log start offset
     * @param brokerEpoch the follower's broker epoch from the request, -1 if it has none
     */
    public List<InSyncReplicasProposal> onFollowerFetch(
            int replicaId, long fetchOffset, long followerLogStart, long brokerEpoch, long nowMs) {
        FollowerProgress follower = followers.find(replicaId);
        if (follower == null) {
            return NOTHING;
        }
        long before = follower.logEndOffset();
        follower.fetchedFrom(fetchOffset, followerLogStart, brokerEpoch, logEndOffset, nowMs);
        if (!membership.isSilent(replicaId)) {
            follower.disconnectGrace().onFetch();
        }
        List<InSyncReplicasProposal> proposals = mayJoin(follower) && isReadyToLeaveFor(follower, nowMs)
                ? propose(Cause.CAUGHT_UP, List.of(follower), nowMs)
                : NOTHING;
        if (before != fetchOffset) {
            advanceHighWatermark(nowMs);
        }
        check();
        return proposals;
    }

    /**
     * The connection on which a follower last fetched has broken, or the follower is silent. Unless it fetches again
     * within its grace period, {@link #onTick} proposes to remove it from the in-sync replicas at
     * {@link #nextDeadlineMs}. Must not be called for an older connection than that of its last fetch. The leader never
     * proposes fewer replicas than the minimum, nor itself alone: if it loses all followers at once, it may be the one
     * that is disconnected.
     *
     * <p>Kafka has no such rule: it waits until the follower lags or is fenced.
     */
    public void onFollowerDisconnected(int replicaId, long nowMs) {
        FollowerProgress follower = followers.find(replicaId);
        if (follower != null) {
            follower.disconnectGrace().onDisconnected(nowMs);
        }
    }

    /**
     * Proposes to remove followers that lag, or whose grace period after a disconnection is over. The high watermark no
     * longer waits for followers that were about to join and have stopped fetching. Must be called every half
     * {@code maxLagMs}, and at {@link #nextDeadlineMs}.
     *
     * <p>Without the removal, one slow follower would hold back every commit. Kafka: {@code Partition.maybeShrinkIsr}.
     */
    public List<InSyncReplicasProposal> onTick(long nowMs) {
        advanceHighWatermark(nowMs);
        check();
        if (pending != null) {
            return NOTHING;
        }
        List<FollowerProgress> lagging = followers.lagging(inSyncReplicas, logEndOffset, nowMs, settings.maxLagMs());
        if (!lagging.isEmpty()) {
            return propose(Cause.LAGGING, lagging, nowMs);
        }
        if (nextDeadlineMs() > nowMs) {
            return NOTHING;
        }
        List<FollowerProgress> disconnected = followers.overdue(inSyncReplicas, nowMs, settings);
        disconnected.forEach(follower -> follower.disconnectGrace().onRemovalProposed(nowMs, settings));
        return propose(Cause.DISCONNECTED, disconnected, nowMs);
    }

    /**
     * When {@link #onTick} must be called in addition to its regular calls; {@link Long#MAX_VALUE} if it need not be.
     * May change with any event; never in the past after a tick.
     */
    public long nextDeadlineMs() {
        // The end of a reassignment can take the leader itself out.
        int working = (inSyncReplicas.contains(localId) ? 1 : 0) + followers.countWorking(inSyncReplicas);
        return pending != null || !Sparing.allowsForLink(working, settings.minInSyncReplicas(), replicas())
                ? DisconnectGrace.NEVER
                : followers.earliestDueMs(inSyncReplicas, settings);
    }

    /**
     * The controller has agreed to {@code proposal}. Ignored if that is no longer the pending one, because newer
     * metadata has arrived first. Kafka: {@code Partition.handleAlterPartitionUpdate}.
     *
     * @return whether it was the pending one
     */
    public boolean onAgreed(
            InSyncReplicasProposal proposal, int agreedPartitionEpoch, List<Integer> agreed, long nowMs) {
        if (!proposal.equals(pending)) {
            return false;
        }
        partitionEpoch = agreedPartitionEpoch;
        adoptInSyncReplicas(agreed);
        advanceHighWatermark(nowMs);
        check();
        return true;
    }

    /**
     * The controller has not agreed to {@code proposal}. Ignored if that is no longer the pending one.
     *
     * <p>Only a definite rejection takes a joining replica out of the maximal ISR. After any other error, the
     * controller may have accepted an attempt whose answer was lost. Kafka:
     * {@code Partition.handleAlterPartitionError}.
     */
    public List<InSyncReplicasProposal> onProposalRefused(InSyncReplicasProposal proposal, ProposalAnswer answer) {
        if (!proposal.equals(pending)) {
            return NOTHING;
        }
        return switch (answer) {
            case RETRY -> List.of(proposal);
            case SUPERSEDED -> NOTHING;
            case REJECTED -> {
                adoptInSyncReplicas(List.copyOf(inSyncReplicas));
                check();
                yield NOTHING;
            }
        };
    }

    /**
     * Checks whether records may be written; {@code acks} is -1 for all. Null if they may.
     *
     * <p>Below {@code min.insync.replicas} nothing is committed, so {@code acks=all} is refused before the append, and
     * a retry makes no duplicate. Kafka: {@code Partition.appendRecordsToLeader}. Unlike in Kafka, a leader that is
     * isolated by a network partition {@linkplain WriteWaits#refuses refuses writes}.
     */
    public @Nullable Refusal admit(int acks) {
        if (WriteWaits.refuses(membership, acks, maximalInSyncReplicas.size(), isUnderMin())) {
            return Refusal.NOT_LEADER;
        }
        return acks == -1 && isUnderMin() && !awaitsOnlyNewReplica() ? Refusal.NOT_ENOUGH_REPLICAS : null;
    }

    /** A new replica counts from its proposal on. Until the controller answers, writes wait instead of failing. */
    private boolean awaitsOnlyNewReplica() {
        return pending != null
                && maximalInSyncReplicas.size() == countedReplicas
                && pending.replicas().stream().noneMatch(this::isEstablished);
    }

    /** Whether a write with {@code acks=1} that is in the log must wait for its commit; see {@link WriteWaits}. */
    public boolean holdsAcknowledgements(long nowMs) {
        return nowMs < expectsSuccessorUntilMs
                || (pending != null && endsOwnAssignment(maximalInSyncReplicas))
                || WriteWaits.holdsAcknowledgements(membership, maximalInSyncReplicas.size(), isUnderMin(), nowMs);
    }

    /**
     * Another replica is about to be elected although this one works. Until then, writes with {@code acks=1} wait for their
     * commit. Kafka has no such step, and loses the records that the successor has not fetched.
     *
     * @return the offset that the in-sync replicas must reach before the election
     */
    public long expectSuccessor(long nowMs) {
        if (nowMs >= expectsSuccessorUntilMs) {
            acknowledgedEndOffset = logEndOffset;
        }
        expectsSuccessorUntilMs = nowMs + SUCCESSOR_EXPECTED_MS;
        return acknowledgedEndOffset;
    }

    /**
     * Checks whether a follower may fetch; null if it may. An empty log must begin at this log's start offset:
     * otherwise it would count as a log with all records below {@code fetchOffset}. A replica that can be elected had
     * them, and has deleted them earlier than this one; if it went back, it could use their offsets again as leader.
     *
     * <p>A fetch with an old broker epoch was sent before a restart, and may report records that the follower has lost
     * since (KIP-903). Kafka: {@code Partition.followerReplicaOrThrow} and {@code Replica.updateFetchStateOrThrow}.
     *
     * @param brokerEpoch the follower's broker epoch from the request, -1 if it has none
     */
    public @Nullable Refusal mayFetch(int replicaId, long brokerEpoch, FetchPosition asked) {
        int askedEpoch = asked.leaderEpoch();
        Refusal refusal = Refusal.of(askedEpoch, true, leaderEpoch, true);
        if (refusal != null) {
            return refusal;
        }
        if (followers.find(replicaId) == null) {
            return askedEpoch == -1 ? Refusal.NOT_LEADER : Refusal.NOT_ASSIGNED;
        }
        if (brokerEpoch != FollowerProgress.UNKNOWN && brokerEpoch < membership.brokerEpoch(replicaId)) {
            return Refusal.STALE_BROKER_EPOCH;
        }
        boolean isAhead = asked.isOfEmptyLog() && asked.fetchOffset() > logStartOffset;
        if (!isAhead) {
            return null;
        }
        if (brokerEpoch > membership.brokerEpoch(replicaId)) {
            return Refusal.UNKNOWN_EPOCH; // it has restarted, and new metadata will tell whether it is still eligible
        }
        boolean hadRecords = latest.mayElect(new Member(replicaId, brokerEpoch), inSyncReplicas, pending)
                && brokerEpoch == membership.brokerEpoch(replicaId) // else it may have restarted with an empty disk
                && asked.fetchOffset() >= highWatermark;
        return !hadRecords ? Refusal.OFFSET_OUT_OF_RANGE : null;
    }

    /** The high watermark: all below it is committed (exclusive). */
    public long highWatermark() {
        return highWatermark;
    }

    /** Whether the high watermark waits for {@link #onFlushed}. */
    public boolean awaitsFlush() {
        return flushStartOffset != Long.MAX_VALUE;
    }

    /** Leader epoch of this leader. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** Partition epoch: the version of the agreed in-sync replicas. */
    public int partitionEpoch() {
        return partitionEpoch;
    }

    /** Log end offset at the start of this leader epoch. */
    public long epochStartOffset() {
        return epochStartOffset;
    }

    /** The in-sync replicas that the controller has agreed to. Immutable. */
    public Set<Integer> inSyncReplicas() {
        return inSyncReplicas;
    }

    /** The agreed in-sync replicas and those proposed to join: the high watermark waits for all of them. Immutable. */
    public Set<Integer> maximalInSyncReplicas() {
        return maximalInSyncReplicas;
    }

    /** The proposed change of the in-sync replicas that the controller has not answered yet; null if there is none. */
    public @Nullable InSyncReplicasProposal pending() {
        return pending;
    }

    /** When {@link #pending} was made, by the clock of the events; undefined if there is none. */
    public long pendingSinceMs() {
        return pendingSinceMs;
    }

    /** Whether the connection of an in-sync replica has broken and it has not fetched again. */
    public boolean hasDisconnectedFollowers() {
        return followers.countDisconnected(inSyncReplicas) > 0;
    }

    /** Whether fewer replicas are in sync than {@link #minInSyncReplicas}. */
    public boolean isUnderMin() {
        return inSyncReplicas.size() < minInSyncReplicas();
    }

    /**
     * {@code min.insync.replicas}, but at most the number of {@linkplain #countReplicas counted} replicas: a higher
     * minimum could never be met. Kafka: {@code Partition.effectiveMinIsr}.
     */
    public int minInSyncReplicas() {
        return Sparing.required(settings.minInSyncReplicas(), countedReplicas);
    }

    /** Number of assigned replicas, including this one. */
    public int replicas() {
        return followers.all().length + 1;
    }

    /**
     * The lowest log start offset of this replica and its active followers: all below it is deleted everywhere.
     *
     * <p>DeleteRecords waits for it, so that the next leader does not serve deleted records (KIP-107). Kafka:
     * {@code Partition.lowWatermarkIfLeader}.
     */
    public long lowWatermark() {
        return Math.min(logStartOffset, followers.lowestLogStart(membership));
    }

    /**
     * Compaction may remove tombstones and transaction markers only below this offset. A follower that missed one would
     * keep a deleted key or take an aborted record for committed, so it would have to copy the log anew. The followers in
     * sync have all that is compacted. Kafka waits for no follower.
     */
    public long removableBelow(long nowMs) {
        long offset = Long.MAX_VALUE;
        for (FollowerProgress follower : followers.all()) {
            if (!follower.inMaximalSet() && follower.isAwaitedByCompaction(membership, nowMs)) {
                offset = Math.min(offset, follower.logEndOffset());
            }
        }
        return offset;
    }

    /** All followers, in the order of the assignment. */
    public List<FollowerView> followers(long nowMs) {
        return Followers.views(List.of(followers.all()), logEndOffset, nowMs);
    }

    private void adoptMetadata(Leadership leadership) {
        if (!leadership.inSyncReplicas().contains(localId)) {
            throw new IllegalStateException("leader " + localId + " is not in sync in " + leadership);
        }
        latest = leadership;
        followers.track(leadership.assignedReplicas(), localId);
        if (LeaderRules.isNews(leadership, leaderEpoch, partitionEpoch)) {
            partitionEpoch = leadership.partitionEpoch();
            adoptInSyncReplicas(leadership.inSyncReplicas());
        } else {
            setMaximal(maximalInSyncReplicas);
        }
    }

    /** Takes the ISR that the controller has, which ends any proposal. */
    private void adoptInSyncReplicas(List<Integer> agreed) {
        pending = null;
        inSyncReplicas = Set.copyOf(agreed);
        followers.noteInSync(inSyncReplicas);
        setMaximal(inSyncReplicas);
    }

    private void setMaximal(Set<Integer> replicas) {
        maximalInSyncReplicas = replicas;
        followers.setMaximal(replicas);
        countedReplicas = countReplicas();
    }

    /**
     * A replica that a reassignment adds does not count while the controller cannot elect it. Otherwise a partition with
     * fewer replicas than its minimum would refuse writes during the whole copy, as in Kafka. One that has left the ISR
     * under this leader may be eligible, even if the metadata do not show that yet.
     */
    private int countReplicas() {
        int counted = 1;
        for (FollowerProgress follower : followers.all()) {
            counted += follower.inMaximalSet() || isEstablished(follower.replicaId()) ? 1 : 0;
        }
        return counted;
    }

    private boolean isEstablished(int replicaId) {
        FollowerProgress follower = followers.find(replicaId);
        return !latest.addingReplicas().contains(replicaId)
                || latest.eligibleLeaderReplicas().contains(replicaId)
                || (follower != null && follower.wasInSync());
    }

    /**
     * Asks the controller to add or remove followers (AlterPartition, KIP-497). The controller elects from its own copy
     * of the ISR, so a leader must not change the ISR alone. The epochs in the proposal let the controller refuse a
     * leader that has been replaced, or has missed a change.
     *
     * <p>Until the answer arrives, the controller may have either ISR. So a joining follower counts at once, and a
     * leaving one still counts. Kafka: {@code Partition.prepareIsrExpand} and {@code prepareIsrShrink}.
     */
    private List<InSyncReplicasProposal> propose(Cause cause, List<FollowerProgress> changing, long nowMs) {
        assert pending == null : "a second proposal while one is pending";
        assert cause != Cause.CAUGHT_UP || changing.get(0).logEndOffset() >= Math.max(highWatermark, epochStartOffset)
                : "a follower joins that may lack committed records";
        Set<Integer> wanted = new TreeSet<>(inSyncReplicas);
        for (FollowerProgress follower : changing) {
            if (!wanted.remove(follower.replicaId())) {
                wanted.add(follower.replicaId());
            }
        }
        if (cause == Cause.CAUGHT_UP) {
            // Those that are removed still count until the controller has agreed.
            setMaximal(Set.copyOf(wanted));
        }
        pending = new InSyncReplicasProposal(
                leaderEpoch,
                partitionEpoch,
                followers.members(wanted, membership.brokerEpoch(localId)),
                cause,
                Followers.views(changing, logEndOffset, nowMs),
                logEndOffset,
                highWatermark);
        pendingSinceMs = nowMs;
        check();
        return List.of(pending);
    }

    private boolean mayJoin(FollowerProgress follower) {
        return pending == null
                && !follower.inMaximalSet()
                && !follower.disconnectGrace().isDisconnected()
                && LeaderRules.mayJoin(follower.logEndOffset(), highWatermark, epochStartOffset)
                && follower.isEligible(membership)
                && !endsReassignmentTooEarly(follower);
    }

    /** If this follower ends a reassignment that removes the leader, each successor must first have what is acknowledged. */
    private boolean isReadyToLeaveFor(FollowerProgress follower, long nowMs) {
        Set<Integer> inSync = new HashSet<>(inSyncReplicas);
        inSync.add(follower.replicaId());
        if (!endsOwnAssignment(inSync)) {
            return true;
        }
        long offset = expectSuccessor(nowMs);
        return offset <= highWatermark || offset <= followers.lowestLogEnd(inSync);
    }

    private boolean endsOwnAssignment(Set<Integer> inSync) {
        return latest.removingReplicas().contains(localId) && inSync.containsAll(latest.addingReplicas());
    }

    /**
     * Whether a reassignment would end with this follower in sync, and leave fewer in-sync replicas than the minimum. The
     * removed replicas are then deleted, but the controller may keep one as the only eligible leader, and the partition
     * can stay offline. So the follower joins after others have. (Kafka lets it join.)
     */
    private boolean endsReassignmentTooEarly(FollowerProgress follower) {
        Set<Integer> inSync = new HashSet<>(inSyncReplicas);
        inSync.add(follower.replicaId());
        int left = latest.inSyncAtEndOfReassignment(inSync).size();
        int replicas = replicas() - latest.removingReplicas().size();
        return left > 0 && !LeaderRules.mayCommit(left, Math.min(settings.minInSyncReplicas(), replicas));
    }

    /**
     * Commits records: raises the high watermark to the lowest log end offset in the maximal ISR. Whichever of these
     * replicas is elected next then has every record that a consumer has read, or that was acknowledged with
     * {@code acks=all}. With log end offsets 10, 10 and 7, the high watermark is 7, and offsets 0 to 6 are committed.
     *
     * <p>It stays where it is while the agreed ISR is below the minimum ({@link LeaderRules#mayCommit}), while a member
     * has restarted and the metadata do not show that yet ({@link LeaderRules#hasKnownBrokerEpoch}), and until every
     * member has fetched from this leader: an unknown log end offset is -1. It also waits for followers that are about
     * to join ({@link LeaderRules#waitsFor}), and for a flush that the topic requires.
     *
     * <p>It never falls, even if a follower reports less than before: consumers may have read those records.
     *
     * <p>Fetches are not its only cause. An append moves it if the leader is alone in the ISR, and a shrink if the
     * slowest follower has left. Kafka: {@code Partition.maybeIncrementLeaderHW}.
     */
    private void advanceHighWatermark(long nowMs) {
        if (!LeaderRules.mayCommit(inSyncReplicas.size(), minInSyncReplicas())) {
            return;
        }
        long candidate = Math.min(logEndOffset, flushStartOffset);
        for (FollowerProgress follower : followers.all()) {
            if (follower.inMaximalSet() && !LeaderRules.hasKnownBrokerEpoch(follower, membership)) {
                return;
            }
            if (follower.logEndOffset() < candidate && LeaderRules.waitsFor(follower, this, nowMs)) {
                candidate = follower.logEndOffset();
            }
        }
        if (candidate > highWatermark) {
            commitUpTo(candidate);
        }
    }

    private void commitUpTo(long offset) {
        assert offset > highWatermark : "the leader's high watermark falls";
        assert !isUnderMin() : "a commit below min.insync.replicas";
        assert offset <= followers.lowestLogEnd(maximalInSyncReplicas) : "a commit ahead of the maximal ISR";
        assert offset <= flushStartOffset : "a commit ahead of a required flush";
        highWatermark = offset;
    }

    boolean isAboutToJoin(FollowerProgress follower, long nowMs) {
        return follower.isAboutToJoin(logEndOffset, settings, membership, nowMs);
    }

    private void check() {
        assert maximalInSyncReplicas.containsAll(inSyncReplicas) : "the maximal ISR lacks an in-sync replica";
        assert pending != null || maximalInSyncReplicas.equals(inSyncReplicas)
                : "the maximal ISR outlives its proposal";
        assert pending == null || (pending.leaderEpoch() == leaderEpoch && pending.partitionEpoch() == partitionEpoch)
                : "a proposal outlives its epochs";
        if (highWatermark > logEndOffset || highWatermark < logStartOffset) {
            throw new IllegalStateException("high watermark " + highWatermark + " is outside the log [" + logStartOffset
                    + ", " + logEndOffset + "]");
        }
    }
}
