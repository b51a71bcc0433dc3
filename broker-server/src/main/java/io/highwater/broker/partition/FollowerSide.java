package io.highwater.broker.partition;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.FollowerReplica;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.RemovalMark;
import io.highwater.replication.ReplicaLog;
import io.highwater.replication.recovery.Absence;
import io.highwater.replication.recovery.LogExtent;
import io.highwater.replication.recovery.MissedRemovals;
import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.LogTail;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.RemoteEnd;
import io.highwater.storage.log.SharedLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of a partition: where it stands, and what it does with its leader's answers. The fetcher asks
 * {@link #next}, and brings the answer back together with the question, so that an answer that comes late changes
 * nothing. Any thread. Appends happen on the caller's thread; those that need new files, and truncations, on a disk
 * worker.
 *
 * <p>For a truncation the worker borrows the log from the lock, which blocks nobody. Until the log is back, {@link #next} is
 * null, an answer that arrives is {@linkplain FetcherAction#IGNORED ignored}, and a client's write is refused, as by any
 * follower. A new role is refused too, and given again afterwards; only a stop acts at once. Then the fetcher is woken
 * through {@link #watch}. Hot: {@link #next}, {@link #onAnswer}.
 */
public final class FollowerSide {
    private static final Future<FetcherAction> GO_ON = Future.succeededFuture(FetcherAction.GO_ON);
    private static final Future<FetcherAction> IGNORED = Future.succeededFuture(FetcherAction.IGNORED);
    private static final Future<FetcherAction> ASK_BOUNDS = Future.succeededFuture(FetcherAction.ASK_BOUNDS);
    private static final Future<FetcherAction> BACK_OFF = Future.succeededFuture(FetcherAction.BACK_OFF);
    private static final Future<FetcherAction> HALTED = Future.succeededFuture(FetcherAction.HALTED);
    private static final Handled NOT_USED = new Handled.Decided(FollowerAction.IGNORE);

    static final long SYNC_AGAIN_MS = 1_000;

    private final Uuid topicId;
    private final PartitionLock lock;
    private final SharedLog shared;
    private final PartitionServices services;
    private final DirectoryTasks tasks;
    private final LogMaintenance maintenance;
    private final ReplicaLog facts;
    private volatile long fetcherLag = -1;
    private volatile FollowerListener listener = FollowerListener.NONE;

    private volatile boolean isPaused;
    private final AtomicBoolean hadNoRoom = new AtomicBoolean();

    /** The leader epoch in which the listener was told that the log has caught up. */
    private volatile int caughtUpInEpoch = -1;

    /** The leader epoch in which this log has last taken over its leader's log start. */
    private volatile int followedInEpoch = -1;

    private final MissedRemovals removals = new MissedRemovals();

    /** Only fed while the topic is compacted. */
    private final Absence absence = new Absence();

    FollowerSide(
            Uuid topicId,
            PartitionLock lock,
            SharedLog shared,
            PartitionServices services,
            DirectoryTasks tasks,
            LogMaintenance maintenance) {
        this.topicId = topicId;
        this.lock = lock;
        this.shared = shared;
        this.services = services;
        this.tasks = tasks;
        this.maintenance = maintenance;
        this.facts = new LogFacts(shared);
    }

    /** What a follower is to do. */
    private interface Decision {
        FollowerAction by(FollowerReplica follower);

        default FollowerAction in(ReplicaRole role) {
            FollowerReplica follower = role.follower();
            return follower == null ? FollowerAction.IGNORE : by(follower);
        }
    }

    /** The leader's answer to a fetch, with its records. */
    private record Response(FetchPosition asked, LeaderAnswer answer, FetchedRecords records, int sizeBytes) {
        Decision decision(ReplicaLog facts) {
            return follower -> follower.onAnswer(asked, answer, facts);
        }

        /** For an outcome, which the fetcher keeps together with all that led to it. */
        Response withoutRecords() {
            return new Response(asked, answer, FetchedRecords.of(MemoryRecords.EMPTY, asked.leaderEpoch()), sizeBytes);
        }
    }

    /** What has become of a response under the lock. */
    private sealed interface Handled {
        /**
         * Its records are in the log, if it had any.
         *
         * @param hasRecordsToKeep whether the log starts later now, although the leader may only have lost its first records
         */
        record Appended(boolean mustFlush, boolean hasCaughtUp, boolean hasRecordsToKeep) implements Handled {}

        /** It calls for another step than an append, such as a truncation. */
        record Decided(FollowerAction step) implements Handled {}

        /** Its records are corrupt, or the disk has not taken them. */
        record Refused(AppendResult result) implements Handled {}

        /** The leader may have removed tombstones that this log needs; see {@link MissedRemovals}. */
        record AwayTooLong() implements Handled {}

        /** Nothing was done: a disk worker has to create a file first, or to borrow the log for several. */
        record NeedsWorker(boolean mustBorrow) implements Handled {}

        /** The code has failed. */
        record Failed(RuntimeException bug) implements Handled {}
    }

    /**
     * What to ask which leader; null if there is none, this replica does not follow, or the controller has to decide
     * first. Takes no lock.
     */
    public @Nullable FetchPosition next() {
        return lock.nextFetch();
    }

    /** While it is paused, nothing is fetched for it, so it does not join the ISR. Takes no lock. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        lock.fetchWatchers().forEach(Runnable::run);
    }

    /**
     * Runs the task after each change of {@link #next} or {@link #isPaused}, on any thread, until {@link #unwatch}. It must
     * not wait. Two fetchers can watch for a moment, while one takes over from the other.
     */
    public void watch(Runnable task) {
        lock.fetchWatchers().add(task);
    }

    public void unwatch(Runnable task) {
        lock.fetchWatchers().remove(task);
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Whether fetched records have found the disk full since the last call. Takes no lock. */
    public boolean hadNoRoom() {
        return hadNoRoom.getAndSet(false);
    }

    /** This replica follows in a new leader epoch, and is about to be fetched for. Never fails. */
    public Future<FetcherAction> onNewLeaderEpoch() {
        fetcherLag = -1;
        FetchPosition first = next();
        Decision decision = follower -> follower.onNewLeaderEpoch(facts);
        if (first == null) {
            return IGNORED;
        }
        String cause = "the log knows no leader epochs, and what is committed ends there";
        Future<FetcherAction> next = carryOut(decide(decision), first, cause, decision);
        // The end may be from its time as leader, or from a process that was killed.
        return shared.mustSync() ? next.compose(action -> sync()) : next;
    }

    /** Whether each answer with records waits for a sync. Takes no lock. */
    public boolean syncsEachAppend() {
        return shared.settings().flush().messages() == 1;
    }

    /**
     * The next fetch means to the leader that the records so far are stored. So a sync that fails and leaves the log
     * usable, for example for lack of file handles, is repeated for as long as this replica follows.
     */
    private Future<FetcherAction> sync() {
        return maintenance.sync().transform(synced -> {
            if (synced.failed() && next() != null) {
                return DirectoryTasks.after(SYNC_AGAIN_MS, services.deadlines()).compose(waited -> sync());
            }
            return synced.succeeded() && synced.result() ? GO_ON : BACK_OFF;
        });
    }

    /** Lets fetched records outlive the call that has brought them. */
    public interface Keeper {
        /** The same records, which stay valid until the future completes. Null if there is no memory for them. */
        @Nullable
        FetchedRecords keep(FetchedRecords records, Future<?> until);
    }

    /**
     * The leader has answered. Never fails; a disk that does is reported as a produce would.
     *
     * @param asked what {@link #next} said
     * @param records that came with it, not looked at after this has returned, unless they are kept for a disk worker
     */
    public Future<FetcherAction> onAnswer(
            FetchPosition asked, LeaderAnswer answer, MemoryRecords records, Keeper keeper) {
        // Reads every byte, and so comes before the lock.
        Response response =
                new Response(asked, answer, FetchedRecords.of(records, asked.leaderEpoch()), records.sizeInBytes());
        Handled handled = attempt(response);
        if (!(handled instanceof Handled.NeedsWorker worker)) {
            return conclude(response, handled);
        }
        Promise<Handled> used = Promise.promise();
        FetchedRecords lasting = keeper.keep(response.records, used.future());
        if (lasting == null) {
            return BACK_OFF;
        }
        Response kept = new Response(asked, answer, lasting, response.sizeBytes);
        Future<Handled> later = worker.mustBorrow
                ? tasks.submit(() -> appendToBorrowedLog(kept), NOT_USED)
                : services.disk()
                        .submit(
                                Lane.APPEND,
                                tasks.directory().disk(),
                                () -> shared.preparation().attempt(() -> attempt(kept)));
        later.onComplete(used);
        Response rest = response.withoutRecords();
        return used.future().compose(result -> conclude(rest, result), this::diskFailed);
    }

    /** The same, with a copy that is not counted. */
    public Future<FetcherAction> onAnswer(FetchPosition asked, LeaderAnswer answer, MemoryRecords records) {
        return onAnswer(asked, answer, records, (fetched, until) -> fetched.copy());
    }

    private Handled attempt(Response response) {
        return lock.changeLog(NOT_USED, (log, role, nowMs) -> handle(response, log, role, nowMs), Handled.Failed::new);
    }

    private Changed<Handled> handle(Response response, PartitionLog log, ReplicaRole role, long nowMs) {
        FollowerAction step = response.decision(facts).in(role);
        if (step.kind() != FollowerAction.Kind.APPEND) {
            return Changed.only(new Handled.Decided(step));
        }
        if (wasAwayTooLong(response)) {
            // What it has is the start of the leader's log, and may be needed to repair that.
            Completions left = role.onFetched(log, response.answer.highWatermark(), log.logStartOffset(), false);
            return new Changed<>(new Handled.AwayTooLong(), left);
        }
        AppendResult gap = log.checkOffsetGaps(response.records, response.answer.highWatermark(), nowMs);
        if (response.records.isEmpty()) {
            return onAppended(response, AppendResult.NOTHING, log, role);
        }
        if (gap != null || tasks.directory().refusesRecords()) {
            return onAppended(response, gap != null ? gap : noRoom(), log, role);
        }
        long wallMs = services.clock().wallMs();
        boolean mustBorrow = !log.preparation().canPrepare(response.records);
        if (mustBorrow || !log.preparation().isReadyFor(response.records, wallMs)) {
            return Changed.only(new Handled.NeedsWorker(mustBorrow));
        }
        tasks.beforeAppend(response.sizeBytes);
        return onAppended(response, log.appendAsFollower(response.records, wallMs), log, role);
    }

    /** If the response no longer leads to an append, it is dropped, and the next fetch finds out why. */
    private Handled appendToBorrowedLog(Response response) {
        Optional<PartitionLock.Loan<FollowerAction>> borrowed =
                lock.borrow(role -> Optional.of(response.decision(facts).in(role))
                        .filter(step -> step.kind() == FollowerAction.Kind.APPEND && !wasAwayTooLong(response)));
        if (borrowed.isEmpty()) {
            return NOT_USED;
        }
        try (PartitionLock.Loan<FollowerAction> loan = borrowed.get()) {
            tasks.beforeAppend(response.sizeBytes);
            AppendResult result = loan.log()
                    .appendAsFollower(response.records, services.clock().wallMs());
            return loan.endWith((log, role, nowMs) -> onAppended(response, result, log, role));
        }
    }

    private boolean wasAwayTooLong(Response response) {
        RemovalMark mark = response.answer.mark();
        if (mark != null) {
            long end = shared.logEndOffset();
            return removals.areAny(
                    response.asked, mark, shared.damage().removedBelow(), shared.lastStableOffset(end) < end);
        }
        LogSettings.Compaction compaction = shared.settings().compaction();
        return compaction.compact()
                && absence.refusesGaps(
                        response.asked,
                        compaction.tombstoneMs(),
                        services.clock().wallMs())
                && response.records.hasGapsFrom(response.asked.fetchOffset());
    }

    private AppendResult noRoom() {
        hadNoRoom.set(true);
        return AppendResult.diskFailed(new IOException("no space left on device but for the metadata"));
    }

    /** Under the lock. Takes over the leader's high watermark and log start. */
    private Changed<Handled> onAppended(Response response, AppendResult result, PartitionLog log, ReplicaRole role) {
        FetchPosition asked = response.asked;
        long highWatermark = response.answer.highWatermark();
        fetcherLag = Math.max(0, highWatermark - shared.logEndOffset());
        inheritRemovals(response, log); // the first batches of a refused response may have been stored
        if (result.isRefused()) {
            return Changed.only(new Handled.Refused(result));
        }
        if (role.follower() == null) { // it was stopped while its log was lent
            return Changed.only(new Handled.Appended(result.mustFlush(), false, false));
        }
        if (!response.records.isEmpty()) {
            boolean isBeingAdded = role.published().assignment().isAdding(services.nodeId());
            services.metrics().traffic().replicatedIn(response.sizeBytes, isBeingAdded);
        }
        if (shared.settings().compaction().compact()) {
            absence.onFetched(
                    asked,
                    highWatermark,
                    shared.logEndOffset(),
                    services.clock().wallMs());
        }
        boolean isOnPurpose = hasDeletedOnPurpose(asked);
        followedInEpoch = asked.leaderEpoch();
        long logStart = shared.logStartOffset();
        Completions left = role.onFetched(log, highWatermark, response.answer.logStartOffset(), isOnPurpose);
        if (response.answer.mark() != null) {
            log.noteErasureBelow(response.answer.mark().erasedBelow());
        }
        boolean hasRecordsToKeep = !isOnPurpose && shared.logStartOffset() > logStart;
        return new Changed<>(new Handled.Appended(result.mustFlush(), fetcherLag == 0, hasRecordsToKeep), left);
    }

    /** Under the lock. What the leader has removed beyond the fetch offset, this log lacks too. */
    private void inheritRemovals(Response response, PartitionLog log) {
        long fetchOffset = response.asked.fetchOffset();
        RemovalMark mark = response.answer.mark();
        long inherited;
        if (mark != null) {
            removals.onFetched(response.asked, mark, log.damage().removedBelow());
            inherited = mark.removedBelow() > fetchOffset ? mark.removedBelow() : 0;
        } else {
            removals.forget();
            boolean mayLackAny = log.settings().compaction().compact() && response.records.hasGapsFrom(fetchOffset);
            inherited = mayLackAny ? log.logEndOffset() : 0;
        }
        log.setRemovals(fetchOffset, inherited);
    }

    private Future<FetcherAction> conclude(Response response, Handled handled) {
        FetchPosition asked = response.asked;
        return switch (handled) {
            case Handled.Appended appended -> goOn(response, appended);
            case Handled.Decided(var step) -> carryOut(step, asked, cause(response.answer), response.decision(facts));
            case Handled.Refused(var result) -> {
                Future<FetcherAction> next = refused(asked, result);
                // The first batches of the response may have been stored, and the next fetch reports them.
                yield shared.mustSync() ? sync().compose(synced -> next) : next;
            }
            case Handled.AwayTooLong _ -> {
                caughtUpInEpoch = -1;
                listener.onAwayTooLong(asked.fetchOffset());
                yield BACK_OFF;
            }
            case Handled.Failed(var bug) -> {
                tasks.directory().failed(shared, bug);
                yield IGNORED;
            }
            // New settings ask for yet another worker. The records are fetched again.
            case Handled.NeedsWorker _ -> IGNORED;
        };
    }

    private Future<FetcherAction> goOn(Response response, Handled.Appended appended) {
        if (appended.hasRecordsToKeep) { // at once, because only this process knows why the log starts later
            tasks.soon("keep aside what the leader of " + shared.topicPartition() + " lacks", maintenance::retain);
        }
        if (appended.hasCaughtUp && caughtUpInEpoch != response.asked.leaderEpoch()) {
            caughtUpInEpoch = response.asked.leaderEpoch();
            listener.onCaughtUp();
        }
        return appended.mustFlush
                ? sync()
                : tasks.paced(GO_ON, response.sizeBytes, services.deadlines(), Long.MAX_VALUE);
    }

    /**
     * The leader has said how far its log reaches: the answer to {@link FetcherAction#ASK_BOUNDS}. Never fails.
     *
     * @param asked the fetch that was out of range
     * @param leaderLogStart first offset it keeps
     * @param leaderLogEnd end of its log (exclusive), committed or not
     */
    public Future<FetcherAction> onLeaderBounds(FetchPosition asked, long leaderLogStart, long leaderLogEnd) {
        Decision decision = follower -> follower.onLeaderBounds(asked, leaderLogStart, leaderLogEnd, facts);
        String cause = "the leader's log reaches from " + leaderLogStart + " to " + leaderLogEnd;
        return carryOut(decide(decision), asked, cause, decision);
    }

    /** The result of {@link RemoteLogs#rebuild}: the log goes on behind a remote segment. Never fails. */
    public Future<FetcherAction> onRemoteEnd(FetchPosition asked, RemoteEnd end) {
        Decision decision = follower -> follower.onRemoteEnd(asked, end.offset(), facts);
        String cause = "the records from offset " + end.logStartOffset() + " to there are in tiered storage";
        return tasks.submit(() -> truncate(decision, asked, cause, end), FetcherAction.IGNORED)
                .recover(this::diskFailed);
    }

    /**
     * How many committed records the leader had and this replica had not at the last answer, -1 before the first of its
     * epoch.
     */
    long fetcherLag() {
        return fetcherLag;
    }

    /** To be called before the first role. */
    public void setListener(FollowerListener newListener) {
        listener = newListener;
    }

    /**
     * How far the log reaches; null unless this replica follows in that epoch, and while its log is truncated. Its high
     * watermark does not vouch for the epoch of a damaged end.
     */
    public @Nullable LogExtent extent(int leaderEpoch) {
        return lock.unlessLent(
                role -> role.follower() != null && role.published().role().leaderEpoch() == leaderEpoch
                        ? LogExtent.of(facts, Math.min(role.published().highWatermark(), shared.readableEndOffset()))
                        : null);
    }

    /** See {@link Absence#onRestored}. Before the first role. */
    public void restoreCaughtUpTime(long storedMs) {
        absence.onRestored(storedMs);
    }

    /** See {@link Absence#caughtUpAtMs}. For a leader, it only advances with these calls. */
    public long sampleCaughtUpTime() {
        return lock.note(role -> {
            if (role.leader() != null) {
                absence.onLeading(
                        role.published().highWatermark(),
                        shared.logEndOffset(),
                        services.clock().wallMs());
            }
            return absence.caughtUpAtMs();
        });
    }

    private Future<FetcherAction> refused(FetchPosition asked, AppendResult result) {
        if (result.diskFailure() != null) {
            tasks.directory().failed(shared, result.diskFailure());
        } else {
            services.events()
                    .onFetchUnusable(
                            shared.topicPartition(),
                            asked.leaderId(),
                            asked.fetchOffset(),
                            result.error(),
                            Objects.requireNonNullElse(
                                    result.message(), result.error().name()));
        }
        return BACK_OFF;
    }

    /** A change, because a decision can halt the follower. None is made while the log is lent. */
    private FollowerAction decide(Decision decision) {
        return lock.changeLog(FollowerAction.IGNORE, (log, role, nowMs) -> Changed.only(decision.in(role)));
    }

    private Future<FetcherAction> carryOut(FollowerAction step, FetchPosition asked, String cause, Decision decision) {
        return switch (step.kind()) {
            case APPEND -> GO_ON;
            case IGNORE -> IGNORED;
            case ASK_BOUNDS -> ASK_BOUNDS;
            case ASK_TIER -> {
                services.remote().rebuild(new TopicIdPartition(topicId, shared.topicPartition()), asked);
                yield BACK_OFF;
            }
            case BACK_OFF -> BACK_OFF;
            case HALT -> {
                services.events().onFenced(shared.topicPartition(), asked.leaderId(), asked.leaderEpoch());
                yield HALTED;
            }
            case TRUNCATE, RESTART ->
                tasks.submit(() -> truncate(decision, asked, cause, null), FetcherAction.IGNORED)
                        .recover(this::diskFailed);
        };
    }

    private Future<FetcherAction> diskFailed(Throwable cause) {
        tasks.directory().failed(shared, cause);
        return BACK_OFF;
    }

    /**
     * Gives up what the leader does not have. That may take as long as reading a segment, so the log is borrowed for it.
     * The decision is made again first: the role may have changed while this waited for a disk worker.
     */
    private FetcherAction truncate(Decision decision, FetchPosition asked, String cause, @Nullable RemoteEnd remoteEnd)
            throws IOException {
        keepCommittedAside(decision, asked, cause);
        Optional<PartitionLock.Loan<FollowerAction>> borrowed = lock.borrow(role -> {
            Optional<FollowerAction> step = Optional.of(decision.in(role)).filter(FollowerSide::isTruncation);
            step.ifPresent(role::beginTruncation);
            step.ifPresent(begun -> removals.forget());
            return step;
        });
        if (borrowed.isEmpty()) {
            return FetcherAction.IGNORED;
        }
        long from = shared.logEndOffset();
        try (PartitionLock.Loan<FollowerAction> loan = borrowed.get()) {
            cut(loan.log(), loan.purpose(), asked, remoteEnd);
            loan.log().setRemovals(loan.log().logEndOffset(), 0);
        }
        services.events()
                .onCut(shared.topicPartition(), asked.leaderId(), borrowed.get().purpose(), from, cause);
        return FetcherAction.GO_ON;
    }

    private void cut(PartitionLog log, FollowerAction step, FetchPosition asked, @Nullable RemoteEnd remoteEnd)
            throws IOException {
        long wallMs = services.clock().wallMs();
        if (step.kind() == FollowerAction.Kind.TRUNCATE) {
            log.truncateTo(step.offset(), wallMs);
            return;
        }
        if (remoteEnd == null && step.offset() < log.logEndOffset()) {
            caughtUpInEpoch = -1;
            listener.onLogRestarted();
        }
        if (!hasDeletedOnPurpose(asked)) {
            log.keepAsideBelow(remoteEnd == null ? step.offset() : remoteEnd.logStartOffset(), wallMs);
        }
        if (remoteEnd == null) {
            log.truncateFullyAndStartAt(step.offset(), wallMs);
        } else {
            log.restartAt(remoteEnd, wallMs);
        }
    }

    /**
     * Whether a higher log start of the leader comes from DeleteRecords or retention. No response says so. But within one
     * leader epoch, lost files move the start only if no replica has their records.
     */
    private boolean hasDeletedOnPurpose(FetchPosition asked) {
        return followedInEpoch == asked.leaderEpoch() || asked.lastFetchedEpoch() == asked.leaderEpoch();
    }

    /** Before the truncation lowers the high watermark: after a failure or a crash, the next attempt must do the same. */
    private void keepCommittedAside(Decision decision, FetchPosition asked, String cause) throws IOException {
        long from = lock.changeLog(-1L, (log, role, nowMs) -> {
            FollowerReplica follower = role.follower();
            FollowerAction step = decision.in(role);
            return Changed.only(follower != null && isTruncation(step) ? follower.keepAsideFrom(step, facts) : -1L);
        });
        if (from >= 0) {
            String what = "Removes offsets %s to %s, of which those below %s were committed, to follow broker %s: %s"
                    .formatted(from, shared.logEndOffset() - 1, asked.highWatermark(), asked.leaderId(), cause);
            Path folder = tasks.directory()
                    .aside()
                    .keep(new TopicIdPartition(topicId, shared.topicPartition()), what, new LogTail(shared, from));
            if (folder != null || from < shared.readableEndOffset()) { // otherwise they were lost before
                services.events().onCommittedCut(shared.topicPartition(), what, folder);
            }
        }
    }

    private static boolean isTruncation(FollowerAction step) {
        return step.kind() == FollowerAction.Kind.TRUNCATE || step.kind() == FollowerAction.Kind.RESTART;
    }

    private static String cause(LeaderAnswer answer) {
        EpochEnd diverging = answer.diverging();
        return diverging == null
                ? ""
                : "the leader's log of epoch " + diverging.epoch() + " ends at " + diverging.offset();
    }
}
