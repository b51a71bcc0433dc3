package io.highwater.testkit;

import io.highwater.broker.boot.StopRequest;
import io.highwater.scheduling.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Starts and stops several brokers at the same time, because one alone would wait for the others. */
final class BrokersInParallel {
    private BrokersInParallel() {}

    /**
     * Starts the brokers and returns when all serve. If one refuses to start, the others are stopped, and its exception
     * is thrown.
     */
    static void start(List<TestBroker> brokers) {
        List<StopRequest> attempts =
                brokers.stream().map(broker -> new StopRequest()).toList();
        run("start", brokers, broker -> {
            try {
                broker.start(attempts.get(brokers.indexOf(broker)));
            } catch (RuntimeException | Error e) {
                attempts.forEach(StopRequest::bySignal);
                throw e;
            }
        });
    }

    /** Stops the brokers and returns when they have ended; kills them if their data is not needed any more. */
    static void end(List<TestBroker> brokers, boolean kill) {
        run("end", brokers, kill ? TestBroker::kill : TestBroker::stop);
    }

    private static void run(String what, List<TestBroker> brokers, Consumer<TestBroker> action) {
        Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (TestBroker broker : brokers) {
            threads.add(Threads.start("highwater-testkit-" + what + "-" + broker.id(), () -> {
                try {
                    action.accept(broker);
                } catch (RuntimeException e) {
                    failures.add(e);
                } catch (Error e) {
                    failures.add(new IllegalStateException("broker " + broker.id() + " did not " + what, e));
                }
            }));
        }
        threads.forEach(BrokersInParallel::join);
        RuntimeException first = failures.poll();
        if (first != null) {
            failures.forEach(first::addSuppressed);
            throw first;
        }
    }

    private static void join(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
