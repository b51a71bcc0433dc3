package io.highwater.broker.partition;

import io.highwater.broker.metrics.watch.WatchedLock;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.scheduling.Deadlines;
import io.highwater.scheduling.FatalErrors;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.ProducerQueries;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock of one replica. It guards the {@link ReplicaRole}, and it alone hands out the {@link PartitionLog}, through
 * which the log is changed. It runs a change, and after its release does what that has returned as {@link Completions}.
 *
 * <p>A truncation, a follower's append of several segments, or a close takes too long for the lock, so a disk worker
 * {@linkplain #borrow borrows} the log for it.
 * Meanwhile nobody else gets the log: their changes and questions are not run, and have the result {@code ifLent}.
 * So writes are refused, a new role waits, retention skips the log, and a deletion comes afterwards.
 *
 * <p>Any thread. A change must not wait. Hot.
 */
final class PartitionLock {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLock.class);

    private final TopicPartition topicPartition;
    private final Uuid topicId;
    private final PartitionLog log;
    private final ReplicaRole role;
    private final PartitionServices services;
    private final DelayedFetches delayedFetches = new DelayedFetches();
    private final List<Runnable> fetchWatchers = new CopyOnWriteArrayList<>();
    private final EarlyTick earlyTick = new EarlyTick();
    private final WatchedLock lock = new WatchedLock();
    private final RestingFollowers resting;

    /** Guarded by the lock. */
    private boolean isLent;

    /** See {@link #whenLogIsBack}. Guarded by the lock. */
    private Optional<Runnable> whenBack = Optional.empty();

    /** As of the last release of the lock. */
    private volatile @Nullable FetchPosition nextFetch;

    PartitionLock(PartitionLog log, Uuid topicId, ReplicaRole role, PartitionServices services) {
        this.topicPartition = log.topicPartition();
        this.resting = new RestingFollowers(role, log);
        this.topicId = topicId;
        this.log = log;
        this.role = role;
        this.services = services;
    }

    /** A change that needs no log. {@code nowMs} is monotonic. */
    interface RoleChange {
        Completions apply(ReplicaRole role, long nowMs);
    }

    /** A change of the log, and of the role with it. {@code nowMs} is monotonic. */
    interface LogChange<T> {
        Changed<T> apply(PartitionLog log, ReplicaRole role, long nowMs);
    }

    // ---- changes ----

    /** Returns what it has done after the change. */
    Completions change(RoleChange change) {
        Completions left = locked(() -> change.apply(role, services.clock().monotonicMs()));
        complete(left);
        return left;
    }

    /** A change that no request waits for. */
    <T> T note(Function<ReplicaRole, T> change) {
        return locked(() -> change.apply(role));
    }

    <T> T changeLog(T ifLent, LogChange<T> change) {
        return changeLog(ifLent, change, bug -> {
            throw bug;
        });
    }

    /**
     * @param onBug gives the result if the change throws an exception. A failed assertion does not come there, because
     *     it must not take a disk offline
     */
    <T> T changeLog(T ifLent, LogChange<T> change, Function<RuntimeException, T> onBug) {
        Changed<T> changed;
        lock.lock();
        try {
            if (isLent) {
                return ifLent;
            }
            resting.countFetches();
            changed = change.apply(log, role, services.clock().monotonicMs());
        } catch (RuntimeException e) {
            changed = Changed.only(onBug.apply(e));
        } catch (InternalError e) {
            changed = Changed.only(onBug.apply(brokeOff(e)));
        } finally {
            unlock();
        }
        return complete(changed);
    }

    /** A change without a result, which is left out while the log is lent. */
    void maintainLog(BiFunction<PartitionLog, ReplicaRole, Completions> change) {
        changeLog(false, (owned, itsRole, nowMs) -> new Changed<>(true, change.apply(owned, itsRole)));
    }

    // ---- questions, which change nothing ----

    <T extends @Nullable Object> T ask(Function<ReplicaRole, T> question) {
        lock.lock();
        return answer(question);
    }

    <T> T askProducers(T ifLent, Function<ProducerQueries, T> question) {
        return ask(itsRole -> isLent ? ifLent : question.apply(log.producers()));
    }

    /** For what they may not have: null, also while the log is lent. */
    <T> @Nullable T findInProducers(Function<ProducerQueries, @Nullable T> question) {
        return unlessLent(itsRole -> question.apply(log.producers()));
    }

    /** Null while the log is lent. */
    <T> @Nullable T unlessLent(Function<ReplicaRole, @Nullable T> question) {
        return ask(itsRole -> isLent ? null : question.apply(itsRole));
    }

    /** As {@link #ask}, but null if the lock is held while {@code isHung}: its holder may wait for the disk for ever. */
    <T> @Nullable T askUnless(BooleanSupplier isHung, Function<ReplicaRole, T> question) {
        return lock.lockUnless(isHung) ? answer(question) : null;
    }

    private <T extends @Nullable Object> T answer(Function<ReplicaRole, T> question) {
        try {
            resting.countFetches();
            return question.apply(role);
        } finally {
            unlock();
        }
    }

    // ---- loans ----

    /**
     * Lends the log to the calling disk worker, which must close the loan. Waits until no files are being prepared.
     *
     * @param purpose runs under the lock, and finds out whether the log is still needed, and for what
     * @return empty if it is not, or if the log is lent already
     */
    <P> Optional<Loan<P>> borrow(Function<ReplicaRole, Optional<P>> purpose) {
        Optional<P> found = locked(() -> {
            Optional<P> now = isLent ? Optional.empty() : purpose.apply(role);
            isLent |= now.isPresent();
            return now;
        });
        found.ifPresent(any -> log.preparation().awaitEnd());
        return found.map(Loan::new);
    }

    /** Gives away the log for good, to the thread that closes it. The replica is stopped, and its loans have ended. */
    PartitionLog takeLog() {
        locked(() -> isLent = true);
        log.preparation().awaitEnd();
        return log;
    }

    /** Calls {@code then} as soon as the log is not lent, perhaps at once; of several only the last. */
    void whenLogIsBack(Runnable then) {
        boolean isKept = locked(() -> {
            whenBack = isLent ? Optional.of(then) : whenBack;
            return isLent;
        });
        if (!isKept) {
            then.run();
        }
    }

    /** The right to change the log without the lock. For one thread. */
    final class Loan<P> implements AutoCloseable {
        private final P purpose;
        private boolean isOver;

        private Loan(P purpose) {
            this.purpose = purpose;
        }

        P purpose() {
            return purpose;
        }

        PartitionLog log() {
            return log;
        }

        /** Gives the log back, and makes a change before anybody else can. */
        <T> T endWith(LogChange<T> change) {
            isOver = true;
            Changed<T> changed;
            try {
                changed = locked(() -> {
                    isLent = false;
                    role.onLogBack();
                    return change.apply(log, role, services.clock().monotonicMs());
                });
                if (role.published().gone() == Errors.NONE) { // fetches that wait for a later offset must read again
                    complete(Completions.PROGRESS.withRoleChanged());
                }
            } finally {
                Optional<Runnable> waiting = locked(() -> {
                    Optional<Runnable> kept = whenBack;
                    whenBack = Optional.empty();
                    return kept;
                });
                waiting.ifPresent(Runnable::run);
            }
            return complete(changed);
        }

        @Override
        public void close() {
            if (!isOver) {
                endWith((owned, itsRole, nowMs) -> Changed.only(true));
            }
        }
    }

    private <T> T locked(Supplier<T> change) {
        lock.lock();
        try {
            resting.countFetches();
            return change.get();
        } catch (InternalError e) {
            throw brokeOff(e);
        } finally {
            unlock();
        }
    }

    /** A fault in a mapped page comes as an error. */
    private RuntimeException brokeOff(InternalError error) {
        FatalErrors.check(error);
        return new IllegalStateException("a change of " + topicPartition + " broke off", error);
    }

    /** Also publishes the fetch position and wakes resting followers, because any holder may have changed the log. */
    private void unlock() {
        List<RestingFetch> outdated;
        boolean hasMoved;
        try {
            FetchPosition now = isLent ? null : role.nextFetch();
            hasMoved = !Objects.equals(now, nextFetch);
            if (hasMoved) {
                nextFetch = now; // only then: each new object in an old one is work for the collector
            }
            outdated = resting.takeOutdated();
        } finally {
            lock.unlock();
        }
        if (hasMoved) {
            fetchWatchers.forEach(Runnable::run);
        }
        for (int i = 0; i < outdated.size(); i++) {
            outdated.get(i).wake();
        }
    }

    /** See {@link ReplicaRole#nextFetch}; null while the log is lent. Takes no lock, and returns the same object until there is a change. */
    @Nullable
    FetchPosition nextFetch() {
        return nextFetch;
    }

    /** See {@link FollowerSide#watch}. */
    List<Runnable> fetchWatchers() {
        return fetchWatchers;
    }

    /** See {@link LeaderSide#rest}. */
    boolean rest(FetchSpec.Follower follower, int leaderEpoch, FetchOutcome told, RestingFetch fetch) {
        return locked(() -> resting.add(follower, leaderEpoch, told, fetch));
    }

    /** The timeout of a request is over. */
    void expire(AwaitedOffset awaited) {
        if (withdraw(awaited)) {
            awaited.complete(Errors.REQUEST_TIMED_OUT);
        }
    }

    /** Ends the wait of a request, which the caller then answers; false if another thread does that. */
    boolean withdraw(AwaitedOffset awaited) {
        return locked(() -> role.delayed().remove(awaited));
    }

    DelayedFetches delayedFetches() {
        return delayedFetches;
    }

    private <T> T complete(Changed<T> changed) {
        if (changed.left() != null) {
            complete(changed.left());
        }
        return changed.result();
    }

    private void complete(Completions left) {
        assert !lock.isHeldByCurrentThread();
        complete(left.settled(), left.error());
        complete(left.deleted(), Errors.NONE);
        if (left.roleChanged()) {
            delayedFetches.wakeAll();
        } else {
            delayedFetches.onProgress();
        }
        if (left.progress()) {
            role.published().commits().tellListeners();
        }
        for (InSyncReplicasProposal proposal : left.proposals()) {
            propose(proposal);
        }
        if (left.tickChanged()) {
            earlyTick.set();
        }
    }

    private void complete(List<AwaitedOffset> awaited, Errors error) {
        for (AwaitedOffset one : awaited) {
            services.deadlines().cancel(one);
            one.complete(error);
        }
    }

    private void propose(InSyncReplicasProposal proposal) {
        services.events().onProposed(topicPartition, proposal, ask(ReplicaRole::settings));
        var unused = services.controller()
                .propose(topicId, topicPartition.partition(), proposal)
                .thenAccept(answer -> {
                    change((role, nowMs) -> role.asLeader().onAnswer(proposal, answer, nowMs));
                    services.events().onAnswered(topicPartition, proposal, answer, ask(ReplicaRole::settings));
                })
                .exceptionally(this::unanswered);
    }

    private @Nullable Void unanswered(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ControlPlaneException) {
            LOG.debug("[{}] the broker stops before the controller has responded", topicPartition);
        } else {
            LOG.error("[{}] the controller's response could not be handled", topicPartition, cause);
        }
        return null;
    }

    /** The leader's next tick, if it must come before the regular one. */
    private final class EarlyTick extends Deadlines.Deadline {
        synchronized void set() {
            services.deadlines().cancel(this);
            long dueMs = ask(role -> role.asLeader().nextTickMs());
            if (dueMs != Long.MAX_VALUE) {
                services.deadlines().set(this, dueMs - services.clock().monotonicMs());
            }
        }

        @Override
        public void onPassed() {
            change((role, nowMs) -> role.asLeader().onTick(nowMs));
        }
    }
}
