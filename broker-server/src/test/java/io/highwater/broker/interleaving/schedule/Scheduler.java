package io.highwater.broker.interleaving.schedule;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs two operations on two threads, of which only one runs at a time. The first has the turn until the first stop, then
 * the second until the next, and so on. While the thread with the turn is blocked, the other one runs, but no further than
 * it must. No clock is involved: a thread says what it waits for before it would block.
 */
public final class Scheduler {
    /** Far more than any operation needs. */
    private static final int MAX_ACCESSES = 500_000;

    /** No pool of the product, for which {@link ThreadlessPool} stands in. */
    private static final ExecutorService SECOND_THREAD = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("second-operation").daemon().factory());

    private static @Nullable Scheduler active;

    /**
     * What a run has shown about its stops.
     *
     * @param lastTurn the places that the thread with the last turn has visited in it
     * @param equivalent so many stops that follow the last one would give the same run, because the accesses up to them
     *     conflict with nothing that the other thread did meanwhile
     */
    public record Result(boolean hasReachedStops, List<String> lastTurn, int equivalent) {}

    private final Actor first = new Actor();
    private final Actor second = new Actor();
    private final Deque<Stop> stops;
    private final Consumer<Throwable> onFailure;
    private final List<String> lastTurn = new ArrayList<>();
    private final Footprint duringLastStop = new Footprint();
    private Actor running = first;
    private Actor withTurn = first;
    private int visits;
    private int equivalent;
    private boolean hasConflict;

    private static final class Actor {
        final Semaphore mayRun = new Semaphore(0);

        /** Exact while the thread does not run. */
        final List<Object> monitors = new ArrayList<>();

        BooleanSupplier canGoOn = () -> true;

        @Nullable
        Thread thread;

        boolean hasEnded;
        int accesses;

        boolean canRun() {
            return !hasEnded && canGoOn.getAsBoolean();
        }

        /** On its own thread. */
        void forgetReleasedMonitors() {
            monitors.removeIf(monitor -> !Thread.holdsLock(monitor));
        }
    }

    private Scheduler(List<Stop> stops, Consumer<Throwable> onFailure) {
        this.stops = new ArrayDeque<>(stops);
        this.onFailure = onFailure;
    }

    /** Runs both operations. {@code onFailure} gets what one of them throws, a deadlock and a spin. */
    public static Result run(Runnable first, Runnable second, List<Stop> stops, Consumer<Throwable> onFailure) {
        Scheduler run = new Scheduler(stops, onFailure);
        active = run;
        SECOND_THREAD.execute(() -> {
            run.second.mayRun.acquireUninterruptibly();
            run.perform(second);
            run.running = run.first;
            run.first.mayRun.release();
        });
        run.perform(first);
        if (!run.second.hasEnded) {
            run.switchThreads();
        }
        active = null;
        return new Result(run.stops.isEmpty(), run.lastTurn, run.equivalent);
    }

    static boolean isActive() {
        return active != null;
    }

    static void access(Object target, String field, boolean writes, String place) {
        if (active != null) {
            active.chooseThread(place);
            active.note(target, field, writes, place);
        }
    }

    /** Returns when the monitor is free. */
    static void enter(Object monitor, String place) {
        Scheduler run = Objects.requireNonNull(active);
        List<Object> taken = run.other().monitors;
        if (!taken.isEmpty()) {
            block(() -> taken.stream().noneMatch(each -> each == monitor), place);
        }
        run.running.forgetReleasedMonitors();
        run.running.monitors.add(monitor);
    }

    /** Returns when the condition holds. Either thread tests it, so it must call no instrumented code. */
    static void block(BooleanSupplier canGoOn, String place) {
        while (!canGoOn.getAsBoolean()) {
            Scheduler run = active;
            if (run == null) {
                throw new AssertionError("waits for ever at " + place);
            }
            if (!run.canOtherRun()) {
                throw run.abort("deadlock at " + place);
            }
            run.running.canGoOn = canGoOn;
            run.switchThreads();
            run.running.canGoOn = () -> true;
        }
    }

    private void perform(Runnable operation) {
        running.thread = Thread.currentThread();
        try {
            operation.run();
            Tasks.finish();
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
        running.monitors.clear();
        running.hasEnded = true;
    }

    private void chooseThread(String place) {
        if (running.thread != Thread.currentThread()) {
            throw abort("Substitutions must replace the thread that runs " + place);
        }
        if (++running.accesses % MAX_ACCESSES == 0) {
            throw abort("spins while the other thread stands still, at " + place);
        }
        Stop next = stops.peek();
        if (running == withTurn && next != null && next.place().equals(place) && ++visits == next.visit()) {
            stops.remove();
            visits = 0;
            withTurn = other();
        }
        if (running != withTurn && canOtherRun() && !holdsHiddenLock()) {
            switchThreads();
        }
    }

    private void note(Object target, String field, boolean writes, String place) {
        if (!stops.isEmpty()) {
            return;
        }
        if (running == withTurn) {
            lastTurn.add(place);
            duringLastStop.add(target, field, writes);
        } else if (!hasConflict) {
            hasConflict = lastTurn.isEmpty() || duringLastStop.conflictsWith(target, field, writes);
            equivalent += hasConflict ? 0 : 1;
        }
    }

    private void switchThreads() {
        Actor me = running;
        if (me != withTurn && !lastTurn.isEmpty() && !hasConflict) {
            // The last access has ended the other thread's wait.
            hasConflict = true;
            equivalent = Math.max(0, equivalent - 1);
        }
        running = other();
        running.mayRun.release();
        me.mayRun.acquireUninterruptibly();
    }

    private boolean canOtherRun() {
        running.forgetReleasedMonitors();
        return other().canRun();
    }

    private Actor other() {
        return running == first ? second : first;
    }

    /** Reports it too, because the product may catch it. */
    private AssertionError abort(String why) {
        AssertionError error = new AssertionError(why);
        onFailure.accept(error);
        return error;
    }

    /** The JDK calls back under locks of its own, on which the other thread would block unseen. */
    private static boolean holdsHiddenLock() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")
                        || (frame.getClassName().startsWith("java.util.concurrent.Co")
                                && frame.getMethodName().matches("compute.*|merge|bulkRemove"))));
    }
}
