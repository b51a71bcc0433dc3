package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Threads with a {@link DirectConnection} each, which repeat a step. */
final class DirectClients implements AutoCloseable {
    interface Step {
        /** Returns whether there is more to do. Clients are numbered from 0. */
        boolean run(int client, DirectConnection connection) throws Exception;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean isFinishing;

    /** Starts them. */
    DirectClients(MeasuredNode node, int count, Step step) {
        for (int i = 0; i < count; i++) {
            int client = i;
            clients.add(threads.submit(() -> {
                try (DirectConnection connection = new DirectConnection(node)) {
                    boolean hasMore = true;
                    while (hasMore && !isFinishing) {
                        hasMore = step.run(client, connection);
                    }
                }
                return client;
            }));
        }
    }

    /** Waits until no client has more to do, and fails if one has failed. */
    void await(long maxSeconds) throws Exception {
        for (Future<?> client : clients) {
            client.get(maxSeconds, TimeUnit.SECONDS);
        }
    }

    /** No further step begins. */
    void stop() {
        isFinishing = true;
    }

    /** Waits only for the steps that have begun. */
    void finish() throws Exception {
        stop();
        await(Poll.MAX_SECONDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
