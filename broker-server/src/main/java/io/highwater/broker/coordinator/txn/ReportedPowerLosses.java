package io.highwater.broker.coordinator.txn;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.txn.PowerLosses;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides from the brokers' registrations which partitions a power loss may have cut: those that are not flushed, if all
 * their in-sync replicas have lost power, or more than half of all their replicas. Any thread.
 */
public final class ReportedPowerLosses implements PowerLosses, ImageListener {
    private final Supplier<ClusterImage> image;
    private final Predicate<String> flushesEachWrite;
    private final LongSupplier nowMs;

    /**
     * For each reported time, that time or else when it was first seen here. A broker whose clock is ahead would otherwise
     * have all transactions refused until that time.
     */
    private final Map<Long, Long> plausibleMs = new ConcurrentHashMap<>();

    /** The losses that only a small ISR has shown. They still count when other replicas have copied the cut log. */
    private final Map<TopicIdPartition, Long> ofFormerIsrs = new ConcurrentHashMap<>();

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
        reported.values().forEach(this::plausible);
        long lastMs = Math.max(
                ofFormerIsrs.getOrDefault(view.topicIdPartition(), 0L),
                Math.max(ofAllInSync(view, reported), ofMost(view, reported)));
        return lastMs == 0 || flushesEachWrite.test(partition.topic()) ? 0 : plausible(lastMs);
    }

    @Override
    public void onChange(ImageChange change) {
        Map<Integer, Long> reported = change.after().powerLosses();
        if (reported.isEmpty()) {
            return;
        }
        if (!change.deletedTopics().isEmpty()) {
            ofFormerIsrs.keySet().removeIf(partition -> change.after().topic(partition.topicId()) == null);
        }
        for (PartitionChange changed : change.changedPartitions()) {
            long lossMs = ofAllInSync(changed.after(), reported);
            if (lossMs > ofMost(changed.after(), reported)) {
                ofFormerIsrs.merge(changed.after().topicIdPartition(), lossMs, Math::max);
            }
        }
    }

    private long plausible(long reportedMs) {
        return plausibleMs.merge(reportedMs, Math.min(reportedMs, nowMs.getAsLong()), Math::min);
    }

    private static long ofAllInSync(PartitionView view, Map<Integer, Long> reported) {
        return times(view.inSyncReplicas(), reported).min().orElse(0);
    }

    private static long ofMost(PartitionView view, Map<Integer, Long> reported) {
        return times(view.replicas(), reported)
                .sorted()
                .toArray()[(view.replicas().size() - 1) / 2];
    }

    private static LongStream times(List<Integer> brokers, Map<Integer, Long> reported) {
        return brokers.stream().mapToLong(id -> reported.getOrDefault(id, 0L));
    }
}
