package io.highwater.broker.replicas.recovery;

import io.highwater.scheduling.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A thread that ends when it is idle, and drops tasks after its shutdown. Its users limit the number of tasks. */
final class WorkerThread {
    private static final long IDLE_MS = 1_000;

    private WorkerThread() {}

    static ExecutorService named(String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                IDLE_MS,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                Threads.named(name),
                new ThreadPoolExecutor.DiscardPolicy());
    }
}
