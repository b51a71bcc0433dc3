package io.highwater.broker.replicas.recovery.sweep;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.scheduling.Clock;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** All threads of one simulated process. The caller's thread does their work, in the order in which it was asked for. */
final class NodeTasks extends DiskWorkers {
    /** The periodic tasks that run by themselves; a case calls the others. */
    private static final Set<String> REGULAR = Set.of("retry of failed replicas", "look for lagging followers");

    private final Clock clock;
    private final Deque<Runnable> ready = new ArrayDeque<>();
    private final List<Timer> timers = new ArrayList<>();
    private final Map<String, Task> periodic = new HashMap<>();
    private boolean isClosing;

    private record Timer(long dueMs, Runnable task) {}

    NodeTasks(Clock clock) {
        super(1, Long.MAX_VALUE, Clock.SYSTEM);
        this.clock = clock;
    }

    /** Runs what is due, and what that causes. Returns whether there was anything. */
    boolean drain() {
        for (Timer timer : List.copyOf(timers)) {
            if (timer.dueMs <= clock.monotonicMs()) {
                timers.remove(timer);
                ready.add(timer.task);
            }
        }
        boolean hasWorked = !ready.isEmpty();
        for (Runnable task = ready.poll(); task != null; task = ready.poll()) {
            task.run();
        }
        return hasWorked;
    }

    void runPeriodic(String name) {
        unchecked(periodic.get(name)).run();
        drain();
    }

    /** An orderly stop waits for its disk work, so that is done at once. */
    void beginClose() {
        drain();
        isClosing = true;
    }

    /** One more thread of the process. */
    ExecutorService executor() {
        return new AbstractExecutorService() {
            private boolean isShutdown;

            @Override
            public void execute(Runnable task) {
                if (isShutdown) {
                    throw new RejectedExecutionException();
                }
                ready.add(task);
            }

            @Override
            public void shutdown() {
                isShutdown = true;
            }

            @Override
            public List<Runnable> shutdownNow() {
                shutdown();
                return List.of();
            }

            @Override
            public boolean isShutdown() {
                return isShutdown;
            }

            @Override
            public boolean isTerminated() {
                return isShutdown;
            }

            @Override
            public boolean awaitTermination(long timeout, TimeUnit unit) {
                return true;
            }
        };
    }

    @Override
    public <T> io.vertx.core.Future<T> submit(Callable<T> work) {
        Promise<T> result = Promise.promise();
        Runnable task = () -> {
            try {
                result.complete(work.call());
            } catch (Exception e) {
                result.fail(e);
            }
        };
        if (isClosing) {
            task.run();
        } else {
            ready.add(task);
        }
        return result.future();
    }

    @Override
    public <T> io.vertx.core.Future<T> submit(Lane lane, DirectoryDisk disk, Callable<T> work) {
        return submit(work);
    }

    @Override
    protected io.vertx.core.Future<?> sync(Runnable work) {
        return run(work::run);
    }

    @Override
    public Runnable after(long delayMs, String name, Task work) {
        Timer timer = new Timer(clock.monotonicMs() + delayMs, unchecked(work));
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public Runnable every(long firstMs, long intervalMs, String name, Task work) {
        periodic.put(name, work);
        if (REGULAR.contains(name)) {
            after(firstMs, name, () -> {
                work.run();
                every(intervalMs, intervalMs, name, work);
            });
        }
        return () -> {};
    }

    private static Runnable unchecked(Task work) {
        return () -> {
            try {
                work.run();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
    }
}
