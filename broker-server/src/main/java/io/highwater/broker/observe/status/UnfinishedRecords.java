package io.highwater.broker.observe.status;

import io.highwater.broker.coordinator.share.SharePartitionView;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.coordination.delivery.OldestRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the records that hold share groups back in the partitions led here. A record's age counts from the first look
 * that found it, so delivery pays nothing for this. Any thread.
 */
public final class UnfinishedRecords {
    /** A record holds its group back once it has been the oldest for so long. */
    static final long HOLDS_BACK_MS = 5_000;

    private final Supplier<List<SharePartitionView>> views;
    private final LongSupplier monotonicMs;

    /** Only what the last look found. Guarded by this. */
    private Map<Key, Long> firstSeenMs = Map.of();

    private record Key(String group, TopicPartition partition, long offset) {}

    /** Looks at nothing yet. */
    public UnfinishedRecords(Supplier<List<SharePartitionView>> views, LongSupplier monotonicMs) {
        this.views = views;
        this.monotonicMs = monotonicMs;
    }

    synchronized List<UnfinishedRecord> look() {
        long nowMs = monotonicMs.getAsLong();
        Map<Key, Long> seen = new HashMap<>();
        List<UnfinishedRecord> found = new ArrayList<>();
        for (SharePartitionView view : views.get()) {
            OldestRecord oldest = view.oldest();
            if (oldest == null || oldest.state().isFinished()) {
                continue;
            }
            Key key = new Key(view.group(), view.partition(), oldest.offset());
            long sinceMs = firstSeenMs.getOrDefault(key, nowMs);
            seen.put(key, sinceMs);
            if (nowMs - sinceMs >= HOLDS_BACK_MS) {
                found.add(new UnfinishedRecord(
                        view.group(),
                        new PartitionName(
                                view.partition().topic(), view.partition().partition()),
                        oldest.offset(),
                        oldest.state().name(),
                        oldest.deliveryCount(),
                        oldest.member(),
                        nowMs - sinceMs,
                        view.isFull()));
            }
        }
        firstSeenMs = seen;
        return found;
    }
}
