package io.highwater.broker.interleaving.schedule;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The work that the product has handed to other threads. The thread that has caused a task runs it, when it waits or
 * its operation ends. Needs no lock, because only one thread runs at a time.
 */
public final class Tasks {
    private static final List<Queued> QUEUE = new ArrayList<>();
    private static final List<Timed> TIMED = new ArrayList<>();
    private static long nanos;

    private record Queued(Lane lane, Runnable work, Thread cause) {}

    private record Timed(long delayMs, Runnable work) {}

    /** The tasks of one pool. Those of a serial one run in order, and never overlap. */
    public static final class Lane {
        private final boolean isSerial;
        private int running;

        public Lane(boolean isSerial) {
            this.isSerial = isSerial;
        }

        public boolean isIdle() {
            return running == 0 && QUEUE.stream().noneMatch(task -> task.lane == this);
        }
    }

    private Tasks() {}

    /** Before each run. */
    public static void reset() {
        QUEUE.clear();
        TIMED.clear();
        nanos = 0;
    }

    public static void add(Lane lane, Runnable work, boolean isUrgent) {
        Accesses.object(lane, "", lane.isSerial, "Tasks.add");
        QUEUE.add(isUrgent ? 0 : QUEUE.size(), new Queued(lane, work, Thread.currentThread()));
    }

    /** Runs only in {@link #fireTimers}. */
    public static void later(long delayMs, Runnable work) {
        TIMED.add(new Timed(delayMs, work));
    }

    /** Runs the timers with at most that delay, and what they cause. */
    public static void fireTimers(long maxDelayMs) {
        List<Timed> due =
                TIMED.stream().filter(timed -> timed.delayMs <= maxDelayMs).toList();
        TIMED.removeAll(due);
        pause(TimeUnit.MILLISECONDS.toNanos(maxDelayMs));
        due.forEach(timed -> timed.work.run());
        finish();
    }

    /** Runs all that this thread has caused. */
    public static void finish() {
        Thread me = Thread.currentThread();
        await(() -> QUEUE.stream().noneMatch(task -> task.cause == me), "Tasks.finish");
    }

    public static <T> T await(Future<T> result) {
        await(result::isComplete, "Tasks.await");
        return result.await();
    }

    /** Runs this thread's tasks, or else the other thread, until the condition holds. */
    public static void await(BooleanSupplier isOver, String place) {
        Thread me = Thread.currentThread();
        while (!isOver.getAsBoolean()) {
            int next = nextOf(me);
            if (next < 0) {
                Scheduler.block(() -> isOver.getAsBoolean() || nextOf(me) >= 0, place);
            } else {
                run(QUEUE.remove(next));
            }
        }
    }

    static long nanos() {
        return nanos;
    }

    static void pause(long pauseNanos) {
        nanos += pauseNanos;
    }

    private static void run(Queued task) {
        task.lane.running++;
        try {
            Accesses.object(task.lane, "", task.lane.isSerial, "Tasks.begin");
            task.work.run();
        } finally {
            task.lane.running--;
        }
        Accesses.object(task.lane, "", task.lane.isSerial, "Tasks.end");
    }

    /** An index of the queue, or -1. In a serial lane, the other thread's earlier tasks come first. */
    private static int nextOf(Thread thread) {
        for (int i = 0; i < QUEUE.size(); i++) {
            Lane lane = QUEUE.get(i).lane;
            boolean isNext = lane.isSerial
                    ? lane.running == 0 && QUEUE.stream().anyMatch(task -> task.lane == lane && task.cause == thread)
                    : QUEUE.get(i).cause == thread;
            if (isNext) {
                return i;
            }
        }
        return -1;
    }
}
