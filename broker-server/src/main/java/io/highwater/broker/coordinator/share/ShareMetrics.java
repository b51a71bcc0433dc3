package io.highwater.broker.coordinator.share;

import io.highwater.broker.metrics.CoordinatorSeries;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.coordination.delivery.AcknowledgeType;
import io.highwater.coordination.delivery.Acknowledgement;
import io.highwater.coordination.runtime.CoordinatorMetric;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts what share groups do on this broker. Any thread. */
public final class ShareMetrics {
    private static final String GROUPS = "kafka_server_sharegroupmetrics_";
    private static final Map<AcknowledgeType, String> KAFKA_NAMES = new EnumMap<>(Map.of(
            AcknowledgeType.ACCEPT, "Accept",
            AcknowledgeType.RELEASE, "Release",
            AcknowledgeType.REJECT, "Reject",
            AcknowledgeType.RENEW, "Renew"));

    private final AtomicLongArray acknowledged = new AtomicLongArray(AcknowledgeType.values().length);
    private final LongAdder expiredLocks = new LongAdder();
    private final LongAdder failedWrites = new LongAdder();
    private final LongAdder deadLetters = new LongAdder();
    private final LongAdder lostDeadLetters = new LongAdder();
    private final DeadLetterCounts deadLettersByGroup = new DeadLetterCounts();

    @SuppressWarnings("EnumOrdinal") // only an index
    void acknowledged(Acknowledgement range) {
        acknowledged.addAndGet(range.type().ordinal(), range.lastOffset() - range.firstOffset() + 1);
    }

    void locksExpired(long records) {
        expiredLocks.add(records);
    }

    void writeFailed() {
        failedWrites.increment();
    }

    void deadLettersWritten(long records) {
        deadLetters.add(records);
    }

    void deadLettersSent(String group, long records, boolean hasSucceeded) {
        deadLettersByGroup.onWrite(group, records, hasSucceeded);
    }

    void deadLettersLost(long records) {
        lostDeadLetters.add(records);
    }

    @SuppressWarnings("EnumOrdinal")
    public void writeTo(
            SeriesWriter out, List<SharePartitionView> partitions, Collection<CoordinatorMetric> coordinator) {
        CoordinatorSeries.write(out, "share-coordinator-metrics", coordinator);
        out.meter(
                GROUPS + "recordacknowledgements",
                "Records that share consumers have acknowledged",
                family -> KAFKA_NAMES.forEach(
                        (type, name) -> family.sample(acknowledged.get(type.ordinal()), "acktype", name)));
        out.counter("highwater_share_expired_locks_total", "Records that share consumers held for too long")
                .sample(expiredLocks.sum());
        out.counter("highwater_share_failed_writes_total", "Changes that the share coordinator did not take in time")
                .sample(failedWrites.sum());
        out.counter("highwater_share_dead_letters_total", "Records for dead-letter topics")
                .sample(deadLetters.sum(), "result", "written")
                .sample(lostDeadLetters.sum(), "result", "lost");
        deadLettersByGroup.writeTo(out);
        out.gauge("highwater_share_partition_lag", "Records that a share group with members here has not finished");
        partitions.forEach(each -> sample(out, each, each.lag()));
        out.gauge(
                "kafka_server_sharepartitionmetrics_inflightmessagecount",
                "Offsets from a share group's oldest unfinished record to its newest delivered one");
        partitions.forEach(each -> sample(out, each, each.endOffset() - each.startOffset()));
    }

    private static void sample(SeriesWriter out, SharePartitionView of, long value) {
        String index = Integer.toString(of.partition().partition());
        out.sample(value, "group", of.group(), "topic", of.partition().topic(), "partition", index);
    }
}
