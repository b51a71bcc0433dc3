package io.highwater.replication.simulation;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * Simulated time: runs events in the order of their time, and events of the same time in the order in which they were
 * added.
 */
public final class Timeline {
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long planned;
    private long nowMs;

    private record Event(long atMs, long number, BooleanSupplier isOver, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMs == other.atMs ? Long.compare(number, other.number) : Long.compare(atMs, other.atMs);
        }
    }

    public long nowMs() {
        return nowMs;
    }

    public void after(long delayMs, Runnable action) {
        at(nowMs + delayMs, action);
    }

    public void at(long atMs, Runnable action) {
        events.add(new Event(Math.max(nowMs, atMs), planned++, () -> false, action));
    }

    /** Adds a timeout: it is not an event, and invariants are not checked, if {@code isOver} returns true by then. */
    void limit(long delayMs, BooleanSupplier isOver, Runnable action) {
        events.add(new Event(nowMs + delayMs, planned++, isOver, action));
    }

    /**
     * Runs the next event and returns true. If it is later than {@code limitMs}, sets the time to that and returns
     * false.
     */
    public boolean step(long limitMs) {
        Event next = events.peek();
        while (next != null && next.isOver.getAsBoolean()) {
            events.poll();
            next = events.peek();
        }
        if (next == null || next.atMs > limitMs) {
            nowMs = Math.max(nowMs, limitMs);
            return false;
        }
        events.poll();
        nowMs = next.atMs;
        next.action.run();
        return true;
    }
}
