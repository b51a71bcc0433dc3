package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.scheduling.Deadlines;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Requests that wait until the leaders here can serve them. A connection has at most one, because it hands over no other
 * request meanwhile. A write with {@code acks=0} outlives its connection, and keeps its request memory. Any thread.
 */
public final class ParkedRequests implements RoleListener {
    private final Deadlines deadlines;

    /** Without those that are queued for a worker, so that many changes cause one check. */
    private final Set<Parked> asleep = ConcurrentHashMap.newKeySet();

    ParkedRequests(Deadlines deadlines) {
        this.deadlines = deadlines;
    }

    /**
     * Completes on this thread or a worker with false when {@code mustWait} has ended. At the limit it completes
     * with true, on the thread of the deadlines.
     *
     * @param mustWait is asked now and after each {@link #wake}, perhaps by two threads at once; it must not wait
     * @param whenGivenUp takes the action that fails the wait
     */
    public Future<Boolean> park(
            BooleanSupplier mustWait, long limitMs, Executor workers, Consumer<Runnable> whenGivenUp) {
        Parked request = new Parked(mustWait, workers);
        request.isOverdue = limitMs <= 0;
        deadlines.set(request, limitMs);
        request.ended.future().onComplete(ended -> {
            asleep.remove(request);
            deadlines.cancel(request);
        });
        whenGivenUp.accept(request::cancel);
        request.check();
        return request.ended.future();
    }

    /** To be called after each change that can end a wait. Only queues tasks, so the caller may hold a lock. */
    public void wake() {
        asleep.forEach(Parked::wake);
    }

    @Override
    public void onRoleChanged(Partition partition) {
        wake();
    }

    @Override
    public void onRolesGiven() {
        wake();
    }

    private final class Parked extends Deadlines.Deadline {
        final Promise<Boolean> ended = Promise.promise();
        final BooleanSupplier mustWait;
        final Executor workers;
        volatile boolean isOverdue;

        Parked(BooleanSupplier mustWait, Executor workers) {
            this.mustWait = mustWait;
            this.workers = workers;
        }

        void check() {
            if (ended.future().isComplete()) {
                return;
            }
            asleep.add(this); // first, so that a change during the check wakes it again
            boolean waits = mustWait.getAsBoolean();
            if (!waits || isOverdue || ended.future().isComplete()) {
                asleep.remove(this);
                ended.tryComplete(waits);
            }
        }

        void wake() {
            try {
                if (asleep.remove(this)) {
                    workers.execute(this::check);
                }
            } catch (RejectedExecutionException brokerStops) {
                cancel();
            }
        }

        void cancel() {
            ended.tryFail(new CancellationException("the connection has ended"));
        }

        @Override
        public void onPassed() {
            isOverdue = true;
            check(); // not on a worker, because all of them may hang in a disk
        }
    }
}
