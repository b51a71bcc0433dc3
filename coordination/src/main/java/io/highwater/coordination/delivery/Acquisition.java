package io.highwater.coordination.delivery;

import io.highwater.coordination.delivery.RecordRanges.Range;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the records of one fetch. Records that have come back often are delivered apart from others, in ever smaller
 * parts, and alone the last time: a record that crashes its consumer takes no others with it into the archive.
 */
final class Acquisition {
    /** Instead of a delivery count, for records that need no isolation. */
    private static final int ORDINARY = -1;

    /** One fetch takes no more of a partition, so that the states of all its records fit into one stored record. */
    private static final int MAX_RECORDS = 10_000;

    private final RecordRanges ranges;
    private final AcquireRequest request;
    private final DeliveryLimits limits;
    private final long deadlineMs;
    private final long room;
    private final List<AcquiredRange> acquired = new ArrayList<>();
    private long count;
    private long maxCount;

    /** The delivery count of the isolated records that this fetch takes, or {@link #ORDINARY}. */
    private int isolation = ORDINARY;

    Acquisition(RecordRanges ranges, AcquireRequest request, DeliveryLimits limits, long room, long nowMs) {
        this.ranges = ranges;
        this.request = request;
        this.limits = limits;
        this.deadlineMs = nowMs + limits.lockMs();
        this.room = room;
        this.maxCount = request.wholeBatches() ? MAX_RECORDS : Math.min(MAX_RECORDS, request.maxRecords());
    }

    List<AcquiredRange> from(long fetchOffset, LogBatches batches) {
        long next = fetchOffset;
        while (count < Math.min(request.maxRecords(), maxCount) && hasRoomAt(next) && batches.next()) {
            long first = Math.max(next, batches.firstOffset());
            ranges.skip(next, first - 1);
            if (!batches.isDeliverable()) {
                ranges.skip(first, batches.lastOffset());
            } else if (!takeAll(first, batches.lastOffset())) {
                break;
            }
            next = Math.max(next, batches.lastOffset() + 1);
        }
        return acquired;
    }

    private boolean hasRoomAt(long offset) {
        return offset < ranges.endOffset() || ranges.size() < limits.maxInFlight();
    }

    /** Whether it has taken all that are available. */
    private boolean takeAll(long firstOffset, long lastOffset) {
        for (Range range : ranges.between(firstOffset, lastOffset)) {
            if (range.state() != RecordState.AVAILABLE) {
                continue;
            }
            long allowed = allowed(range);
            if (allowed > 0) {
                take(range.firstOffset(), range.firstOffset() + allowed - 1, range.status());
            }
            if (allowed < range.size()) {
                return false;
            }
        }
        return true;
    }

    private long allowed(Range range) {
        RecordStatus status = range.status();
        int needed = status.deliveryCount() >= isolatedFrom() ? status.deliveryCount() : ORDINARY;
        if (count == 0 && needed != ORDINARY) {
            isolation = needed;
            maxCount = Math.min(maxCount, partSize(status));
        }
        if (needed != isolation || !hasRoomAt(range.firstOffset())) {
            return 0;
        }
        long withoutRoom = ranges.startOffset() + InFlightRecords.OFFSETS_WITHOUT_ROOM - range.firstOffset();
        long allowed = Math.min(Math.min(range.size(), maxCount - count), Math.max(room - count, withoutRoom));
        boolean isCutAtLimit = !request.wholeBatches() && range.firstOffset() >= ranges.endOffset();
        return isCutAtLimit ? Math.min(allowed, limits.maxInFlight() - ranges.size()) : allowed;
    }

    private int isolatedFrom() {
        return Math.max(2, (limits.maxDeliveries() + 1) / 2);
    }

    private long partSize(RecordStatus status) {
        return status.deliveryCount() >= limits.maxDeliveries() - 1
                ? 1
                : Math.max(1, status.groupSize() >> (status.deliveryCount() - isolatedFrom() + 1));
    }

    private void take(long firstOffset, long lastOffset, RecordStatus before) {
        RecordStatus held = before.acquiredBy(request.member(), deadlineMs);
        ranges.set(firstOffset, lastOffset, held);
        count += lastOffset - firstOffset + 1;
        AcquiredRange last = acquired.isEmpty() ? null : acquired.get(acquired.size() - 1);
        if (last != null
                && last.lastOffset() + 1 == firstOffset
                && last.deliveryCount() == held.deliveryCount()
                && last.size() < request.batchSize()) {
            acquired.set(acquired.size() - 1, new AcquiredRange(last.firstOffset(), lastOffset, held.deliveryCount()));
        } else {
            acquired.add(new AcquiredRange(firstOffset, lastOffset, held.deliveryCount()));
        }
    }
}
