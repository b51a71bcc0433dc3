package io.highwater.broker.observe.http;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Lets a few requests of one route work at a time, and more wait; the address with the fewest running goes next. Each route has its own, so that a flood
 * on one holds up no other, and no broker waits for another one that waits for it. Any thread.
 */
final class AnswerQueue {
    static final int MOST_RUNNING = 4;
    static final int MOST_WAITING = 128;

    /** Half of the connections, so that the others stay free for health and metrics. */
    static final int MOST_WAITING_IN_ALL = 256;

    /** So many more may wait, each from an address that has none waiting. */
    static final int RESERVED = 4;

    /** Why {@link #add} has refused. */
    static final String FULL = "too many requests wait for an answer: at most " + MOST_WAITING + " for one path, and "
            + MOST_WAITING_IN_ALL + " for all";

    private final Executor thread;
    private final Semaphore placesInAll;
    /** With the address of their client, as {@link #waiting}. */
    private final Map<Runnable, String> running = new HashMap<>();

    private final Map<Runnable, String> waiting = new LinkedHashMap<>();

    /** Those that wait without one of the usual places. */
    private final Set<Runnable> reserved = new HashSet<>();

    /** @param placesInAll shared by all queues of a node */
    AnswerQueue(Executor thread, Semaphore placesInAll) {
        this.thread = thread;
        this.placesInAll = placesInAll;
    }

    /** Starts the work when it is its turn, which lasts until {@link #end}. False if too many wait. */
    synchronized boolean add(Runnable work, String address) {
        if (running.size() < MOST_RUNNING) {
            start(work, address);
            return true;
        }
        boolean hasPlace = (waiting.size() - reserved.size() < MOST_WAITING && placesInAll.tryAcquire())
                || (reserved.size() < RESERVED && !waiting.containsValue(address) && reserved.add(work));
        if (hasPlace) {
            waiting.put(work, address);
        }
        return hasPlace;
    }

    /** Removes work that still waits. False if it does not. */
    synchronized boolean withdraw(Runnable work) {
        boolean waited = waiting.remove(work) != null;
        if (waited && !reserved.remove(work)) {
            placesInAll.release();
        }
        return waited;
    }

    /** Frees the place of this work, whether it runs or waits. */
    synchronized void end(Runnable work) {
        if (!withdraw(work) && running.remove(work) != null && !waiting.isEmpty()) {
            Map.Entry<Runnable, String> next = Collections.min(
                    waiting.entrySet(),
                    Comparator.comparingInt(each -> Collections.frequency(running.values(), each.getValue())));
            Runnable chosen = next.getKey();
            String address = next.getValue();
            withdraw(chosen);
            start(chosen, address);
        }
    }

    private void start(Runnable work, String address) {
        running.put(work, address);
        thread.execute(work);
    }
}
