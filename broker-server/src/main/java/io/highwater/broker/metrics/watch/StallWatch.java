package io.highwater.broker.metrics.watch;

import io.highwater.scheduling.Threads;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds event loops that work too long on one item, and locks that are held too long. One thread checks every
 * {@link #LONG_INTERVAL_MS} whether an event loop still works on the same item, or the same lock is still held; while
 * that is so, it checks every {@link #SHORT_INTERVAL_MS}. It reports a {@link Stall} after {@link #LIMIT_MS}, but
 * misses some that are shorter than 150 ms. While all event loops are nearly idle, it checks only every
 * {@link #CALM_INTERVAL_MS}, and may miss a stall that is shorter than two of those.
 *
 * <p>Only the time counts in which the thread ran, or waited for a disk or another thread; not the time in which it
 * waited for a processor or the whole process was paused. A JVM that has just started runs code slowly and loads
 * classes. So the limit is raised by the time that the compiler worked in the meantime, and by {@link #CLASS_MICROS}
 * for each loaded class. Waiting for a class does not count.
 *
 * <p>An item of an event loop ends when the loop starts with the next frame ({@link ThreadActivity#begins}) or with its
 * next task. To notice the latter, this class adds a task of its own to a busy event loop. Idle ones are not woken.
 */
public final class StallWatch {
    /** Blocking for longer is a bug. */
    public static final long LIMIT_MS = 50;

    static final long SHORT_INTERVAL_MS = 10;
    static final long LONG_INTERVAL_MS = 50;
    static final long CALM_INTERVAL_MS = 1_000;
    static final long CLASS_MICROS = 500;

    /** An event loop that used less CPU between two checks, and handled no frame, counts as idle. */
    private static final long IDLE_NANOS = 100_000;

    /** An event loop is nearly idle if it works for less than one of so many parts of the time. */
    private static final int CALM_PARTS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);
    private static final StallWatch INSTANCE = new StallWatch();

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
    private final @Nullable CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    private final List<Consumer<Stall>> listeners = new CopyOnWriteArrayList<>();

    /** Used by the watching thread only. */
    private final Map<ThreadActivity, Watched> watched = new HashMap<>();

    /** While there are any, the short interval is used whenever there is activity. */
    private final List<BugListener> bugListeners = new CopyOnWriteArrayList<>();

    /** Guarded by this. */
    private @Nullable Thread thread;

    private record BugListener(boolean countsCpu, Consumer<Stall> consumer) {}

    private StallWatch() {}

    /**
     * Reports all stalls in this process to {@code listener}, on the watching thread.
     *
     * @return stops the reports
     */
    public static Runnable watch(Consumer<Stall> listener) {
        return INSTANCE.add(INSTANCE.listeners, listener);
    }

    /**
     * For tests: reports only stalls whose {@link OwnTime} is over the limit, also if only by a little. This costs 1 %
     * of a processor.
     *
     * @param countsCpu if false, only blocking calls count, and a busy machine cannot make code seem to call one
     */
    public static Runnable watchForBugs(boolean countsCpu, Consumer<Stall> listener) {
        return INSTANCE.add(INSTANCE.bugListeners, new BugListener(countsCpu, listener));
    }

    private synchronized <T> Runnable add(List<T> to, T listener) {
        to.add(listener);
        if (thread == null) {
            thread = Threads.create("highwater-stall-watch", this::run);
            thread.start();
        }
        return () -> to.remove(listener);
    }

    /** Whether the thread continues; it ends with the last listener. */
    private synchronized boolean continues() {
        if (listeners.isEmpty() && bugListeners.isEmpty()) {
            thread = null;
        }
        return thread != null;
    }

    private void run() {
        long intervalMs = LONG_INTERVAL_MS;
        while (continues()) {
            try {
                TimeUnit.MILLISECONDS.sleep(intervalMs);
                Set<ThreadActivity> all = ThreadActivity.all();
                watched.keySet().retainAll(all);
                long sleptMs = intervalMs;
                intervalMs = bugListeners.isEmpty() ? CALM_INTERVAL_MS : LONG_INTERVAL_MS;
                for (ThreadActivity activity : all) {
                    intervalMs = Math.min(
                            intervalMs,
                            watched.computeIfAbsent(activity, Watched::new).check(sleptMs));
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("A check for stalls failed; the next one follows", e);
            }
        }
    }

    /** The stack trace of a thread; or the holder's, if it waits for a lock whose holder is in a blocking call. */
    private List<StackTraceElement> stackToBlame(Thread of) {
        ThreadInfo waiter = threads.getThreadInfo(of.threadId(), Integer.MAX_VALUE);
        if (waiter == null) {
            return List.of();
        }
        List<StackTraceElement> stack = List.of(waiter.getStackTrace());
        if (waiter.getLockOwnerId() < 0 || CallKind.of(stack) == CallKind.PERMITTED) {
            return stack;
        }
        // Both are read at one moment, because the holder may have released the lock by now.
        ThreadInfo[] both =
                threads.getThreadInfo(new long[] {of.threadId(), waiter.getLockOwnerId()}, Integer.MAX_VALUE);
        if (both[0] == null || both[1] == null || both[0].getLockOwnerId() != both[1].getThreadId()) {
            return stack;
        }
        List<StackTraceElement> holder = List.of(both[1].getStackTrace());
        return CallKind.of(holder) == CallKind.BLOCKING && !passesThroughWait(both[1], both[0]) ? holder : stack;
    }

    /** At both ends of {@code Object.wait}, a thread holds that monitor for as long as it has no processor. */
    private static boolean passesThroughWait(ThreadInfo holder, ThreadInfo waiter) {
        String awaited = holder.getLockName();
        return holder.getStackTrace()[0].getClassName().equals(Object.class.getName())
                && (awaited == null || awaited.equals(waiter.getLockName()));
    }

    /** The time that the JVM has spent on compiling and loading classes so far. */
    private long warmUpNanos() {
        long compiledMs = compiler == null || !compiler.isCompilationTimeMonitoringSupported()
                ? 0
                : compiler.getTotalCompilationTime();
        return TimeUnit.MILLISECONDS.toNanos(compiledMs)
                + TimeUnit.MICROSECONDS.toNanos(CLASS_MICROS * classes.getTotalLoadedClassCount());
    }

    /** The state of one thread at the last check. */
    private final class Watched {
        private final ThreadActivity activity;
        private final Span work;
        private final Span lock;
        private long cpuNanos;
        private long workItems;
        private long lockChanges;
        private int waitingTasks;

        /** Whether a task of this class waits in the event loop. */
        private volatile boolean probeWaits;

        Watched(ThreadActivity activity) {
            this.activity = activity;
            this.work = new Span(Stall.Kind.EVENT_LOOP, activity);
            this.lock = new Span(Stall.Kind.LOCK, activity);
        }

        /**
         * Returns the time until the next check. Reads the CPU time of the thread only if necessary, because that costs
         * more than everything else here.
         */
        long check(long sleptMs) {
            long lockChangesBefore = lockChanges;
            lockChanges = activity.lockChanges();
            boolean holdsLock = lockChanges % 2 == 1;
            ThreadActivity.EventLoop loop = activity.loop();
            long usedNanos = holdsLock || loop != null ? usedNanos() : 0;
            if (holdsLock && lockChanges == lockChangesBefore) {
                lock.add(usedNanos, () -> activity.lockChanges() == lockChanges);
            } else {
                lock.begin();
            }
            if (loop != null) {
                checkWork(loop, usedNanos);
            }
            boolean isUrgent = lock.isOpen()
                    || work.isOpen()
                    || (!bugListeners.isEmpty()
                            && (holdsLock || usedNanos > IDLE_NANOS || lockChanges != lockChangesBefore || probeWaits));
            boolean isBusy = holdsLock || usedNanos > TimeUnit.MILLISECONDS.toNanos(sleptMs) / CALM_PARTS;
            return isUrgent ? SHORT_INTERVAL_MS : isBusy ? LONG_INTERVAL_MS : CALM_INTERVAL_MS;
        }

        /** The CPU time since the last call. */
        private long usedNanos() {
            long before = cpuNanos;
            cpuNanos = Math.max(
                    cpuNanos, threads.getThreadCpuTime(activity.thread().threadId()));
            return cpuNanos - before;
        }

        private void checkWork(ThreadActivity.EventLoop loop, long usedNanos) {
            long piecesBefore = workItems;
            int waitedBefore = waitingTasks;
            workItems = activity.workItems();
            waitingTasks = loop.waitingTasks().getAsInt();
            if (probeWaits && workItems == piecesBefore && waitingTasks >= waitedBefore) {
                work.add(usedNanos, () -> probeWaits && activity.workItems() == workItems);
                return;
            }
            work.begin();
            if (!probeWaits && (usedNanos > IDLE_NANOS || workItems != piecesBefore)) {
                probeWaits = true;
                try {
                    loop.executor().execute(() -> probeWaits = false);
                    waitingTasks = loop.waitingTasks().getAsInt();
                } catch (RejectedExecutionException e) {
                    probeWaits = false; // the event loop is shutting down
                }
            }
        }
    }

    /** One work item, or one time that a lock is held. */
    private final class Span {
        private final Stall.Kind kind;
        private final ThreadActivity activity;
        private long busyNanos;
        private long warmUpBefore;
        private boolean reported;
        private final List<BugListener> informed = new ArrayList<>();
        private OwnTime ownTime = new OwnTime();
        private List<StackTraceElement> stack = List.of();

        Span(Stall.Kind kind, ThreadActivity activity) {
            this.kind = kind;
            this.activity = activity;
        }

        void begin() {
            busyNanos = 0;
            reported = false;
            informed.clear();
            ownTime = new OwnTime();
            stack = List.of();
        }

        /** Whether it has taken so long that it may become a stall. */
        boolean isOpen() {
            return busyNanos > TimeUnit.MILLISECONDS.toNanos(SHORT_INTERVAL_MS) / 2;
        }

        /** It is the same as at the last check. */
        void add(long usedNanos, BooleanSupplier continues) {
            if (busyNanos == 0) {
                warmUpBefore = warmUpNanos();
            }
            busyNanos += usedNanos + (activity.isWaiting() ? TimeUnit.MILLISECONDS.toNanos(SHORT_INTERVAL_MS) : 0);
            if (informed.size() < bugListeners.size() && !activity.isExcused()) {
                lookForBug(usedNanos, continues);
            }
            long limitNanos = TimeUnit.MILLISECONDS.toNanos(LIMIT_MS);
            if (reported || busyNanos < limitNanos / 2) {
                return;
            }
            StackTraceElement[] now = activity.thread().getStackTrace();
            if (continues.getAsBoolean()) {
                stack = List.of(now);
            }
            if (busyNanos > limitNanos + warmUpNanos() - warmUpBefore && !stack.isEmpty()) {
                reported = true;
                Stall stall = stall(TimeUnit.NANOSECONDS.toMillis(busyNanos), stack);
                listeners.forEach(listener -> listener.accept(stall));
            }
        }

        private void lookForBug(long usedNanos, BooleanSupplier continues) {
            SystemState state = activity.systemState();
            if (usedNanos == 0 && !state.waits()) {
                return; // it has no processor
            }
            // This waits until running Java code reaches a safepoint, so a stolen processor yields only one sample.
            List<StackTraceElement> now = stackToBlame(activity.thread());
            if (!continues.getAsBoolean()) {
                return;
            }
            ownTime.add(CallKind.of(now), state, usedNanos);
            for (BugListener listener : bugListeners) {
                long ownMs = listener.countsCpu ? ownTime.ms(warmUpNanos() - warmUpBefore) : ownTime.blockedMs();
                if (ownMs > LIMIT_MS && !informed.contains(listener)) {
                    informed.add(listener);
                    listener.consumer.accept(stall(ownMs, now));
                }
            }
        }

        private Stall stall(long ms, List<StackTraceElement> at) {
            return new Stall(kind, activity.thread().getName(), ms, at);
        }
    }
}
