package io.highwater.benchmark.fleet;

import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Lets clients work at the same time, each on a thread of its own. */
final class ClientThreads {
    interface Work<T> {
        void with(T client) throws Exception;
    }

    private ClientThreads() {}

    /** Returns when all have ended, so the work must limit its own time. Each exception counts as an error. */
    static <T> void run(List<T> clients, FaultCounts faults, Work<T> work) throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(clients.size());
        for (T client : clients) {
            new Thread(() -> {
                        try {
                            started.await();
                            work.with(client);
                        } catch (Exception | OutOfMemoryError e) {
                            faults.addErrors(1, e);
                        } finally {
                            ended.countDown();
                        }
                    })
                    .start();
        }
        started.countDown();
        ended.await();
    }
}
