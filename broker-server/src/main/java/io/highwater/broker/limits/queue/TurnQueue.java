package io.highwater.broker.limits.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a fixed number of tasks run at once. Clients take turns, the oldest task of each goes first, and no place stays
 * free while a task could begin. Any thread.
 */
public final class TurnQueue {
    private final FairQueue<Turn> waiting = new FairQueue<>();
    private final Executor later;
    private int freePlaces;
    private boolean isRetryDue;

    /** @param later runs a task after a short pause; then those that could not begin are asked again */
    public TurnQueue(int places, Executor later) {
        this.freePlaces = places;
        this.later = later;
    }

    private record Task(BooleanSupplier mayBegin, Consumer<Turn> begin) {}

    /** The place of one task. */
    public final class Turn {
        /** Null from its beginning, so that a timer which holds the turn does not keep the work in the heap. */
        private @Nullable Task task;

        private boolean hasPlace;

        private Turn(Task task) {
            this.task = task;
        }

        private boolean mayBegin() {
            return task != null && task.mayBegin.getAsBoolean();
        }

        /** Returns what begins the task. */
        private Runnable takePlace() {
            Consumer<Turn> begin = Objects.requireNonNull(task).begin;
            task = null;
            hasPlace = true;
            freePlaces--;
            return () -> begin.accept(this);
        }

        /** Leaves the queue. False if the task has begun, or has left before. */
        public boolean withdraw() {
            synchronized (TurnQueue.this) {
                return waiting.remove(this);
            }
        }

        /** Frees the place, or leaves the queue. Idempotent. */
        public void end() {
            synchronized (TurnQueue.this) {
                if (withdraw() || !hasPlace) {
                    return;
                }
                hasPlace = false;
                freePlaces++;
            }
            beginWaiting();
        }
    }

    /**
     * Asks for a place. {@link Turn#end} must be called later.
     *
     * @param mayBegin while it is false, this task and the later ones of its client wait; called under a lock
     * @param begin hands the task to its thread. Called at most once, on any thread, perhaps before this returns
     */
    public Turn ask(Object client, BooleanSupplier mayBegin, Consumer<Turn> begin) {
        Turn turn = new Turn(new Task(mayBegin, begin));
        synchronized (this) {
            waiting.add(client, turn);
        }
        beginWaiting();
        return turn;
    }

    /** The tasks that have not begun. */
    public synchronized int waiting() {
        return waiting.size();
    }

    private void beginWaiting() {
        List<Runnable> beginning = new ArrayList<>(1);
        boolean needsRetry;
        synchronized (this) {
            Turn next;
            while (freePlaces > 0 && (next = waiting.peek(Turn::mayBegin)) != null) {
                waiting.serve(next);
                beginning.add(next.takePlace());
            }
            needsRetry = freePlaces > 0 && waiting.size() > 0 && !isRetryDue;
            isRetryDue |= needsRetry;
        }
        if (needsRetry) {
            later.execute(this::retry);
        }
        beginning.forEach(Runnable::run);
    }

    private void retry() {
        synchronized (this) {
            isRetryDue = false;
        }
        beginWaiting();
    }
}
