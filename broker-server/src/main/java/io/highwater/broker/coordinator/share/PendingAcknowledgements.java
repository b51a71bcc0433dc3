package io.highwater.broker.coordinator.share;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.ApiError;

/** Acknowledgements that are applied and wait until they are stored: one for each waiting request. Not thread-safe. */
final class PendingAcknowledgements {
    private final Queue<Pending> pending = new ArrayDeque<>();

    private record Pending(long version, CompletableFuture<ApiError> result) {}

    /** Versions never decrease. */
    CompletableFuture<ApiError> add(long version) {
        Pending added = new Pending(version, new CompletableFuture<>());
        pending.add(added);
        return added.result();
    }

    void confirmUpTo(long storedVersion, List<Runnable> tasks) {
        complete(storedVersion, ApiError.NONE, tasks);
    }

    void failAll(ApiError error, List<Runnable> tasks) {
        complete(Long.MAX_VALUE, error, tasks);
    }

    private void complete(long upToVersion, ApiError error, List<Runnable> tasks) {
        while (!pending.isEmpty() && pending.element().version() <= upToVersion) {
            CompletableFuture<ApiError> result = pending.remove().result();
            tasks.add(() -> result.complete(error));
        }
    }
}
