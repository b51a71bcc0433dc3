package io.highwater.replication.simulation.links;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Leadership;
import io.highwater.replication.LogBounds;
import io.highwater.replication.ProposalAnswer;
import io.highwater.replication.Refusal;
import io.highwater.replication.ReplicaSettings;
import io.highwater.replication.WriteFate;
import io.highwater.replication.WriteWaits;
import io.highwater.replication.recovery.LocalLog;
import io.highwater.replication.recovery.RecoveryAction;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.replication.simulation.PartitionRegistration;
import io.highwater.replication.simulation.links.ControllerSide.Altered;
import io.highwater.replication.simulation.links.RecordLog.Written;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One partition on one broker: drives the real {@link ReplicaRecovery}, {@link LeaderReplica} and {@link FollowerReplica}. */
final class Replica {
    private static final long MAX_LAG_MS = 30_000;
    private static final long MAX_BACKOFF_MS = 1_000;
    private static final long MAX_DOUBT_MS = 10_000;
    private static final long POLL_MS = 10;
    private static final long RECENT_MS = 60_000;
    private static final int LOST_IN_CRASH = 3;

    final int partition;
    final RecordLog log;
    private final Node node;
    private final BrokerSide broker;
    private final ReplicaRecovery recovery;
    private final Deque<Parked> produces = new ArrayDeque<>();
    private @Nullable LeaderReplica leader;
    private @Nullable FollowerReplica follower;
    private @Nullable PartitionRegistration state;
    private long highWatermark;
    private long acknowledgedOffset;
    private long acksOneAtMs;
    private long nextLagCheckMs;
    private boolean isPaused;
    private int failures;
    private long retryAtMs;

    /** A leader's answer to a fetch. */
    record Part(LeaderAnswer answer, List<Written> records) {
        boolean isNewsFor(FetchPosition asked) {
            return !isUsable() || !records.isEmpty() || answer.highWatermark() > asked.highWatermark();
        }

        boolean isUsable() {
            return answer.refusal() == null && answer.diverging() == null;
        }
    }

    private record Parked(int leaderEpoch, long endOffset, Writer.Kind kind, Consumer<Boolean> reply) {}

    /** @param before the same replica in a process that has crashed */
    Replica(Node node, BrokerSide broker, int partition, @Nullable Replica before) {
        this.node = node;
        this.broker = broker;
        this.partition = partition;
        this.log = before == null ? new RecordLog() : before.log;
        this.recovery = new ReplicaRecovery(broker);
        this.nextLagCheckMs = node.nowMs() + MAX_LAG_MS / 2;
        log.truncateTo(log.logEndOffset() - LOST_IN_CRASH);
        recovery.onOpened(before != null, false);
    }

    // Roles.

    void onMetadata(Metadata metadata) {
        recover(metadata);
        PartitionRegistration now = metadata.state(partition);
        if (now.equals(state) || recovery.holdsBack()) {
            return;
        }
        state = now;
        LogBounds bounds = new LogBounds(0, highWatermark, log.logEndOffset());
        if (now.leader() == node.id) {
            lead(
                    new Leadership(
                            now.leaderEpoch(),
                            now.partitionEpoch(),
                            now.replicas(),
                            now.inSync(),
                            List.of(),
                            List.of()),
                    bounds);
        } else if (follower != null && follower.leaderId() == now.leader()) {
            follower.onFollowing(now.leaderEpoch(), now.partitionEpoch());
        } else {
            leader = null;
            follower = new FollowerReplica(now.leader(), now.leaderEpoch(), now.partitionEpoch(), bounds);
            failures = 0;
            retryAtMs = 0;
            failProduces();
        }
    }

    private void lead(Leadership leadership, LogBounds bounds) {
        follower = null;
        if (leader == null) {
            acknowledgedOffset = 0;
            long graceMs = node.world.isEarly ? ReplicaSettings.DEFAULT_DISCONNECT_GRACE_MS : -1;
            ReplicaSettings settings = new ReplicaSettings(Metadata.MIN_IN_SYNC, MAX_LAG_MS, graceMs);
            leader = new LeaderReplica(
                    node.id, leadership, broker, settings, bounds, bounds.logEndOffset(), node.nowMs());
        } else {
            leader.onLeadership(leadership, node.nowMs());
        }
        node.world.ledger(partition).onLeading(node.id, leadership.leaderEpoch(), log);
        settle(leader, List.of());
    }

