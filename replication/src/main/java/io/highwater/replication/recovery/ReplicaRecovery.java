package io.highwater.replication.recovery;

import io.highwater.replication.Membership;
import io.highwater.replication.recovery.CopyRules.Obstacle;
import io.highwater.replication.recovery.CopyRules.Verdict;
import io.highwater.replication.recovery.RecoveryAction.Kind;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one replica may lead, and how it gets back records that it lacks. An event ({@code on...}) notes a fact,
 * or ends a state that waits for it. In {@link #next}, the state asks for actions and returns its successor. That is called
 * after each event, with all new metadata, and regularly while the replica {@link #isBusy}. Outlives roles, and logs that
 * are closed and opened again. Not thread-safe.
 *
 * <pre>
 * Offline -- opened --&gt; Serving -- only a copy helps --&gt; Leaving -- replaces or reopens its log --&gt; Offline
 *                          '-- closed, or gets its old log back --&gt; Offline
 * </pre>
 *
 * In any state, a log that fails is offline, and one that is opened is serving. While it is serving, its {@link Candidacy} and its {@link Repair} go through
 * their own states side by side.
 *
 * <p>Each state holds its own data and returns its successor, so the code permits no other transitions. The doubt is no
 * state but a fact, which lasts through a repair or a move to another directory. After a restart the state follows from
 * the mark of a clean shutdown, {@code .highwater-in-doubt}, {@code .highwater-damage}, {@code .highwater-incomplete},
 * and an old log under {@code replaced/}, with its offsets in {@code .highwater-replaced}.
 */
public final class ReplicaRecovery {

    /** If the controller has not confirmed a hand-over after this time, the replica continues with its log. */
    public static final long HAND_OVER_MAX_MS = 30_000;

    /** If a new copy does not grow for so long, its source is verified again. */
    public static final long COPY_STALL_MS = 30_000;

    /** Where a replica stands, in one word. */
    public enum State {
        /** It has no open log. */
        OFFLINE,
        /** It has all records that the controller counts on. */
        TRUSTED,
        /** It may lack some, until it has caught up with a leader. */
        IN_DOUBT,
        /** It is elected while in doubt. It neither leads nor fetches until the logs are compared. */
        COMPARING,
        /** Another log is more complete. It waits until the controller has elected that one. */
        HANDING_OVER,
        /** It has known damage, or was away for too long to follow. */
        REPAIRING,
        /** It reads the leader's whole log, before it gives up its own. */
        VERIFYING,
        /** It is stopped, and waits until it is out of the ISR and cannot be elected. */
        LEAVING,
        /** It has begun empty in place of another log, and is not in sync yet. */
        COPYING
    }

    /** Why a log cannot be used. */
    public enum Failure {
        /** Its files cannot be read or written. */
        FILES,
        /** The topic's settings are refused; other brokers may refuse them too. */
        SETTINGS,
        /** The disk is full. The broker then gives up all its leaderships at once. */
        FULL_DISK
    }

    private final Membership brokers;
    private final ReplicaFacts facts = new ReplicaFacts();
    private Phase phase = Offline.CLOSED;

    /** A replica that is offline. */
    public ReplicaRecovery(Membership brokers) {
        this.brokers = brokers;
    }

    // ---- states ----

    private sealed interface Phase {
        /** @param log null if the replica is stopped or has no open log */
        Phase next(RecoveryStep step, @Nullable LocalLog log);

        State state(ReplicaFacts facts);

        boolean isBusy();
    }

    /** @param lost null unless files of the log are gone */
    private record Offline(@Nullable LostLog lost) implements Phase {
        static final Offline CLOSED = new Offline(null);

        @Override
        public Offline next(RecoveryStep step, @Nullable LocalLog log) {
            ReplicaMetadata metadata = step.metadata();
            if (step.facts().needsOldLog(metadata)) {
                step.restoreLog();
            } else if (lost != null) {
                lost.next(step);
            } else if (step.facts().hasOldLog
                    && metadata.isHandedOver()
                    && metadata.isInSync()
                    && metadata.hasSource()) {
                // A late fetch of the old log has put it back, and writes would wait for it.
                step.handOver();
            }
            return this;
        }

        @Override
        public State state(ReplicaFacts facts) {
            return State.OFFLINE;
        }

        @Override
        public boolean isBusy() {
            return lost != null && lost.isSearching();
        }
    }

    /** The log is open. */
    private static final class Serving implements Phase {
        private final Electability electability = new Electability();
        private Candidacy candidacy = new Candidacy.NotElected();
        private Repair repair = new Repair.Whole();

        /** See {@link ReplicaRecovery#onAwayTooLong}. */
        private boolean wasAwayTooLong;

        /** To which offset the log last grew, and when. */
        private long grownTo = -1;

        private long grownAtMs;

        @Override
        public Phase next(RecoveryStep step, @Nullable LocalLog log) {
            if (log == null || step.facts().needsOldLog(step.metadata())) {
                return Offline.CLOSED.next(step, null);
            }
            step.facts().copyEpoch = step.metadata().leaderEpoch();
            candidacy = candidacy.next(step, log);
            if (candidacy instanceof Candidacy.Leading) {
                step.facts().mayLackRecords = false;
                wasAwayTooLong = false;
            }
            Repair.Trouble trouble = new Repair.Trouble(log.isDamaged(), wasAwayTooLong, hasStalled(step, log));
            if (repair instanceof Repair.Verified && trouble.isStalledCopy()) {
                grownAtMs = step.nowMs(); // the copy gets its time again
            }
            repair = repair.next(step, trouble);
            if (repair instanceof Repair.ByCopy copy) {
                step.add(Kind.STOP);
                return new Leaving(copy.source(), step.nowMs()).next(step, null);
            }
            if (repair instanceof Repair.ByOldLog) {
                step.restoreLog();
                return Offline.CLOSED;
            }
            electability.decide(step, log, candidacy, repair.attempts());
            return this;
        }

        private boolean hasStalled(RecoveryStep step, LocalLog log) {
            if (log.logEndOffset() != grownTo) {
                grownTo = log.logEndOffset();
                grownAtMs = step.nowMs();
            }
            return step.facts().isCatchingUpAsCopy() && step.nowMs() - grownAtMs >= COPY_STALL_MS;
        }

        @Override
        public State state(ReplicaFacts facts) {
            if (candidacy.comparison() != null) {
                return candidacy instanceof Candidacy.HandingOver ? State.HANDING_OVER : State.COMPARING;
            }
            if (repair instanceof Repair.Verifying || repair instanceof Repair.Verified) {
                return State.VERIFYING;
            }
            if (repair.attempts() != null) {
                return State.REPAIRING;
            }
            if (facts.isIncomplete) {
                return State.COPYING;
            }
            return facts.mayLackRecords ? State.IN_DOUBT : State.TRUSTED;
        }

        @Override
        public boolean isBusy() {
            return candidacy instanceof Candidacy.Comparing
                    || candidacy instanceof Candidacy.Proposing
                    || repair.attempts() != null;
        }
    }

    /** The replica is stopped, and gives up its log as soon as it cannot be elected. */
    private record Leaving(Repair.Source source, long sinceMs) implements Phase {
        @Override
        public Phase next(RecoveryStep step, @Nullable LocalLog log) {
            Obstacle obstacle = source.obstacle(step.metadata());
            step.facts().obstacle = obstacle;
            if (obstacle != Obstacle.NONE || step.nowMs() - sinceMs >= HAND_OVER_MAX_MS) {
                step.add(Kind.REOPEN);
                return Offline.CLOSED;
            }
            if (step.metadata().isRetired()) {
                step.facts().copyEpoch = step.metadata().leaderEpoch();
                step.add(Kind.REPLACE_LOG);
                return Offline.CLOSED;
            }
            step.handOver();
            return this;
        }

        @Override
        public State state(ReplicaFacts facts) {
            return State.LEAVING;
        }

        @Override
        public boolean isBusy() {
            return true;
        }
    }

    /**
     * Takes the steps that are possible now.
     *
     * @param metadata those by which the replica gets its role next
     * @param log null if the replica is stopped or has no open log
     */
    public List<RecoveryAction> next(ReplicaMetadata metadata, @Nullable LocalLog log, long nowMs) {
        RecoveryStep step = new RecoveryStep(metadata, brokers, facts, nowMs);
        facts.isPredecessorElected = metadata.isElected() && !metadata.isCurrent();
        facts.hasPossibleLoss |= facts.mayLackRecords || (metadata.isElected() && metadata.isUncleanElection());
        phase = phase.next(step, log);
        facts.wasHandedOver = metadata.isHandedOver();
        return step.actions();
    }

    // ---- events ----

    /**
     * The log is open.
     *
     * @param mayHaveLost whether there was a crash, or the log ends earlier than its checkpoints say
     * @param isReplacement whether it has begun empty in place of another log, and has not been in sync since
     */
    public void onOpened(boolean mayHaveLost, boolean isReplacement) {
        // A late fetch of the old log may put its new copy into the ISR too early.
        facts.mayLackRecords |= mayHaveLost || (isReplacement && facts.hasOldLog);
        facts.isIncomplete = isReplacement;
        phase = new Serving();
    }

    /** The log has failed, or could not be opened. Another replica leads if one can. */
    public List<RecoveryAction> onFailed(Failure failure, ReplicaMetadata metadata) {
        LostLog lost = lost();
        phase = new Offline(lost);
        boolean standsIn = lost != null && lost.hasStoodIn() && metadata.isElected() && !metadata.allowsLoss();
        boolean mustGo = switch (failure) {
            // Two lost logs that stand in would hand over to each other for ever.
            case FILES -> metadata.isEligible() && !standsIn;
            case SETTINGS -> metadata.isElected(); // one after the other, so that the last one stays leader
            case FULL_DISK -> false;
        };
        boolean canGo = metadata.directory() != ReplicaMetadata.Directory.UNSUPPORTED && !metadata.isHandedOver();
        return mustGo && canGo && metadata.hasSuccessor(brokers)
                ? List.of(RecoveryAction.of(Kind.HAND_OVER))
                : List.of();
    }

    /**
     * The log cannot be opened, because something else has removed files of it.
     *
     * @param highWatermark the last that is known of it
     * @param isAfterCrash whether that is from a checkpoint which a crash has left
     */
    public void onFilesLost(long highWatermark, boolean isAfterCrash) {
        if (lost() == null) {
            phase = new Offline(new LostLog(highWatermark, isAfterCrash));
        }
    }

    /** Whether there is an old log that a new copy is to replace. */
    public void onOldLog(boolean exists) {
        facts.hasOldLog = exists;
    }

    /** The log has reached the high watermark of a leader. */
    public void onCaughtUp() {
        facts.mayLackRecords = false;
        if (phase instanceof Serving serving) {
            serving.wasAwayTooLong = false;
        } else if (phase instanceof Leaving leaving) { // by the last response before its stop
            phase = new Leaving(new Repair.Source(leaving.source.leaderId(), false), leaving.sinceMs);
        }
    }

    /** The log begins again below its end, while the controller may still count on it. */
    public void onLogRestarted() {
        facts.mayLackRecords = true;
    }

    /** The leader has compacted what this replica lacks, and may have removed tombstones; see {@link MissedRemovals}. */
    public void onAwayTooLong() {
        if (phase instanceof Serving serving) {
            serving.wasAwayTooLong = true;
        }
    }

    /** More damage is known. */
    public void onDamage(long nowMs) {
        RepairAttempts attempts = phase instanceof Serving serving ? serving.repair.attempts() : null;
        if (attempts != null) {
            attempts.onNewDamage(nowMs);
        }
    }

    /** The answer to {@link Kind#ASK_LOG_ENDS}. */
    public void onLogEnd(int brokerId, int leaderEpoch, LogExtent log) {
        Comparison comparison = comparison();
        if (comparison != null && comparison.leaderEpoch() == leaderEpoch) {
            comparison.logs().onAnswer(brokerId, log);
        }
    }

    /** The controller has answered {@link Kind#TAKE_INTO_ISR}; its metadata tell how. */
    public void onProposalEnded() {
        if (phase instanceof Serving serving && serving.candidacy instanceof Candidacy.Proposing proposing) {
            serving.candidacy = proposing.ended();
        } else if (phase instanceof Offline offline && offline.lost != null) {
            offline.lost.onProposalEnded();
        }
    }

    /** The answer to {@link Kind#REPAIR}. */
    public void onRepairEnded(RepairRules.Outcome outcome) {
        if (phase instanceof Serving serving && serving.repair instanceof Repair.Repairing repairing) {
            serving.repair = repairing.ended(outcome);
        }
    }

    /**
     * The answer to {@link Kind#VERIFY}.
     *
     * @param copyFits whether the disk can hold a second log
     */
    public void onVerified(Map<Integer, Verdict> byBroker, boolean copyFits) {
        if (phase instanceof Serving serving && serving.repair instanceof Repair.Verifying verifying) {
            serving.repair = verifying.ended(byBroker, copyFits);
        }
    }

    // ---- queries ----

    /** Where the replica stands. */
    public State state() {
        return phase.state(facts);
    }

    /** Whether the replica must not lead, although it is elected. */
    public boolean holdsBack() {
        return facts.isPredecessorElected || (phase instanceof Serving && comparison() != null);
    }

    /** Whether a transition can come without an event, and without a change of the partition's metadata. */
    public boolean isBusy() {
        return facts.isPredecessorElected || phase.isBusy();
    }

    /** Whether the log may lack records that the controller counts on. To be stored at a clean stop. */
    public boolean mayLackRecords() {
        return facts.mayLackRecords;
    }

    /**
     * Whether the log may have lost committed records since the last call. Catching up does not change that: the leader
     * may have lost them too.
     */
    public boolean takePossibleLoss() {
        boolean was = facts.hasPossibleLoss;
        facts.hasPossibleLoss = false;
        return was;
    }

    /** Why the last attempt has begun no copy, or has given it up. */
    public Obstacle obstacle() {
        return facts.obstacle;
    }

    /** The logs of the other replicas, as far as a comparison knows them. */
    public Map<Integer, LogExtent> logEnds() {
        Comparison comparison = comparison();
        return comparison == null ? Map.of() : Map.copyOf(comparison.logs().answers());
    }

    private @Nullable LostLog lost() {
        return phase instanceof Offline offline ? offline.lost : null;
    }

    private @Nullable Comparison comparison() {
        if (phase instanceof Serving serving) {
            return serving.candidacy.comparison();
        }
        LostLog lost = lost();
        return lost == null ? null : lost.comparison();
    }
}
