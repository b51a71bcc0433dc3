package io.highwater.replication.simulation;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Leadership;
import io.highwater.replication.ProposalAnswer;
import io.highwater.replication.Refusal;
import io.highwater.replication.simulation.Network.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A broker as the leader: calls a {@link LeaderReplica} and keeps the requests that have to wait. */
final class Leading {
    private final SimulatedBroker broker;
    private final SimulatedCluster cluster;
    private final LeaderReplica replica;
    private final List<ParkedProduce> produces = new ArrayList<>();
    private final List<ParkedFetch> fetches = new ArrayList<>();
    private final long inheritedHighWatermark;
    private boolean ended;

    /** The one timer for {@link LeaderReplica#nextDeadlineMs}, -1 if it is not set. */
    private long armedMs = -1;

    /** Waits for the high watermark to reach {@code requiredOffset}. */
    private record ParkedProduce(Produce request, long baseOffset, long requiredOffset, Consumer<Produced> reply) {}

    /** Waits for records or a high watermark that a follower at {@code position} does not have. */
    private record ParkedFetch(FetchPosition position, Consumer<Fetched> reply) {}

    Leading(SimulatedBroker broker, LeaderReplica replica, long inheritedHighWatermark) {
        this.inheritedHighWatermark = inheritedHighWatermark;
        this.broker = broker;
        this.cluster = broker.cluster;
        this.replica = replica;
    }

    /** Another broker leads, or the process dies: waiting requests get no response. */
    void end() {
        ended = true;
        produces.forEach(parked -> parked.reply.accept(Produced.refused(Refusal.NOT_LEADER)));
        fetches.forEach(parked -> parked.reply.accept(Fetched.refused(Refusal.NOT_LEADER)));
        produces.clear();
        fetches.clear();
    }

    void onLeadership(Leadership leadership) {
        boolean newReign = leadership.leaderEpoch() > replica.leaderEpoch();
        if (newReign) {
            broker.log().startEpoch(leadership.leaderEpoch());
        }
        replica.onLeadership(leadership, broker.clockMs());
        if (newReign) {
            cluster.history.onLeading(broker, leadership.leaderEpoch());
        }
        settle();
    }

    void onProduce(Produce request, Consumer<Produced> reply) {
        Refusal refusal = replica.admit(request.acks());
        if (refusal != null) {
            reply.accept(Produced.refused(refusal));
            return;
        }
        SimulatedLog log = broker.log();
        long baseOffset = log.logEndOffset();
        if (request.idempotent()) {
            long before = offsetOf(request.producer(), request.firstSequence());
            int next = nextSequence(request.producer());
            if (before == -1 && next != -1 && request.firstSequence() != next) {
                reply.accept(Produced.asOutOfOrder());
                return;
            }
            baseOffset = before == -1 ? baseOffset : before;
        }
        if (baseOffset == log.logEndOffset()) {
            append(request);
        }
        long required = baseOffset + request.count();
        if (request.acks() == -1) {
            produces.add(new ParkedProduce(request, baseOffset, required, reply));
        } else {
            reply.accept(Produced.at(baseOffset));
        }
        settle();
    }

    private void append(Produce request) {
        SimulatedLog log = broker.log();
        long baseOffset = log.logEndOffset();
        for (int i = 0; i < request.count(); i++) {
            int sequence = request.firstSequence() + i;
            Entry entry =
                    new Entry(replica.leaderEpoch(), request.producer(), sequence, sequence == request.lastSequence());
            log.append(entry);
            cluster.history.onAppended(broker, log.logEndOffset() - 1, entry, true);
        }
        cluster.say("%d appends %s", broker.id, log.describe(baseOffset, log.logEndOffset()));
        long endOffset = log.logEndOffset();
        if (cluster.settings.leaderFlushes()) {
            replica.onAppendedToFlush(endOffset, broker.clockMs());
            flushSoon();
        } else {
            replica.onAppended(endOffset, broker.clockMs());
        }
    }

    void flushSoon() {
        long endOffset = broker.log().logEndOffset();
        broker.later(cluster.random.nextInt(50), () -> onFlushed(endOffset));
    }

    private void onFlushed(long offset) {
        if (!ended) {
            broker.log().flushTo(offset);
            replica.onFlushed(offset, broker.clockMs());
            settle();
        }
    }

    /** Whether this leader has committed a record that is not on its disk. */
    boolean hasCommittedUnflushed() {
        return replica.highWatermark()
                > Math.max(inheritedHighWatermark, broker.log().flushedTo());
    }

    void onFetch(int replicaId, long brokerEpoch, FetchPosition position, Consumer<Fetched> reply) {
        Refusal refusal = replica.mayFetch(replicaId, brokerEpoch, position);
        if (refusal != null) {
            reply.accept(Fetched.refused(refusal));
            return;
        }
        Fetched fetched = read(position);
        if (fetched.isRefused() || fetched.answer().diverging() != null) {
            reply.accept(fetched);
            return;
        }
        perform(replica.onFollowerFetch(
                replicaId, position.fetchOffset(), position.logStartOffset(), brokerEpoch, broker.clockMs()));
        if (isNew(fetched, position) || cluster.settings.fetchWaitMs() == 0) {
            reply.accept(fetched);
        } else {
            ParkedFetch parked = new ParkedFetch(position, reply);
            fetches.add(parked);
            broker.later(cluster.settings.fetchWaitMs(), () -> {
                if (fetches.remove(parked)) {
                    parked.reply.accept(read(parked.position));
                }
            });
        }
        settle();
    }

