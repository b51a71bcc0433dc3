package io.highwater.coordination.delivery;

import io.highwater.coordination.delivery.RecordRanges.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records of one partition that one share group has begun and not finished. One thread at a time.
 *
 * <p>Changes take effect at once and are never undone. An acknowledgement may be confirmed to its member only when
 * {@link #storedVersion} has reached the {@link #version} after it.
 */
public final class InFlightRecords {
    /** For an offset or a deadline that does not exist. */
    public static final long NONE = -1;

    /** So many offsets from the oldest unfinished one on need no room, so that a group always gets on. */
    public static final int OFFSETS_WITHOUT_ROOM = 16;

    private final RecordRanges ranges;
    private long storedVersion;

    /** From what the share coordinator has stored. Offsets that no batch names were never delivered. */
    public InFlightRecords(long startOffset, List<StateBatch> stored, DeliveryLimits limits) {
        ranges = new RecordRanges(startOffset);
        for (StateBatch batch : stored) {
            RecordState state = batch.state() == RecordState.ACQUIRED ? RecordState.AVAILABLE : batch.state();
            long size = batch.lastOffset() - batch.firstOffset() + 1;
            boolean rejected = batch.deliveryCount() < limits.maxDeliveries(); // the cause is not stored
            ranges.set(
                    batch.firstOffset(),
                    batch.lastOffset(),
                    new RecordStatus(state, batch.deliveryCount(), "", 0, size, rejected, 0));
        }
    }

    // -- events

    /**
     * Gives a member available records, and archives the offsets on the way that have nothing to deliver.
     *
     * @param fetchOffset an earlier {@link #nextFetchOffset}; others may have acquired records since
     * @param batches read from there
     * @param room by how much the {@link #weight} may grow
     */
    public List<AcquiredRange> acquire(
            AcquireRequest request,
            long fetchOffset,
            LogBatches batches,
            DeliveryLimits limits,
            long room,
            long nowMs) {
        return new Acquisition(ranges, request, limits, room, nowMs).from(fetchOffset, batches);
    }

    /**
     * Applies all acknowledgements or none. Those below the start offset succeed without effect.
     *
     * @param acknowledgements ascending, without overlap
     * @return null if they are applied
     */
    public @Nullable AcknowledgeRefusal acknowledge(
            String member, List<Acknowledgement> acknowledgements, DeliveryLimits limits, long nowMs) {
        for (Acknowledgement each : acknowledgements) {
            AcknowledgeRefusal refusal = check(member, each, limits);
            if (refusal != null) {
                return refusal;
            }
        }
        for (Acknowledgement each : acknowledgements) {
            for (Range range : ranges.between(each.firstOffset(), each.lastOffset())) {
                ranges.set(range, after(each.type(), range, limits, nowMs));
            }
        }
        return null;
    }

    /** Releases all that a member holds. */
    public void onMemberLeft(String member, DeliveryLimits limits) {
        long unused = release(status -> status.isHeldBy(member), limits);
    }

    /** Releases the records whose locks have run out, and returns their number. */
    public long onTick(DeliveryLimits limits, long nowMs) {
        return release(status -> status.state() == RecordState.ACQUIRED && status.deadlineMs() <= nowMs, limits);
    }

    /** Available records below it are archived. Those that members hold stay until they come back. */
    public void onLogStartOffset(long logStartOffset) {
        ranges.skip(ranges.startOffset(), logStartOffset - 1);
    }

    /** The share coordinator has committed an update. */
    public void onStored(long version) {
        storedVersion = Math.max(storedVersion, version);
    }

    /** These need not be written to the dead-letter queue any more. */
    public void onDeadLettersDone(long firstOffset, long lastOffset) {
        for (Range range : ranges.between(firstOffset, lastOffset)) {
            if (range.state() == RecordState.ARCHIVING) {
                ranges.set(range, range.status().ended(RecordState.ARCHIVED, false, ranges.nextVersion()));
            }
        }
    }

    // -- questions

    /**
     * Where to read for the next acquisition; {@link #NONE} while too many records are in flight.
     *
     * @param room as for {@link #acquire}
     */
    public long nextFetchOffset(DeliveryLimits limits, long room) {
        long available = ranges.firstIn(RecordState.AVAILABLE);
        long next = available != NONE || ranges.size() >= limits.maxInFlight() ? available : ranges.endOffset();
        return room > 0 || next - ranges.startOffset() < OFFSETS_WITHOUT_ROOM ? next : NONE;
    }

    /** The ranges that it has, or can get by acknowledgements: each held record may become one. */
    public long weight() {
        return ranges.weight();
    }

    /** When to call {@link #onTick}; empty while no member holds a record. */
    public OptionalLong nextDeadlineMs() {
        return ranges.all().stream()
                .filter(range -> range.state() == RecordState.ACQUIRED)
                .mapToLong(range -> range.status().deadlineMs())
                .min();
    }

    public boolean isAnyHeldBy(String member) {
        return ranges.all().stream().anyMatch(range -> range.status().isHeldBy(member));
    }

    public long version() {
        return ranges.version();
    }

    public long storedVersion() {
        return storedVersion;
    }

    /** The whole state, not only its changes: the coordinator counts the size of the last update as that of the state. */
    public StateUpdate update() {
        List<StateBatch> batches = new ArrayList<>();
        for (Range range : ranges.all()) {
            boolean isHeld = range.state() == RecordState.ACQUIRED;
            RecordState state = isHeld ? RecordState.AVAILABLE : range.state();
            int deliveryCount = range.status().deliveryCount() - (isHeld ? 1 : 0);
            if (state != RecordState.AVAILABLE || deliveryCount > 0) {
                addOrJoin(batches, new StateBatch(range.firstOffset(), range.lastOffset(), state, deliveryCount));
            }
        }
        int finished = (int) Math.min(Integer.MAX_VALUE, finishedCount());
        return new StateUpdate(ranges.version(), ranges.startOffset(), finished, batches);
    }

    /** What to write to the dead-letter queue, ascending. Only what is stored as such, and so is never delivered again. */
    public List<DeadLetters> deadLetters() {
        if (ranges.firstIn(RecordState.ARCHIVING) == NONE) {
            return List.of();
        }
        return ranges.all().stream()
                .filter(range ->
                        range.state() == RecordState.ARCHIVING && range.status().version() <= storedVersion)
                .map(range -> new DeadLetters(
                        range.firstOffset(),
                        range.lastOffset(),
                        range.status().deliveryCount(),
                        range.status().rejected()))
                .toList();
    }

    /** All below is finished. */
    public long startOffset() {
        return ranges.startOffset();
    }

    /** No record from here on was delivered. */
    public long endOffset() {
        return ranges.endOffset();
    }

    /** Finished offsets above the start offset. */
    public long finishedCount() {
        return ranges.all().stream()
                .filter(range -> range.state().isFinished())
                .mapToLong(Range::size)
                .sum();
    }

    /** The group's lag. The start offset follows the log start only when a member fetches and holds nothing below it. */
    public long unfinishedCount(long logStartOffset, long highWatermark) {
        long from = Math.max(ranges.startOffset(), logStartOffset);
        long finished = ranges.all().stream()
                .filter(range -> range.state().isFinished() && range.lastOffset() >= from)
                .mapToLong(range -> range.lastOffset() + 1 - Math.max(range.firstOffset(), from))
                .sum();
        return Math.max(0, highWatermark - from - finished);
    }

    /** Null if no record is in flight. */
    public @Nullable OldestRecord oldest() {
        if (ranges.size() == 0) {
            return null;
        }
        RecordStatus status =
                ranges.between(startOffset(), startOffset()).get(0).status();
        String member = status.state() == RecordState.ACQUIRED ? status.member() : null;
        return new OldestRecord(startOffset(), status.state(), status.deliveryCount(), member);
    }

    // -- steps

    private static void addOrJoin(List<StateBatch> batches, StateBatch next) {
        StateBatch last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
        if (last != null
                && last.lastOffset() + 1 == next.firstOffset()
                && last.state() == next.state()
                && last.deliveryCount() == next.deliveryCount()) {
            batches.set(
                    batches.size() - 1,
                    new StateBatch(last.firstOffset(), next.lastOffset(), next.state(), next.deliveryCount()));
        } else {
            batches.add(next);
        }
    }

    private @Nullable AcknowledgeRefusal check(String member, Acknowledgement each, DeliveryLimits limits) {
        if (each.type() == AcknowledgeType.RENEW && !limits.allowsRenewal()) {
            return AcknowledgeRefusal.NO_RENEWAL;
        }
        if (each.lastOffset() >= ranges.endOffset()) {
            return ranges.size() == 0 ? AcknowledgeRefusal.NOT_HELD : AcknowledgeRefusal.NEVER_ACQUIRED;
        }
        for (Range range : ranges.between(each.firstOffset(), each.lastOffset())) {
            if (!range.status().isHeldBy(member)) {
                return AcknowledgeRefusal.NOT_HELD;
            }
        }
        return null;
    }

    private RecordStatus after(AcknowledgeType type, Range range, DeliveryLimits limits, long nowMs) {
        RecordStatus status = range.status();
        return switch (type) {
            case GAP -> status.ended(RecordState.ARCHIVED, false, ranges.nextVersion());
            case ACCEPT -> status.ended(RecordState.ACKNOWLEDGED, false, ranges.nextVersion());
            case RELEASE -> released(range, limits);
            case REJECT -> givenUp(status, true, limits);
            case RENEW -> status.renewed(nowMs + limits.lockMs());
        };
    }

    private long release(Predicate<RecordStatus> which, DeliveryLimits limits) {
        long count = 0;
        for (Range range : ranges.all()) {
            if (which.test(range.status())) {
                ranges.set(range, released(range, limits));
                count += range.size();
            }
        }
        return count;
    }

    private RecordStatus released(Range range, DeliveryLimits limits) {
        RecordStatus status = range.status();
        return status.deliveryCount() >= limits.maxDeliveries()
                ? givenUp(status, false, limits)
                : status.released(range.size(), ranges.nextVersion());
    }

    private RecordStatus givenUp(RecordStatus status, boolean rejected, DeliveryLimits limits) {
        RecordState state = limits.hasDeadLetterQueue() ? RecordState.ARCHIVING : RecordState.ARCHIVED;
        return status.ended(state, rejected, ranges.nextVersion());
    }
}
