package io.highwater.broker.coordinator.share;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.coordination.share.SharePartitionId;
import java.time.Duration;

/**
 * The share partitions whose coordinator had no room in the last minute. With few records at a time, their state stays so
 * small that it is stored. Any thread.
 */
public final class RefusedStates {
    private final Cache<SharePartitionId, Boolean> refused = Caffeine.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .executor(Runnable::run)
            .build();

    void add(SharePartitionId id) {
        refused.put(id, true);
    }

    boolean has(SharePartitionId id) {
        return refused.getIfPresent(id) != null;
    }
}
