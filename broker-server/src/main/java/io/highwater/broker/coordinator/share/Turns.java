package io.highwater.broker.coordinator.share;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs the asynchronous tasks of each group one after the other. Any thread. */
final class Turns {
    /** The end of each group's last task, until it has come. */
    private final Map<String, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    <T> CompletableFuture<T> run(String group, Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(group, over);
        return (before == null ? CompletableFuture.<Void>completedFuture(null) : before)
                .thenCompose(turn -> task.get())
                .whenComplete((result, failure) -> {
                    last.remove(group, over);
                    over.complete(null);
                });
    }
}
