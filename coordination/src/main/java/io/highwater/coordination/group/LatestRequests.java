package io.highwater.coordination.group;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Answers a member's waiting request when the member sends another of the same kind. Kafka's coordinator would drop the
 * first one without a response, and so its memory would never be released. Any thread.
 *
 * @param <T> the response
 */
final class LatestRequests<T> {
    /** By the length of the group's id, that id, and the member's. */
    private final Map<String, CompletableFuture<T>> waiting = new ConcurrentHashMap<>();

    private final Supplier<T> superseded;

    /** @param superseded the response for the earlier request */
    LatestRequests(Supplier<T> superseded) {
        this.superseded = superseded;
    }

    /** The response to the request that {@code send} passes to the coordinator. A new member has an empty id. */
    CompletableFuture<T> send(String group, String memberId, Supplier<CompletableFuture<T>> send) {
        CompletableFuture<T> response = send.get().copy();
        if (memberId.isEmpty()) {
            return response;
        }
        String key = group.length() + " " + group + memberId;
        CompletableFuture<T> former = waiting.put(key, response);
        if (former != null) {
            former.complete(superseded.get());
        }
        return response.whenComplete((result, failure) -> waiting.remove(key, response));
    }
}
