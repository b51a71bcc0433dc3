package io.highwater.broker.observe.http;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Lets a few requests of one route work at a time, and more wait in their order. Each route has its own, so that a flood
 * on one holds up no other, and no broker waits for another one that waits for it. Any thread.
 */
final class AnswerQueue {
    static final int MOST_RUNNING = 4;
    static final int MOST_WAITING = 128;

    /** Half of the connections, so that the others stay free for health and metrics. */
    static final int MOST_WAITING_IN_ALL = 256;

    /** Why {@link #add} has refused. */
    static final String FULL = "too many requests wait for an answer: at most " + MOST_WAITING + " for one path, and "
            + MOST_WAITING_IN_ALL + " for all";

    private final Executor thread;
    private final Semaphore placesInAll;
    private final Set<Runnable> running = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** @param placesInAll shared by all queues of a node */
    AnswerQueue(Executor thread, Semaphore placesInAll) {
        this.thread = thread;
        this.placesInAll = placesInAll;
    }

    /** Starts the work when it is its turn, which lasts until {@link #end}. False if too many wait. */
    synchronized boolean add(Runnable work) {
        if (running.size() < MOST_RUNNING) {
            start(work);
            return true;
        }
        return waiting.size() < MOST_WAITING && placesInAll.tryAcquire() && waiting.add(work);
    }

    /** Removes work that still waits. False if it does not. */
    synchronized boolean withdraw(Runnable work) {
        boolean waited = waiting.remove(work);
        if (waited) {
            placesInAll.release();
        }
        return waited;
    }

    /** Frees the place of this work, whether it runs or waits. */
    synchronized void end(Runnable work) {
        if (!withdraw(work) && running.remove(work) && !waiting.isEmpty()) {
            Runnable next = waiting.iterator().next();
            withdraw(next);
            start(next);
        }
    }

    private void start(Runnable work) {
        running.add(work);
        thread.execute(work);
    }
}
