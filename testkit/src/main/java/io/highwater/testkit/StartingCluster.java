package io.highwater.testkit;

import io.highwater.scheduling.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A cluster that starts in the background. Any thread. */
final class StartingCluster implements AutoCloseable {
    private final CompletableFuture<HighwaterTestCluster> started;

    private final CompletableFuture<String> addresses = new CompletableFuture<>();

    StartingCluster(HighwaterTestCluster.Builder builder) {
        builder.onAddresses(addresses::complete);
        started = CompletableFuture.supplyAsync(builder::start, task -> Threads.start("highwater-start", task));
    }

    /** Waits only until the ports are chosen. */
    String bootstrapServers() {
        CompletableFuture.anyOf(addresses, started).exceptionally(failure -> "").join();
        return addresses.isDone() ? addresses.join() : get().bootstrapServers();
    }

    /** Waits for the start, and throws its failure. */
    HighwaterTestCluster get() {
        try {
            return started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException refusal ? refusal : e;
        }
    }

    @Override
    public void close() {
        if (started.handle((cluster, failure) -> failure == null).join()) {
            get().close();
        }
    }
}