    void onDisconnected(int replicaId) {
        replica.onFollowerDisconnected(replicaId, broker.clockMs());
        settle();
    }

    void onTick() {
        perform(replica.onTick(broker.clockMs()));
        settle();
    }

    /** Deletes records at the start of the log, for retention or a DeleteRecords request. */
    void raiseLogStart(long offset) {
        cluster.history.onDeleted(offset);
        broker.log().raiseStart(offset);
        replica.onLogStartRaised(offset);
        cluster.say("%d has log start %d, the lowest of all replicas is %d", broker.id, offset, replica.lowWatermark());
        settle();
    }

    /** Called after every event: answers the waiting requests that can be answered now. */
    void settle() {
        if (replica.highWatermark() != broker.highWatermark()) {
            cluster.say("%d commits up to %d", broker.id, replica.highWatermark());
            broker.setHighWatermark(replica.highWatermark());
        }
        for (ParkedProduce parked : List.copyOf(produces)) {
            if (parked.requiredOffset <= replica.highWatermark()) {
                produces.remove(parked);
                parked.reply.accept(Produced.at(parked.baseOffset));
            }
        }
        for (ParkedFetch parked : List.copyOf(fetches)) {
            Fetched fetched = read(parked.position);
            if (isNew(fetched, parked.position)) {
                fetches.remove(parked);
                parked.reply.accept(fetched);
            }
        }
        long deadlineMs = replica.nextDeadlineMs();
        if (!replica.hasDisconnectedFollowers() && deadlineMs != Long.MAX_VALUE) {
            throw new IllegalStateException(broker.id + " plans to remove a follower that is connected");
        }
        if (deadlineMs != Long.MAX_VALUE && deadlineMs != armedMs) {
            armedMs = deadlineMs;
            broker.later(Math.max(0, deadlineMs - broker.clockMs()), () -> {
                armedMs = -1;
                if (!ended && replica.nextDeadlineMs() <= broker.clockMs()) {
                    onTick();
                }
            });
        }
    }

    private void perform(List<InSyncReplicasProposal> proposals) {
        proposals.forEach(this::propose);
    }

    private void propose(InSyncReplicasProposal proposal) {
        cluster.say("%d proposes in-sync replicas %s", broker.id, new ProposalText(proposal));
        cluster.history.onProposed(broker, proposal);
        send(proposal);
    }

    private void send(InSyncReplicasProposal proposal) {
        cluster.network.<Controller.Verdict>call(
                broker,
                cluster.controller,
                Channel.PROPOSALS,
                reply -> reply.accept(cluster.controller.alter(broker.id, broker.brokerEpoch(), proposal)),
                verdict -> onVerdict(proposal, verdict),
                () -> broker.later(50, () -> {
                    if (!ended) {
                        send(proposal);
                    }
                }));
    }

    private void onVerdict(InSyncReplicasProposal proposal, Controller.Verdict verdict) {
        if (ended) {
            return;
        }
        ProposalAnswer refused = verdict.refused();
        if (refused == null) {
            PartitionRegistration agreed = verdict.state();
            replica.onAgreed(proposal, agreed.partitionEpoch(), agreed.inSync(), broker.clockMs());
        } else {
            replica.onProposalRefused(proposal, refused).forEach(again -> broker.later(50, () -> send(again)));
        }
        settle();
    }

    private Fetched read(FetchPosition position) {
        SimulatedLog log = broker.log();
        LeaderAnswer answer =
                LeaderAnswer.to(position.fetchOffset(), position.lastFetchedEpoch(), log, replica.highWatermark());
        boolean records = answer.refusal() == null && answer.diverging() == null;
        return new Fetched(
                answer,
                records ? log.readBatches(position.fetchOffset(), cluster.settings.maxFetchRecords()) : List.of());
    }

    private static boolean isNew(Fetched fetched, FetchPosition position) {
        return fetched.isRefused()
                || fetched.answer().diverging() != null
                || !fetched.records().isEmpty()
                || fetched.answer().highWatermark() > position.highWatermark();
    }

    private long offsetOf(String producer, int sequence) {
        SimulatedLog log = broker.log();
        for (long offset = log.logEndOffset() - 1; offset >= log.logStartOffset(); offset--) {
            Entry entry = log.get(offset);
            if (entry.sequence() == sequence && entry.producer().equals(producer)) {
                return offset;
            }
        }
        return -1;
    }

    /** The next sequence number; -1 for an unknown producer, which may begin with any. */
    private int nextSequence(String producer) {
        SimulatedLog log = broker.log();
        for (long offset = log.logEndOffset() - 1; offset >= log.logStartOffset(); offset--) {
            if (log.get(offset).producer().equals(producer)) {
                return log.get(offset).sequence() + 1;
            }
        }
        return -1;
    }

    LeaderReplica replica() {
        return replica;
    }

    int leaderEpoch() {
        return replica.leaderEpoch();
    }

    boolean isAwaited() {
        return !produces.isEmpty();
    }
}
