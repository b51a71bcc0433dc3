package io.highwater.broker.observe.status;

import io.highwater.broker.coordinator.share.SharePartitionView;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.coordination.delivery.OldestRecord;
import io.highwater.coordination.delivery.RecordState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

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
    private Map<Key, Seen> known = Map.of();

    private record Key(String group, TopicPartition partition, long offset) {}

    /** @param idleSinceMs the first look after which nothing was seen to be held, and this record was not delivered */
    private record Seen(
            long sinceMs, int deliveryCount, @Nullable String holder, boolean isIdle, long idleSinceMs) {}

    /** Looks at nothing yet. */
    public UnfinishedRecords(Supplier<List<SharePartitionView>> views, LongSupplier monotonicMs) {
        this.views = views;
        this.monotonicMs = monotonicMs;
    }

    synchronized List<UnfinishedRecord> look() {
        long nowMs = monotonicMs.getAsLong();
        Map<Key, Seen> seen = new HashMap<>();
        List<UnfinishedRecord> found = new ArrayList<>();
        for (SharePartitionView view : views.get()) {
            OldestRecord oldest = view.oldest();
            if (oldest == null || oldest.state().isFinished()) {
                continue;
            }
            Key key = new Key(view.group(), view.partition(), oldest.offset());
            Seen now = next(known.get(key), oldest, view.isAnyHeld(), nowMs);
            seen.put(key, now);
            if (nowMs - now.sinceMs >= HOLDS_BACK_MS) {
                found.add(new UnfinishedRecord(
                        view.group(),
                        new PartitionName(
                                view.partition().topic(), view.partition().partition()),
                        oldest.offset(),
                        oldest.state().name(),
                        oldest.deliveryCount(),
                        now.holder,
                        nowMs - now.sinceMs,
                        view.isFull(),
                        nowMs - now.idleSinceMs));
            }
        }
        known = seen;
        return found;
    }

    private static Seen next(@Nullable Seen before, OldestRecord oldest, boolean isAnyHeld, long nowMs) {
        boolean isIdle = oldest.state() == RecordState.AVAILABLE && !isAnyHeld;
        if (before == null) {
            return new Seen(nowMs, oldest.deliveryCount(), oldest.member(), isIdle, nowMs);
        }
        boolean isSameDelivery = before.deliveryCount == oldest.deliveryCount();
        return new Seen(
                before.sinceMs,
                oldest.deliveryCount(),
                oldest.member() == null && isSameDelivery ? before.holder : oldest.member(),
                isIdle,
                isIdle && before.isIdle && isSameDelivery ? before.idleSinceMs : nowMs);
    }
}
