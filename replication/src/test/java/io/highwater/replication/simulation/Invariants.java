package io.highwater.replication.simulation;

import io.highwater.replication.InSyncReplicasProposal.Cause;
import io.highwater.replication.simulation.CommitHistory.Ack;
import io.highwater.replication.simulation.CommitHistory.Append;
import io.highwater.replication.simulation.CommitHistory.Cut;
import io.highwater.replication.simulation.CommitHistory.EarlyRemovals;
import io.highwater.replication.simulation.CommitHistory.Proposed;
import io.highwater.replication.simulation.CommitHistory.Read;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The invariants of replication, which must hold whatever faults occur. */
final class Invariants {
    private Invariants() {}

    static final Invariant HIGH_WATERMARK_IS_INSIDE_THE_LOG =
            new Invariant("log start <= high watermark <= log end", Invariants::highWatermarkOutsideTheLog);

    static final Invariant A_LEADER_NEVER_UNCOMMITS =
            new Invariant("the high watermark of a leader never decreases", Invariants::uncommitted);

    static final Invariant LOGS_ARE_EQUAL_BELOW_THE_HIGH_WATERMARK = new Invariant(
            "below their high watermarks all replicas have the same records", Invariants::differentCommit);

    static final Invariant IN_SYNC_MEANS_HOLDING_ALL_COMMITTED = new Invariant(
            "every live replica that is in sync or eligible has all committed records", Invariants::inSyncWithout);

    static final Invariant NO_COMMITTED_RECORD_IS_LOST = new Invariant(
            "a leader has all committed records, unless min.insync.replicas copies were lost or it was"
                    + " elected uncleanly",
            cluster -> cluster.history.loss);

    static final Invariant ONE_LEADER_WRITES_PER_EPOCH =
            new Invariant("no process appends in a leader epoch that another one has led", Invariants::twoWriters);

    static final Invariant EPOCH_AND_OFFSET_NAME_ONE_RECORD =
            new Invariant("leader epoch and offset identify a record", Invariants::twoRecords);

    static final Invariant COMMITTED_MEANS_ENOUGH_COPIES = new Invariant(
            "committed records have at least min.insync.replicas copies, or had until brokers died",
            Invariants::tooFewCopies);

    static final Invariant ACKNOWLEDGED_MEANS_COMMITTED = new Invariant(
            "a batch acknowledged with acks=all is committed at the returned offset", Invariants::uncommittedAck);

    static final Invariant READERS_SEE_ONLY_COMMITTED =
            new Invariant("a consumer reads only committed records, below the high watermark", Invariants::badRead);

    static final Invariant ONLY_UNCOMMITTED_IS_CUT =
            new Invariant("no committed record is truncated", Invariants::cutCommitted);

    static final Invariant ONCE_AND_IN_ORDER = new Invariant(
            "the records of an idempotent producer are committed once and in order", Invariants::repetition);

    static final Invariant A_LEADER_IS_IN_SYNC = new Invariant(
            "the leader is in sync, and all in-sync replicas are assigned", Invariants::impossibleDecision);

    static final Invariant AN_EARLY_SHRINK_KEEPS_THE_MINIMUM = new Invariant(
            "a leader never proposes to remove a disconnected follower if too few or none would remain",
            Invariants::shrinkBelowMinimum);

    static final Invariant EARLY_SHRINKS_BECOME_RARER = new Invariant(
            "before a disconnected follower is removed again, its grace period doubles, up to the lag limit",
            Invariants::shrinkStorm);

    static final Invariant FLUSHED_BEFORE_COMMITTED =
            new Invariant("a leader that flushes each batch commits it afterwards", Invariants::unflushedCommit);

    static final Invariant ONE_GOOD_COPY_IS_ENOUGH = new Invariant(
            "while one replica has a committed record, no repair gives it up or changes it",
            cluster -> cluster.wrongRepair);

    static final Invariant A_REASSIGNMENT_KEEPS_THE_MINIMUM = new Invariant(
            "no proposal ends a reassignment, which deletes the old replicas, with fewer in-sync replicas than the minimum",
            cluster -> cluster.controller.earlyEnd);