    private void recover(Metadata metadata) {
        PartitionRegistration now = metadata.state(partition);
        List<Integer> lost = metadata.partitions().get(partition).lost();
        boolean isLost = lost.contains(node.id);
        ReplicaMetadata seen = new ReplicaMetadata(
                node.id,
                now.leader(),
                now.leaderEpoch(),
                now.partitionEpoch(),
                now.replicas(),
                now.inSync(),
                now.eligible(),
                now.lastLeader() < 0 ? List.of() : List.of(now.lastLeader()),
                lost,
                List.of(),
                isLost ? ReplicaMetadata.Directory.MISSING : ReplicaMetadata.Directory.PRESENT,
                now.unclean(),
                true,
                Metadata.MIN_IN_SYNC,
                false,
                World.SESSION_MS);
        LocalLog local = new LocalLog(log.logEndOffset(), highWatermark, -1, false, null);
        for (RecoveryAction action : recovery.next(seen, local, node.nowMs())) {
            switch (action.kind()) {
                case REPORT_DIRECTORY -> {
                    if (isLost) {
                        broker.directories.assign(partition, false);
                    }
                }
                case ASK_FOR_ELECTION -> broker.directories.assign(partition, isLost);
                default -> throw new AssertionError("one crash and no damage, but " + node.id + " wants " + action);
            }
        }
        if (recovery.state() == ReplicaRecovery.State.COMPARING) {
            throw new AssertionError(node.id + " is elected alone although it may lack records of " + partition);
        }
    }

    boolean leads() {
        return leader != null;
    }

    /** Null before the first metadata of this process. */
    @Nullable
    PartitionRegistration state() {
        return state;
    }

    // As the leader.

    void produce(Writer.Kind kind, long number, Consumer<Boolean> reply) {
        produceAfterDoubt(kind, number, node.nowMs() + MAX_DOUBT_MS, reply);
    }

    /** As {@code AppendWait}. */
    private void produceAfterDoubt(Writer.Kind kind, long number, long untilMs, Consumer<Boolean> reply) {
        if (kind == Writer.Kind.IDEMPOTENT
                || leader == null
                || !WriteWaits.delaysAppends(
                        broker, node.id, leader.inSyncReplicas(), leader.minInSyncReplicas(), node.nowMs())) {
            append(kind, number, reply);
        } else if (node.nowMs() < untilMs) {
            node.later(POLL_MS, () -> broker.withDisk(() -> produceAfterDoubt(kind, number, untilMs, reply)));
        } else {
            reply.accept(false);
        }
    }

    private void append(Writer.Kind kind, long number, Consumer<Boolean> reply) {
        int acks = kind.acks();
        if (leader == null || broker.isFull() || leader.admit(acks) != null) {
            reply.accept(false);
            return;
        }
        acksOneAtMs = acks == 1 ? node.nowMs() : acksOneAtMs;
        log.records.add(new Written(leader.leaderEpoch(), number));
        leader.onAppended(log.logEndOffset(), node.nowMs());
        if (acks == 1 && !leader.holdsAcknowledgements(node.nowMs())) {
            acknowledgedOffset = log.logEndOffset();
            reply.accept(true);
        } else {
            produces.add(new Parked(leader.leaderEpoch(), log.logEndOffset(), kind, reply));
        }
        settle(leader, List.of());
    }

    boolean hasUncommittedAcks() {
        return leader != null && acknowledgedOffset > highWatermark;
    }

    boolean hasUnreplicatedWrites() {
        return hasUncommittedAcks() || (leader != null && node.nowMs() - acksOneAtMs < RECENT_MS);
    }

    private void releaseHeld() {
        for (Parked held : List.copyOf(produces)) {
            if (held.kind() == Writer.Kind.ACKS_ONE) {
                produces.remove(held);
                acknowledgedOffset = Math.max(acknowledgedOffset, held.endOffset());
                held.reply().accept(true);
            }
        }
    }

    void failProduces() {
        while (!produces.isEmpty()) {
            Parked write = produces.remove();
            if (write.kind() == Writer.Kind.IDEMPOTENT || !node.world.isEarly) {
                write.reply().accept(false);
            } else {
                findFate(write);
            }
        }
    }

    /** As {@code UnconfirmedWrites}. */
    private void findFate(Parked write) {
        PartitionRegistration known = broker.metadata().state(partition);
        EpochEnd end = new EpochEnd(write.leaderEpoch(), write.endOffset());
        WriteFate fate = WriteFate.PENDING;
        if (known.leader() >= 0 && node.world.connects(node.id, known.leader())) {
            Replica asked = node.world.node(known.leader()).broker().replica(partition);
            if (asked.leader != null && asked.leader.leaderEpoch() == known.leaderEpoch()) {
                fate = WriteFate.of(
                        end, end, LeaderAnswer.to(end.offset(), end.epoch(), asked.log, asked.highWatermark));
            }
        }
        if (fate == WriteFate.PENDING) {
            node.later(10 * POLL_MS, () -> findFate(write));
        } else {
            write.reply().accept(fate == WriteFate.COMMITTED);
        }
    }

