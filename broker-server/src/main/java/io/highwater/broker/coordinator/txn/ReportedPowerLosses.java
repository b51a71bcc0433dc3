package io.highwater.broker.coordinator.txn;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.txn.PowerLosses;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides from the brokers' registrations which partitions a power loss may have cut: those that are not flushed, if all
 * their in-sync replicas have lost power, or more than half of all their replicas. The second rule holds when a
 * replica that was down at the time has caught up with the cut log. Any thread.
 */
public final class ReportedPowerLosses implements PowerLosses {
    private final Supplier<ClusterImage> image;
    private final Predicate<String> flushesEachWrite;
    private final LongSupplier nowMs;

    /**
     * For each reported time, that time or else when it was first seen here. A broker whose clock is ahead would otherwise
     * have all transactions refused until that time.
     */
    private final Map<Long, Long> plausibleMs = new ConcurrentHashMap<>();

    /**
     * @param flushesEachWrite by the name of a topic
     * @param nowMs the coordinators' time
     */
    public ReportedPowerLosses(Supplier<ClusterImage> image, Predicate<String> flushesEachWrite, LongSupplier nowMs) {
        this.image = image;
        this.flushesEachWrite = flushesEachWrite;
        this.nowMs = nowMs;
    }

    @Override
    public long lastMs(TopicPartition partition) {
        ClusterImage cluster = image.get();
        Map<Integer, Long> reported = cluster.powerLosses();
        PartitionView view = reported.isEmpty() ? null : cluster.partition(partition.topic(), partition.partition());
        if (view == null) {
            return 0;
        }
        reported.values().forEach(ms -> plausibleMs.computeIfAbsent(ms, first -> Math.min(ms, nowMs.getAsLong())));
        ToLongFunction<Integer> ofBroker = id -> plausibleMs.getOrDefault(reported.getOrDefault(id, 0L), 0L);
        long allInSyncMs =
                view.inSyncReplicas().stream().mapToLong(ofBroker).min().orElse(0);
        long[] ascending = view.replicas().stream().mapToLong(ofBroker).sorted().toArray();
        long lastMs = Math.max(allInSyncMs, ascending[(ascending.length - 1) / 2]);
        return lastMs == 0 || flushesEachWrite.test(partition.topic()) ? 0 : lastMs;
    }
}
