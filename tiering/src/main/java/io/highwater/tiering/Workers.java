package io.highwater.tiering;

import io.highwater.scheduling.ThreadPool;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;

/** Threads that run one task for each key at a time, so that no more wait than there are keys. Any thread. */
final class Workers {

    private final ThreadPool pool;
    private final Set<Object> busy = ConcurrentHashMap.newKeySet();

    Workers(String name, int threads) {
        pool = new ThreadPool("highwater-" + name, threads, ThreadPool.LIMITED_BY_CALLER);
    }

    ThreadPool pool() {
        return pool;
    }

    /**
     * Runs {@code step} until it returns false; other keys get their turn in between.
     *
     * @return false if a task of this key is waiting or running
     */
    boolean repeat(Object key, BooleanSupplier step) {
        boolean isFree = busy.add(key);
        if (isFree) {
            enqueue(key, step);
        }
        return isFree;
    }

    private void enqueue(Object key, BooleanSupplier step) {
        try {
            pool.execute(() -> {
                boolean again = false;
                try {
                    again = !pool.isShutdown() && step.getAsBoolean();
                } finally {
                    if (again) {
                        enqueue(key, step);
                    } else {
                        busy.remove(key);
                    }
                }
            });
        } catch (RejectedExecutionException closed) {
            busy.remove(key);
        }
    }
}