    static final List<Invariant> ALL = List.of(
            A_REASSIGNMENT_KEEPS_THE_MINIMUM,
            ONE_GOOD_COPY_IS_ENOUGH,
            GoodCopyInvariants.KEPT_ASIDE,
            GoodCopyInvariants.MOST_COMPLETE,
            HIGH_WATERMARK_IS_INSIDE_THE_LOG,
            A_LEADER_NEVER_UNCOMMITS,
            LOGS_ARE_EQUAL_BELOW_THE_HIGH_WATERMARK,
            IN_SYNC_MEANS_HOLDING_ALL_COMMITTED,
            NO_COMMITTED_RECORD_IS_LOST,
            ONE_LEADER_WRITES_PER_EPOCH,
            EPOCH_AND_OFFSET_NAME_ONE_RECORD,
            COMMITTED_MEANS_ENOUGH_COPIES,
            ACKNOWLEDGED_MEANS_COMMITTED,
            READERS_SEE_ONLY_COMMITTED,
            ONLY_UNCOMMITTED_IS_CUT,
            ONCE_AND_IN_ORDER,
            A_LEADER_IS_IN_SYNC,
            AN_EARLY_SHRINK_KEEPS_THE_MINIMUM,
            EARLY_SHRINKS_BECOME_RARER,
            FLUSHED_BEFORE_COMMITTED);

    private static @Nullable String unflushedCommit(SimulatedCluster cluster) {
        for (SimulatedBroker broker : cluster.brokers) {
            Leading leading = broker.isUp() ? broker.leading() : null;
            if (cluster.settings.leaderFlushes() && leading != null && leading.hasCommittedUnflushed()) {
                return broker.id + " has committed up to " + broker.highWatermark() + " and flushed up to "
                        + broker.log().flushedTo();
            }
        }
        return null;
    }

    private static @Nullable String highWatermarkOutsideTheLog(SimulatedCluster cluster) {
        for (SimulatedBroker broker : cluster.brokers) {
            SimulatedLog log = broker.log();
            long highWatermark = broker.highWatermark();
            if (broker.isUp() && (highWatermark < log.logStartOffset() || highWatermark > log.logEndOffset())) {
                return broker.id + " has high watermark " + highWatermark + " and log " + log;
            }
        }
        return null;
    }

    private static @Nullable String uncommitted(SimulatedCluster cluster) {
        for (SimulatedBroker broker : cluster.brokers) {
            if (broker.isUp() && broker.leading() != null) {
                long before = cluster.history.commitsBefore.getOrDefault(broker.leaderEpoch(), 0L);
                if (broker.highWatermark() < before) {
                    return broker.id + " went from " + before + " to " + broker.highWatermark();
                }
            }
        }
        return null;
    }

    private static @Nullable String differentCommit(SimulatedCluster cluster) {
        CommitHistory history = cluster.history;
        for (SimulatedBroker broker : cluster.brokers) {
            boolean bound = broker.isUp() && history.isValid(broker) && !history.isAstray(broker);
            if (bound && broker.highWatermark() > broker.log().sameAs(history.committed, history.deletedBelow)) {
                return broker.id + " holds as committed up to " + broker.highWatermark() + ": " + broker.log()
                        + " but committed is " + history.committed;
            }
        }
        return null;
    }

    private static @Nullable String inSyncWithout(SimulatedCluster cluster) {
        CommitHistory history = cluster.history;
        PartitionRegistration state = cluster.controller.image().partition();
        if (history.isUnjudged(state)) {
            return null;
        }
        for (SimulatedBroker broker : cluster.brokers) {
            // The controller can list a removed replica as eligible, but elects none.
            boolean bound = state.inSync().contains(broker.id)
                    || (state.eligible().contains(broker.id) && state.replicas().contains(broker.id));
            if (bound
                    && !history.isDead(broker.id)
                    && !history.isAstray(broker)
                    && broker.log().sameAs(history.committed, history.deletedBelow) < history.committed.size()) {
                return broker.id + " has " + broker.log() + ", committed is " + history.committed + ", decided "
                        + state;
            }
        }
        return null;
    }

    private static @Nullable String twoWriters(SimulatedCluster cluster) {
        for (Append append : cluster.history.appends) {
            String leader = cluster.history.leaders.get(append.entry().leaderEpoch());
            String writer = append.broker().process();
            if (append.asLeader() && !writer.equals(leader)) {
                return writer + " appended " + append.entry() + ", " + leader + " has led in that epoch";
            }
        }
        return null;
    }

    private static @Nullable String twoRecords(SimulatedCluster cluster) {
        for (Append append : cluster.history.appends) {
            Entry known = cluster.history.written.get(CommitHistory.key(append.entry(), append.offset()));
            if (known != null && !known.equals(append.entry())) {
                return append.entry() + " and " + known + " at " + append.offset();
            }
        }
        return null;
    }

