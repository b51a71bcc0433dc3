package io.highwater.broker.disk;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs the asynchronous tasks of each key one after the other. Any thread. */
public final class Turns<K> {
    /** The end of each key's last task, until it has come. */
    private final Map<K, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** Begins the task when the earlier ones of its key have ended. */
    public <T> CompletableFuture<T> run(K key, Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(key, over);
        return (before == null ? CompletableFuture.<Void>completedFuture(null) : before)
                .thenCompose(turn -> task.get())
                .whenComplete((result, failure) -> {
                    last.remove(key, over);
                    over.complete(null);
                });
    }
}
