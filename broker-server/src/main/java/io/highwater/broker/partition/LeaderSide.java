package io.highwater.broker.partition;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.metrics.TopicTraffic;
import io.highwater.replication.FollowerView;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.Sparing;
import io.highwater.replication.WriteWaits;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.MoveState;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a partition: writes, deletions, and what the leader knows of its followers. While another replica
 * leads, a write is refused at once with NOT_LEADER_OR_FOLLOWER, and the client sends it to the leader. That is so during a
 * truncation too: only a follower truncates, and it cannot become leader before its log is back. Any thread. Hot:
 * {@link #produce}.
 */
public final class LeaderSide {
    /** With more, an idle partition keeps a lost follower until its next write: the proposals would hold up the controller. */
    private static final int MAX_IDLE_PROPOSALS = 100;

    private static final short ACKS_ALL = -1;
    private static final short ACKS_LEADER = 1;
    private static final int ANY_EPOCH = -1;
    private static final Attempt NEEDS_WORKER = new Attempt.NeedsWorker();
    private static final Attempt LOG_IS_LENT = new Attempt.LogIsLent();

    private final PartitionLock lock;
    private final SharedLog shared;
    private final PublishedState state;
    private final PartitionServices services;
    private final DirectoryTasks tasks;
    private final LogMaintenance maintenance;
    private final TopicTraffic traffic;
    private final AppendQueue queue;
    private final AtomicBoolean isLoadingEnd = new AtomicBoolean();
    private final AcksSeen acksSeen;

    /**
     * What checking the last batch took, for each of its bytes: producers of one topic compress alike. Any of the last
     * few does, so no lock.
     */
    private float workPerByte;

    LeaderSide(
            PartitionLock lock,
            SharedLog shared,
            PublishedState state,
            PartitionServices services,
            DirectoryTasks tasks,
            LogMaintenance maintenance) {
        this.lock = lock;
        this.shared = shared;
        this.state = state;
        this.services = services;
        this.tasks = tasks;
        this.queue = new AppendQueue(services.disk(), tasks.directory().disk());
        this.maintenance = maintenance;
        this.acksSeen =
                new AcksSeen(shared.logEndOffset() > 0 ? services.clock().wallMs() : 0);
        this.traffic =
                services.metrics().traffic().topic(shared.topicPartition().topic());
    }

    /** @param expectedEpoch {@link #ANY_EPOCH} unless a coordinator writes */
    private record Write(
            ValidatedRecords records,
            int sizeBytes,
            AppendOrigin origin,
            short acks,
            int expectedEpoch,
            int timeoutMs,
            long wallMs) {
        /** It learns of the commit from the high watermark, and so waits neither for followers nor for a sync. */
        boolean isOfCoordinator() {
            return expectedEpoch != ANY_EPOCH;
        }
    }

    /** What has become of a write under the lock. */
    private sealed interface Attempt {
        /**
         * It is in the log.
         *
         * @param answer completes when {@code acks} is satisfied, but for the sync
         * @param newRecords 0 if it was there before, as after a retry
         */
        record Written(Future<AppendOutcome> answer, long newRecords, boolean mustFlush) implements Attempt {}

        /** The log is unchanged. */
        record Refused(AppendOutcome outcome) implements Attempt {}

        /** The disk or the code has failed. */
        record Failed(AppendOutcome outcome, Exception cause) implements Attempt {}

        /** Nothing was done: the log needs new files, which only a disk worker may create. */
        record NeedsWorker() implements Attempt {}

        /** Nothing was done: the log is lent, as for a truncation, or closed. */
        record LogIsLent() implements Attempt {}

        static Attempt refused(Errors error) {
            return new Refused(AppendOutcome.refused(error, null));
        }

        static Attempt failed(Exception cause) {
            return new Failed(AppendOutcome.refused(Errors.KAFKA_STORAGE_ERROR, cause.getMessage()), cause);
        }
    }

    /**
     * A client's write. The future completes when {@code acks} is satisfied, refused or out of time; it never fails, a
     * broken disk is KAFKA_STORAGE_ERROR. The records are written, if at all, before this returns, or queued.
     *
     * @param records exactly one batch of magic 2; patched in place, and not looked at again after this returns
     * @param guard from {@link PartitionProducers#beginVerification}, NONE without a transaction
     * @param acks 0, 1 or -1
     * @param timeoutMs how long acks=-1 may wait for the other replicas
     * @param budget for validation on this thread; beyond it the outcome is {@link AppendOutcome.Postponed}, and the
     *     records are untouched. Only without a limit does this thread create files: see {@link AppendOutcome.Queued}
     */
    public Future<AppendOutcome> produce(
            MemoryRecords records, long guard, short acks, int timeoutMs, ValidationBudget budget) {
        return write(records, AppendOrigin.client(guard), acks, ANY_EPOCH, timeoutMs, budget);
    }

    /**
     * As {@link #produce} with acks=all, for batches that bring their offsets. OFFSET_OUT_OF_RANGE unless they begin at
     * the log end.
     */
    public Future<AppendOutcome> place(
            MemoryRecords records, MoveState expected, int timeoutMs, ValidationBudget budget) {
        return write(records, AppendOrigin.placing(expected), ACKS_ALL, ANY_EPOCH, timeoutMs, budget);
    }

    /**
     * Ends a transaction here. Completes as a write with acks=all.
     *
     * @param marker one control batch
     * @param transactionVersion of the transaction
     */
    public Future<AppendOutcome> endTransaction(MemoryRecords marker, short transactionVersion, int timeoutMs) {
        return write(
                        marker,
                        AppendOrigin.marker(transactionVersion),
                        ACKS_ALL,
                        ANY_EPOCH,
                        timeoutMs,
                        ValidationBudget.postponedBeyond(Long.MAX_VALUE))
                .compose(outcome -> outcome instanceof AppendOutcome.Queued queued
                        ? queued.released().compose(released -> queued.answer())
                        : Future.succeededFuture(outcome));
    }

    /**
     * A coordinator's write, admitted like acks=all (too few in-sync replicas refuse it) and done when the leader's log
     * has it; a {@link HighWatermarkListener} learns of the commit. The disk and the role cause no exception, see
     * {@link AppendOutcome#error()}. Waits for new files, but for no sync.
     *
     * @param leaderEpoch in which the write was decided: NOT_LEADER_OR_FOLLOWER in any other
     */
    public AppendOutcome appendAsCoordinator(MemoryRecords records, AppendOrigin origin, int leaderEpoch) {
        return write(records, origin, ACKS_ALL, leaderEpoch, 0, ValidationBudget.unbounded())
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    /**
     * A write will come soon: a disk worker loads the pages that it changes, unless the log is busy. Does not wait. A
     * failure is left to the write, which meets it again and reports it.
     */
    public void expectWrite() {
        if (!shared.isHot(shared.logEndOffset()) && isLoadingEnd.compareAndSet(false, true)) {
            services.disk()
                    .submit(
                            Lane.PRELOAD,
                            tasks.directory().disk(),
                            () -> shared.inOneState(view -> {
                                view.loadEnd();
                                return true;
                            }))
                    .onComplete(done -> isLoadingEnd.set(false));
        }
    }

    /** Whether a write with acks=all would be admitted now. */
    public boolean takesWrites() {
        return !isDiskFull() && lock.ask(role -> role.asLeader().admit(ACKS_ALL)) == Errors.NONE;
    }

    /** Whether writes are refused for lack of space. */
    public boolean isDiskFull() {
        return tasks.directory().refusesRecords();
    }

    private Future<AppendOutcome> write(
            MemoryRecords records,
            AppendOrigin origin,
            short acks,
            int expectedEpoch,
            int timeoutMs,
            ValidationBudget budget) {
        Errors error = isDiskFull()
                ? Errors.KAFKA_STORAGE_ERROR
                : lock.ask(role -> role.asLeader().admit(acks));
        if (error != Errors.NONE) {
            traffic.produceRequested();
            countFailure(error);
            return Future.succeededFuture(AppendOutcome.refused(error, null));
        }
        long wallMs = services.clock().wallMs();
        if (acks != ACKS_ALL) {
            acksSeen.onWrite(acks, wallMs);
        }
        ValidatedRecords validated = validate(records, origin, wallMs, budget);
        if (validated == null) {
            return Future.succeededFuture(AppendOutcome.Postponed.INSTANCE);
        }
        traffic.produceRequested();
        if (validated.isRefused()) {
            countRefusal(validated, records.sizeInBytes());
            return Future.succeededFuture(AppendOutcome.refused(validated, shared.logStartOffset()));
        }
        Write write = new Write(validated, records.sizeInBytes(), origin, acks, expectedEpoch, timeoutMs, wallMs);
        // A marker that is sent again must not overtake its first copy, which would then end the next transaction.
        Attempt attempt = origin.isClient() || queue.isEmpty() ? attempt(write) : NEEDS_WORKER;
        if (!(attempt instanceof Attempt.NeedsWorker)) {
            return conclude(write, attempt);
        }
        return budget.isUnbounded()
                ? prepareAndWrite(write)
                : Future.succeededFuture(queue.add(() -> prepareAndWrite(write)));
    }

    /** Waits for the disk. */
    private Future<AppendOutcome> prepareAndWrite(Write write) {
        Attempt attempt;
        try {
            attempt = shared.preparation().attempt(() -> attempt(write));
        } catch (IOException | RuntimeException e) {
            attempt = Attempt.failed(e);
        }
        return conclude(write, attempt);
    }

    /** The role may have changed since the write was admitted, and the log may be lent for a truncation by now. */
    private Attempt attempt(Write write) {
        return lock.changeLog(LOG_IS_LENT, (log, role, nowMs) -> append(write, log, role, nowMs), Attempt::failed);
    }

    private Changed<Attempt> append(Write write, PartitionLog log, ReplicaRole role, long nowMs) {
        int leaderEpoch = state.role().leaderEpoch();
        Errors error = role.asLeader().admit(write.acks);
        if (error != Errors.NONE) {
            return Changed.only(Attempt.refused(error));
        }
        if (write.isOfCoordinator() && write.expectedEpoch != leaderEpoch) {
            return Changed.only(Attempt.refused(Errors.NOT_LEADER_OR_FOLLOWER));
        }
        if (!log.preparation().isReadyFor(write.records, write.wallMs)) {
            return Changed.only(NEEDS_WORKER);
        }
        tasks.beforeAppend(write.sizeBytes);
        AppendResult result = log.append(write.records, write.origin, leaderEpoch, write.wallMs);
        AppendOutcome outcome = AppendOutcome.of(result, log.logStartOffset());
        if (result.isRefused()) {
            IOException failure = result.diskFailure();
            return Changed.only(failure == null ? new Attempt.Refused(outcome) : new Attempt.Failed(outcome, failure));
        }
        Completions left = role.asLeader().onAppended(result.mustFlush(), nowMs);
        long newRecords = result.duplicate() ? 0 : write.records.recordCount();
        Future<AppendOutcome> answer = whenAcknowledged(write, outcome, role, nowMs);
        return new Changed<>(new Attempt.Written(answer, newRecords, result.mustFlush()), left);
    }

    /** Under the lock. With acks=all, and with acks=1 while this leader may be replaced, it waits for the commit. */
    private Future<AppendOutcome> whenAcknowledged(Write write, AppendOutcome outcome, ReplicaRole role, long nowMs) {
        // The time is read again, because the append itself may have stood still.
        boolean isHeld = write.acks == ACKS_LEADER
                && role.asLeader().holdsAcknowledgements(services.clock().monotonicMs());
        if (!isHeld && (write.acks != ACKS_ALL || write.isOfCoordinator())) {
            return Future.succeededFuture(outcome);
        }
        if (outcome.nextOffset() <= state.highWatermark()) {
            services.metrics().replicas().committed(0);
            return Future.succeededFuture(outcome);
        }
        DelayedProduce delayed = new DelayedProduce(
                lock, outcome, state.role().leaderEpoch(), services.metrics(), nowMs, services.clock());
        services.deadlines().set(delayed, write.timeoutMs);
        role.delayed().add(delayed);
        if (isHeld) {
            new HeldAcknowledgement(delayed, lock, services).lookLater();
        }
        return delayed.promise().future();
    }

    private Future<AppendOutcome> conclude(Write write, Attempt attempt) {
        return switch (attempt) {
            case Attempt.Written written -> answer(write, written);
            case Attempt.Refused(var outcome) -> {
                countFailure(outcome.error());
                yield Future.succeededFuture(outcome);
            }
            case Attempt.LogIsLent _ -> conclude(write, Attempt.refused(state.errorWithoutLog()));
            case Attempt.Failed(var outcome, var cause) -> {
                tasks.directory().failed(shared, cause);
                yield Future.succeededFuture(outcome);
            }
            case Attempt.NeedsWorker _ ->
                throw new IllegalStateException(
                        shared.topicPartition() + " is not ready for a write that it was prepared for");
        };
    }

    private Future<AppendOutcome> answer(Write write, Attempt.Written written) {
        if (written.newRecords > 0) {
            traffic.appended(write.sizeBytes, written.newRecords);
        }
        Future<AppendOutcome> answer = written.answer;
        if (written.mustFlush) {
            Future<Boolean> sync = maintenance.sync();
            answer = write.isOfCoordinator() ? answer : after(sync, answer);
        }
        if (write.acks != ACKS_ALL) {
            answer = answer.onSuccess(state::onAcknowledged); // before the pacing, which fails no write
        }
        return !written.mustFlush && written.newRecords > 0 && write.origin.isClient()
                ? tasks.paced(answer, write.sizeBytes, services.deadlines(), write.timeoutMs / 2)
                : answer;
    }

    /** Null if that would take too long for this thread. */
    private @Nullable ValidatedRecords validate(
            MemoryRecords records, AppendOrigin origin, long wallMs, ValidationBudget budget) {
        int sizeBytes = records.sizeInBytes();
        if (budget.postpones((long) (workPerByte * sizeBytes))) {
            return null;
        }
        long doneBefore = budget.doneBytes();
        ValidatedRecords validated = services.validator().validate(records, shared.settings(), origin, wallMs, budget);
        workPerByte = (float) (budget.doneBytes() - doneBefore) / Math.max(1, sizeBytes);
        return validated.isPostponed() ? null : validated;
    }

    /** A client that asks the wrong broker, or a broken disk, is no failed request here. */
    private void countFailure(Errors error) {
        switch (error) {
            case NONE, NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> {}
            default -> traffic.produceFailed();
        }
    }

    private void countRefusal(ValidatedRecords refusal, int sizeBytes) {
        switch (refusal.error()) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> traffic.tooLarge(sizeBytes);
            case CORRUPT_MESSAGE -> traffic.damaged();
            default -> {
                traffic.produceFailed();
                if (shared.settings().compaction().compact()
                        && !refusal.badRecords().isEmpty()) {
                    traffic.keyless();
                } else {
                    traffic.malformed();
                }
            }
        }
    }

    /**
     * With {@code flush.messages}, records are acknowledged only when they are on disk. An answer that is an error, such as
     * the timeout of {@code acks=all}, does not wait for that: the disk may hang.
     */
    private static Future<AppendOutcome> after(Future<Boolean> sync, Future<AppendOutcome> answer) {
        Promise<AppendOutcome> first = Promise.promise();
        answer.onSuccess(outcome -> {
            if (outcome.error() != Errors.NONE) {
                first.tryComplete(outcome);
            }
        });
        sync.onComplete(synced -> {
            if (synced.succeeded() && synced.result()) {
                answer.onSuccess(first::tryComplete);
            } else {
                Errors error = synced.succeeded() ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.KAFKA_STORAGE_ERROR;
                first.tryComplete(AppendOutcome.refused(error, null));
            }
        });
        return first.future();
    }

    /**
     * Drops everything below {@code beforeOffset}; -1 stands for the high watermark. Completes when all replicas that
     * are alive have done so, or with an error; never fails.
     */
    public Future<DeleteRecordsOutcome> deleteRecords(long beforeOffset, int timeoutMs) {
        return new RecordDeletion(lock, state, services).delete(beforeOffset, timeoutMs, false);
    }

    /** As {@link #deleteRecords}, even if the topic is only compacted. For the test kit; no request can do this. */
    public Future<DeleteRecordsOutcome> deleteRecordsOfAnyPolicy(long beforeOffset, int timeoutMs) {
        return new RecordDeletion(lock, state, services).delete(beforeOffset, timeoutMs, true);
    }

    /**
     * A follower has fetched in that epoch and knows all that it was told. Its next fetches skip this partition until they are
     * woken. False if they must not: the follower is not in sync, or the partition has changed meanwhile.
     */
    public boolean rest(FetchSpec.Follower follower, int leaderEpoch, FetchOutcome told, RestingFetch fetch) {
        return lock.rest(follower, leaderEpoch, told, fetch);
    }

    /** Half of the allowed lag has passed: the leader looks which followers lag. */
    public void onTick() {
        lock.change((role, nowMs) -> role.asLeader().onTick(nowMs));
    }

    /** For step mode: followers that have lagged for so long leave the ISR now. */
    public void skipLagLimit(long laggedMs) {
        lock.change((role, nowMs) -> role.asLeader().skipLagLimit(laggedMs, nowMs));
    }

    /**
     * The connection on which that broker last fetched from this partition is gone.
     *
     * @param partitions how many leaders on this broker learn that now
     */
    public void onFollowerDisconnected(int replicaId, int partitions) {
        boolean oneOfMany = partitions > MAX_IDLE_PROPOSALS;
        lock.change((role, nowMs) -> role.asLeader().onFollowerDisconnected(replicaId, oneOfMany, nowMs));
    }

    /** The agreed in-sync replicas, as their leader knows them; none if another leads. */
    public List<Integer> inSyncReplicas() {
        return lock.ask(role -> role.asLeader().inSyncReplicas());
    }

    /** The other agreed in-sync replicas, as their leader sees them; none if another leads. */
    public List<FollowerView> followersInSync() {
        long nowMs = services.clock().monotonicMs();
        return lock.ask(role -> role.asLeader().followersInSync(nowMs));
    }

    /** Whether this leader has acknowledged records that are not committed, and a successor could lack. Takes no lock. */
    public boolean hasUncommittedAcks() {
        return state.hasUncommittedAcks();
    }

    /** See {@link WriteWaits#delaysAppends}. Takes no lock. */
    public boolean delaysAppends() {
        Assignment assignment = state.assignment();
        int minInSync = Sparing.required(shared.settings().replication().minInSyncReplicas(), assignment.counted());
        return state.role().leading()
                && WriteWaits.delaysAppends(
                        services.membership(),
                        services.nodeId(),
                        assignment.inSync(),
                        minInSync,
                        services.clock().monotonicMs());
    }

    /** See {@link LeaderReplica#expectSuccessor}; 0 if another replica leads. */
    public long expectSuccessor() {
        long nowMs = services.clock().monotonicMs();
        return lock.note(role -> {
            LeaderReplica leader = role.leader();
            return leader == null ? 0 : leader.expectSuccessor(nowMs);
        });
    }

    /** Whether an in-sync follower may lack records below the offset. Does not wait for the lock. */
    public boolean awaitsFollowersAt(long offset) {
        if (offset <= state.highWatermark()) {
            return false;
        }
        long nowMs = services.clock().monotonicMs();
        List<FollowerView> followers =
                lock.askUnless(() -> true, role -> role.asLeader().followersInSync(nowMs));
        return followers == null || followers.stream().anyMatch(follower -> follower.logEndOffset() < offset);
    }

    /** When clients last wrote here without asking for the copies. */
    public AcksSeen acksSeen() {
        return acksSeen;
    }
}
