package io.highwater.scheduling;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes every thread, except those of libraries. Each is a daemon, so a hung one does not keep the JVM alive, and
 * reports what it does not catch to {@link FatalErrors}.
 */
public final class Threads {
    private Threads() {}

    /** Not started yet. */
    public static Thread create(String name, Runnable task) {
        return create(name, 0, task);
    }

    /** The same with another size of the stack; 0 stands for the usual one. */
    public static Thread create(String name, long stackBytes, Runnable task) {
        Thread thread = new Thread(null, task, name, stackBytes);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(FatalErrors::onUncaught);
        return thread;
    }

    /** Runs a task on a new thread. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /**
     * Runs each task on a new virtual thread. The caller limits their number. Such a task may wait for other threads and
     * for the network, but not for a disk or a name server: that would hold one of the few real threads, which all
     * virtual threads of the JVM share.
     */
    public static Executor virtual(String name) {
        ThreadFactory threads = Thread.ofVirtual()
                .name(name)
                .uncaughtExceptionHandler(FatalErrors::onUncaught)
                .factory();
        return task -> threads.newThread(task).start();
    }

    /**
     * Returns the exit code of a process. An interrupt does not end the wait. {@link Process#onExit} would need the
     * JVM's common pool.
     */
    public static int awaitExit(Process process) {
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return process.waitFor();
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * For a pool. Its threads belong to the node of the calling thread, even if another thread starts them. They are
     * {@code name-1}, {@code name-2} and so on, unless the pool has only one.
     */
    static ThreadFactory ofPool(String name, int maxThreads, long stackBytes) {
        FatalErrors.Listener node = FatalErrors.ofThread();
        AtomicInteger number = new AtomicInteger();
        return work -> create(maxThreads == 1 ? name : name + "-" + number.incrementAndGet(), stackBytes, () -> {
            if (node != null) {
                var unused = FatalErrors.bindThread(node);
            }
            work.run();
        });
    }

    /** For a pool that all nodes of a JVM share. Its threads belong to none of them. */
    static ThreadFactory shared(String name) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .uncaughtExceptionHandler(FatalErrors::onUncaught)
                .factory();
    }
}