    private static @Nullable String tooFewCopies(SimulatedCluster cluster) {
        CommitHistory history = cluster.history;
        for (int offset = history.committedBefore; offset < history.committed.size(); offset++) {
            int copies = 0;
            for (SimulatedBroker broker : cluster.brokers) {
                SimulatedLog log = broker.log();
                boolean holds = log.has(offset) && log.get(offset).equals(history.committed.get(offset));
                copies += holds || offset < history.deletedBelow || history.diedWith(broker, offset) ? 1 : 0;
            }
            if (copies < cluster.minInSync()) {
                return history.committed.get(offset) + " at " + offset + " has " + copies;
            }
        }
        return null;
    }

    private static @Nullable String uncommittedAck(SimulatedCluster cluster) {
        List<Entry> committed = cluster.history.committed;
        for (Ack ack : cluster.history.acks) {
            for (int i = 0; i < ack.request().count(); i++) {
                int offset = (int) ack.baseOffset() + i;
                int sequence = ack.request().firstSequence() + i;
                if (offset >= committed.size()
                        || committed.get(offset).sequence() != sequence
                        || !committed
                                .get(offset)
                                .producer()
                                .equals(ack.request().producer())) {
                    return ack + " but committed is " + committed;
                }
            }
        }
        return null;
    }

    private static @Nullable String badRead(SimulatedCluster cluster) {
        List<Entry> committed = cluster.history.committed;
        for (Read read : cluster.history.reads) {
            int offset = (int) read.offset();
            if (offset >= read.highWatermark()
                    || offset >= committed.size()
                    || (offset >= cluster.history.deletedBelow
                            && !committed.get(offset).equals(read.entry()))) {
                return read.server().id + " gave " + read.entry() + " at " + offset;
            }
        }
        return null;
    }

    private static @Nullable String cutCommitted(SimulatedCluster cluster) {
        List<Entry> committed = cluster.history.committed;
        for (Cut cut : cluster.history.cuts) {
            for (int i = 0; i < cut.records().size(); i++) {
                int offset = (int) cut.offset() + i;
                if (offset < committed.size()
                        && !cluster.history.isDead(cut.broker().id)
                        && committed.get(offset).equals(cut.records().get(i))) {
                    return cut.broker().id + " cut " + committed.get(offset) + " at " + offset;
                }
            }
        }
        return null;
    }

    private static @Nullable String repetition(SimulatedCluster cluster) {
        CommitHistory history = cluster.history;
        for (int offset = history.committedBefore; offset < history.committed.size(); offset++) {
            Entry entry = history.committed.get(offset);
            if (entry.producer().startsWith(Simulation.IDEMPOTENT)) {
                int before = offset == history.committedBefore
                        ? history.newestSequences.getOrDefault(entry.producer(), -1)
                        : newestBefore(history, offset, entry.producer());
                boolean gapIsForgiven = history.permittedLosses() > 0 && entry.sequence() > before;
                if (entry.sequence() != before + 1 && !gapIsForgiven) {
                    return entry + " at " + offset + " follows number " + before;
                }
            }
        }
        return null;
    }

    private static int newestBefore(CommitHistory history, int offset, String producer) {
        for (int earlier = offset - 1; earlier >= history.committedBefore; earlier--) {
            if (history.committed.get(earlier).producer().equals(producer)) {
                return history.committed.get(earlier).sequence();
            }
        }
        return history.newestSequences.getOrDefault(producer, -1);
    }

    private static @Nullable String impossibleDecision(SimulatedCluster cluster) {
        for (PartitionRegistration state : cluster.history.decisions) {
            boolean led = state.leader() == -1 || state.inSync().contains(state.leader());
            if (!led || !state.replicas().containsAll(state.inSync())) {
                return state.toString();
            }
        }
        return null;
    }

    private static @Nullable String shrinkBelowMinimum(SimulatedCluster cluster) {
        for (Proposed proposed : cluster.history.proposals) {
            boolean impatient = proposed.proposal().cause() == Cause.DISCONNECTED;
            if (impatient && proposed.proposal().members().size() < Math.max(2, cluster.minInSync())) {
                return proposed.toString();
            }
        }
        return null;
    }

    private static @Nullable String shrinkStorm(SimulatedCluster cluster) {
        for (Proposed proposed : cluster.history.proposals) {
            if (proposed.proposal().cause() != Cause.DISCONNECTED) {
                continue;
            }
            long nowMs = proposed.leader().clockMs();
            for (int follower : proposed.proposal().replicas()) {
                EarlyRemovals before = cluster.history.removed(proposed.leader(), follower);
                long patience = cluster.settings.disconnectGraceMs() << before.times();
                boolean early = nowMs - before.atMs() < Math.min(patience, cluster.settings.maxLagMs());
                if (before.times() > 0 && early) {
                    return proposed + " after " + before;
                }
            }
        }
        return null;
    }
}
