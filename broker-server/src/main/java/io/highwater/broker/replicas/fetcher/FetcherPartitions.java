package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.partition.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The partitions of one {@link ReplicaFetcher}, and which of them its next request asks for. Used on its event loop. */
final class FetcherPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);
    private static final int MAX_LOGGED_PARTITIONS = 10;
    private static final int PARTITIONS_PER_GATHER_MS = 100;

    /** Time until a partition is checked again that is throttled, paused, or has no position to fetch from. */
    private static final long LOOK_AGAIN_MS = 100;

    private final LeaderConnector connector;
    private final ReplicationThrottle throttle;
    private final Map<Partition, FollowedPartition> partitions = new LinkedHashMap<>();

    /** Partitions that were added and removed since the last log line. */
    private final List<FollowedPartition> added = new ArrayList<>();

    private final List<FollowedPartition> removed = new ArrayList<>();

    FetcherPartitions(LeaderConnector connector, ReplicationThrottle throttle) {
        this.connector = connector;
        this.throttle = throttle;
    }

    Collection<FollowedPartition> all() {
        return partitions.values();
    }

    /** Adds the partition unless it is there, and returns its state. */
    FollowedPartition add(Partition partition) {
        FollowedPartition followed = partitions.get(partition);
        if (followed == null) {
            followed = new FollowedPartition(partition);
            partitions.put(partition, followed);
            added.add(followed);
        }
        return followed;
    }

    /** Returns null if the partition was not there. */
    @Nullable
    FollowedPartition remove(Partition partition) {
        FollowedPartition followed = partitions.remove(partition);
        if (followed != null) {
            followed.onRemoved();
            removed.add(followed);
        }
        return followed;
    }

    void removeAll() {
        removed.addAll(partitions.values());
        partitions.values().forEach(FollowedPartition::onRemoved);
        partitions.clear();
        logChanges();
    }

    /**
     * Adds those that can be fetched now to {@code wanted}. Each of the others gets a time, so that a fetcher with
     * partitions always has a request or a timer, and depends on no wake-up.
     *
     * @return when to look at the others again; {@link Long#MAX_VALUE} only if there are none
     */
    long choose(List<FollowedPartition> wanted, long nowMs) {
        long nextMs = Long.MAX_VALUE;
        for (FollowedPartition followed : partitions.values()) {
            if (followed.isBusy()) {
                nextMs = Math.min(nextMs, nowMs + followed.missFetch());
            } else if (!followed.updatePosition(connector.leaderId())) {
                nextMs = Math.min(nextMs, nowMs + LOOK_AGAIN_MS); // for example while its log restarts
            } else if (followed.retryAtMs() > nowMs) {
                nextMs = Math.min(nextMs, Math.max(followed.retryAtMs(), nowMs + gatherMs()));
            } else if (isThrottled(followed) || followed.isPaused()) {
                nextMs = Math.min(nextMs, nowMs + LOOK_AGAIN_MS);
            } else {
                wanted.add(followed);
            }
        }
        return nextMs;
    }

    /** A fetch costs both brokers time for each partition, so with many of them one is not sent for each change. */
    long gatherMs() {
        return partitions.size() / PARTITIONS_PER_GATHER_MS;
    }

    void logChanges() {
        if (!added.isEmpty()) {
            LOG.info("{} starts to fetch {}", connector, describe(added));
            added.clear();
        }
        if (!removed.isEmpty()) {
            LOG.info("{} stops fetching {}", connector, describe(removed));
            removed.clear();
        }
    }

    private static String describe(List<FollowedPartition> some) {
        String first = some.stream()
                .limit(MAX_LOGGED_PARTITIONS)
                .map(FollowedPartition::toString)
                .collect(Collectors.joining(", "));
        int more = some.size() - MAX_LOGGED_PARTITIONS;
        return some.size() + " partitions: " + first + (more > 0 ? " and " + more + " more" : "");
    }

    private boolean isThrottled(FollowedPartition followed) {
        return followed.isLagging() && throttle.holdsBack(followed.partition().topicPartition());
    }
}