    void onFetch(int id, long brokerEpoch, FetchPosition asked) {
        if (leader != null && read(id, brokerEpoch, asked).isUsable()) {
            settle(leader, leader.onFollowerFetch(id, asked.fetchOffset(), 0, brokerEpoch, node.nowMs()));
        }
    }

    Part read(int id, long brokerEpoch, FetchPosition asked) {
        if (leader == null) {
            Refusal refusal = Refusal.of(asked.leaderEpoch(), true, state == null ? -1 : state.leaderEpoch(), false);
            return new Part(LeaderAnswer.refused(Objects.requireNonNull(refusal)), List.of());
        }
        Refusal refusal = leader.mayFetch(id, brokerEpoch, asked);
        return refusal == null
                ? new Part(
                        LeaderAnswer.to(asked.fetchOffset(), asked.lastFetchedEpoch(), log, highWatermark),
                        log.from(asked.fetchOffset()))
                : new Part(LeaderAnswer.refused(refusal), List.of());
    }

    void onFollowerDisconnected(int id) {
        if (leader != null) {
            leader.onFollowerDisconnected(id, node.nowMs());
        }
    }

    void onTick(long nowMs) {
        if (leader != null && !leader.holdsAcknowledgements(nowMs)) {
            releaseHeld();
        }
        boolean isRegular = nowMs >= nextLagCheckMs;
        nextLagCheckMs = isRegular ? nowMs + MAX_LAG_MS / 2 : nextLagCheckMs;
        if (leader != null && (isRegular || leader.nextDeadlineMs() <= nowMs)) {
            settle(leader, leader.onTick(nowMs));
        }
    }

    private void settle(LeaderReplica leads, List<InSyncReplicasProposal> proposals) {
        proposals.forEach(proposal -> propose(leads, proposal));
        if (leads.highWatermark() > highWatermark) {
            node.world.ledger(partition).onCommitted(leads.leaderEpoch(), log, highWatermark, leads.highWatermark());
        }
        highWatermark = leads.highWatermark();
        while (!produces.isEmpty() && produces.element().endOffset() <= highWatermark) {
            produces.remove().reply().accept(true);
        }
        broker.fetches.wake();
    }

    private void propose(LeaderReplica leads, InSyncReplicasProposal proposal) {
        node.world.say("%d proposes for %d: %s %s", node.id, partition, proposal.replicas(), proposal.cause());
        broker.proposals.<Altered>ask(
                () -> (server, on, reply) -> server.controller().onProposal(node.id, partition, proposal, reply),
                altered -> broker.withDisk(() -> onAltered(leads, proposal, altered)));
    }

    private void onAltered(LeaderReplica leads, InSyncReplicasProposal proposal, Altered altered) {
        if (leads != leader) {
            return;
        }
        ProposalAnswer refusal = altered.refusal();
        if (refusal == null) {
            leads.onAgreed(
                    proposal, altered.state().partitionEpoch(), altered.state().inSync(), node.nowMs());
        }
        settle(leads, refusal == null ? List.of() : leads.onProposalRefused(proposal, refusal));
    }

    // As a follower.

    boolean follows(int id) {
        return follower != null && follower.leaderId() == id;
    }

    void setPaused(boolean paused) {
        isPaused = paused;
    }

    boolean backsOff() {
        return node.nowMs() < retryAtMs;
    }

    @Nullable
    FetchPosition nextFetch() {
        return follower == null || isPaused || backsOff() ? null : follower.nextFetch(log);
    }

    void onFetched(FetchPosition asked, Part part) {
        if (follower == null) {
            return;
        }
        FollowerAction action = follower.onAnswer(asked, part.answer(), log);
        switch (action.kind()) {
            case APPEND -> append(follower, part);
            case TRUNCATE, RESTART -> {
                log.truncateTo(action.offset());
                follower.onTruncated(log.logEndOffset());
            }
            case BACK_OFF -> backOff();
            case IGNORE, HALT -> {}
            case ASK_BOUNDS, ASK_TIER -> throw new AssertionError("no log here has lost its start: " + action);
        }
        highWatermark = follower.highWatermark();
    }

    private void append(FollowerReplica follows, Part part) {
        if (broker.isFull() && !part.records().isEmpty()) {
            backOff();
            return;
        }
        failures = 0;
        log.records.addAll(part.records());
        follows.onFetched(part.answer().highWatermark(), 0, log.logEndOffset());
        if (log.logEndOffset() >= part.answer().highWatermark()) {
            recovery.onCaughtUp();
        }
    }

    private void backOff() {
        retryAtMs = node.nowMs() + Math.min(MAX_BACKOFF_MS, 20L << Math.min(failures++, 16));
    }
}
