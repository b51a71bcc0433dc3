package io.highwater.broker.metrics.watch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counters of one thread for {@link StallWatch}: how many work items it has started as an event loop, and how often it
 * has acquired and released a {@link WatchedLock}. Only that thread writes them. Hot.
 */
public final class ThreadActivity {
    private static final ThreadLocal<ThreadActivity> HERE = ThreadLocal.withInitial(ThreadActivity::new);
    private static final Set<ThreadActivity> ALL = ConcurrentHashMap.newKeySet();
    private static final Path THIS_THREAD = Path.of("/proc/thread-self");

    private final Thread thread = Thread.currentThread();
    private final @Nullable Path systemState = findSystemState();
    private final AtomicLong workItems = new AtomicLong();

    /** Odd while the thread holds a lock. */
    private final AtomicLong lockChanges = new AtomicLong();

    /** Used by this thread only. */
    private int locksHeld;

    /** Whether the thread waits for a {@link WatchedLock}, or on purpose. */
    private volatile boolean excused;

    private volatile @Nullable EventLoop loop;

    /** What {@link StallWatch} needs of an event loop. */
    record EventLoop(Executor executor, IntSupplier waitingTasks) {}

    private ThreadActivity() {
        ALL.add(this);
    }

    /**
     * Marks this thread as an event loop. Can be called again.
     *
     * @param waitingTasks the number of tasks that wait for this event loop
     */
    public static void isEventLoop(Executor executor, IntSupplier waitingTasks) {
        ThreadActivity here = HERE.get();
        if (here.loop == null) {
            here.loop = new EventLoop(executor, waitingTasks);
        }
    }

    /** This event loop starts the next work item. */
    public static void begins() {
        AtomicLong workItems = HERE.get().workItems;
        workItems.lazySet(workItems.getPlain() + 1);
    }

    /** This thread starts or ends a wait that a test has asked for, which is no stall. */
    public static void waitsOnPurpose(boolean waits) {
        HERE.get().excused = waits;
    }

    /** The counters of the current thread. */
    static ThreadActivity here() {
        return HERE.get();
    }

    /** Counts only the first lock if the thread holds several. */
    void locked() {
        if (locksHeld++ == 0) {
            lockChanges.lazySet(lockChanges.getPlain() + 1);
        }
    }

    void unlocks() {
        if (--locksHeld == 0) {
            lockChanges.lazySet(lockChanges.getPlain() + 1);
        }
    }

    /** This thread starts or ends to wait for a {@link WatchedLock}. */
    void waitsForLock(boolean waits) {
        excused = waits;
    }

    /** The counters of all threads that are still alive. */
    static Set<ThreadActivity> all() {
        ALL.removeIf(activity -> !activity.thread.isAlive());
        return ALL;
    }

    Thread thread() {
        return thread;
    }

    @Nullable
    EventLoop loop() {
        return loop;
    }

    long workItems() {
        return workItems.get();
    }

    long lockChanges() {
        return lockChanges.get();
    }

    /**
     * Whether the thread waits for something other than a processor: a disk or another thread. A {@link WatchedLock}
     * does not count, because the thread that holds it is checked too. Nor does a class, for which threads wait only
     * once.
     */
    boolean isWaiting() {
        SystemState state = systemState();
        return !excused && state.waits() && !waitsForClass(state.letter() == 'S');
    }

    SystemState systemState() {
        if (systemState == null) {
            return thread.getState() == Thread.State.RUNNABLE ? SystemState.RUNNING : SystemState.SLEEPING;
        }
        try {
            return SystemState.parse(Files.readString(systemState));
        } catch (IOException e) {
            return SystemState.RUNNING; // the thread has just ended
        }
    }

    boolean isExcused() {
        return excused;
    }

    /**
     * Whether a class loader reads a class from the disk, or another thread initializes one. In the latter case the
     * thread sleeps, but for Java it runs, and not in a native method.
     */
    private boolean waitsForClass(boolean sleeps) {
        StackTraceElement[] stack = thread.getStackTrace();
        return (sleeps && thread.getState() == Thread.State.RUNNABLE && stack.length > 0 && !stack[0].isNativeMethod())
                || Arrays.stream(stack).anyMatch(frame -> frame.getClassName().equals(ClassLoader.class.getName()));
    }

    /**
     * The file in which Linux shows whether a thread waits or only gets no processor; Java cannot tell that. Null on
     * other systems.
     */
    private static @Nullable Path findSystemState() {
        try {
            return THIS_THREAD.toRealPath().resolve("stat");
        } catch (IOException e) {
            return null;
        }
    }
}
