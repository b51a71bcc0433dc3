package io.highwater.scheduling;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes every thread of this module except those of Vert.x. Each is a daemon, so a hung one does not keep the JVM alive, and
 * reports what it does not catch to {@link FatalErrors}.
 */
public final class Threads {
    private Threads() {}

    /** Not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(FatalErrors::onUncaught);
        return thread;
    }

    /** All its threads have this name. */
    public static ThreadFactory named(String name) {
        return task -> create(name, task);
    }

    /** Its threads are {@code name-1}, {@code name-2} and so on. */
    public static ThreadFactory numbered(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> create(name + "-" + number.incrementAndGet(), task);
    }

    /** Has one thread from its first task on, and forgets a cancelled task at once. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, named(name));
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }
}
