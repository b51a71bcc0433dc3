package io.highwater.broker.api.share;

import io.highwater.broker.api.SliceRecords;
import io.highwater.broker.coordinator.share.SharePartition;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteRead;
import io.highwater.coordination.delivery.AcquireRequest;
import io.highwater.coordination.delivery.AcquiredRange;
import io.highwater.coordination.delivery.InFlightRecords;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.storage.segment.LogSlice;
import io.highwater.wire.frame.LeasedRecords;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** One partition of a ShareFetch: reads the log, acquires, and keeps the result. One thread at a time. */
final class SharePartitionRead {
    /** Read at once. Clients allow 50 MiB, and usually acquire a small part of that. */
    static final int MAX_BYTES = 1 << 20;

    private final SharePartitionId id;
    private final SharePartition shared;
    private final ShareSettings settings;
    private long fetchOffset = InFlightRecords.NONE;
    private ApiError error = ApiError.NONE;
    private boolean hasEnded;

    /** The log has records from the fetch offset on, but reading them again at once would not help. */
    private boolean isStuck;

    /** A read from tiered storage that had no records yet. */
    private @Nullable RemoteRead awaited;

    /** Whether it has them by now. Then it ends with the current attempt to acquire. */
    private boolean hasRemoteRecords;

    private List<AcquiredRange> acquired = List.of();
    private BaseRecords records = MemoryRecords.EMPTY;

    SharePartitionRead(SharePartitionId id, SharePartition shared, ShareSettings settings) {
        this.id = id;
        this.shared = shared;
        this.settings = settings;
    }

    /** Finds out where the next records are. */
    void look() {
        fetchOffset = shared.nextFetchOffset(settings.limits());
        ApiError ended = shared.ended();
        hasEnded = ended != null;
        error = ended == null ? ApiError.NONE : ended;
        isStuck = false;
    }

    /**
     * Acquires what there is at the offset of the last {@link #look}. Another member may be faster; then it gets later
     * records, or none. Waits for the disk if that offset {@link #isCold}.
     *
     * @param earlierReads the partitions of the fetch that have records. The first may exceed {@code maxBytes} for a batch
     * @param plaintext whether the kernel can send from the file
     * @param isOptional whether the fetch has or awaits other records, so that a download can be put off
     */
    void acquire(AcquireRequest wanted, int maxBytes, int earlierReads, boolean plaintext, boolean isOptional) {
        Partition partition = shared.partition();
        if (fetchOffset == InFlightRecords.NONE) {
            return;
        }
        FetchOutcome outcome = fetch(
                partition,
                new FetchSpec(
                        fetchOffset,
                        Math.min(maxBytes, MAX_BYTES),
                        earlierReads == 0,
                        shared.leaderEpoch(),
                        -1,
                        settings.isolation(),
                        true,
                        null),
                isOptional);
        if (!outcome.slice().isEmpty() && !outcome.slice().holdForResponse(earlierReads)) {
            outcome = outcome.withoutRecords();
        }
        LogSlice slice = outcome.slice();
        if (slice.isEmpty()) {
            onNothingRead(outcome);
            endRemoteRead(0);
            return;
        }
        try {
            take(wanted, outcome, plaintext);
        } finally {
            endRemoteRead(records.sizeInBytes());
            if (acquired.isEmpty()) {
                slice.release();
            }
        }
    }

    boolean isCold() {
        return fetchOffset != InFlightRecords.NONE
                && shared.partition().reads().isCold(fetchOffset, settings.isolation());
    }

    /** At the last {@link #look}. */
    boolean isFarBehind() {
        return fetchOffset != InFlightRecords.NONE
                && shared.partition().reads().isFarBehind(fetchOffset, settings.isolation());
    }

    private void endRemoteRead(int takenBytes) {
        if (awaited != null && (hasRemoteRecords || takenBytes > 0)) {
            awaited.onTaken(takenBytes);
            stopAwaiting();
        }
    }

    /** Whether it waits for a download. */
    boolean awaitsStore() {
        return awaited != null && !awaited.isInVain();
    }

    private FetchOutcome fetch(Partition partition, FetchSpec spec, boolean isOptional) {
        FetchOutcome local = partition.fetch(spec);
        if (!local.isRemote() || (awaited != null && awaited.offset() != fetchOffset)) {
            stopAwaiting();
        }
        if (!local.isRemote()) {
            return local;
        }
        RemoteRead read = awaited != null ? awaited : partition.remote().read(spec, isOptional);
        awaited = read;
        hasRemoteRecords = read.hasRecords();
        return read.outcome(spec);
    }

    /** Gives up the read from tiered storage, if there is one. To be called when the fetch ends. */
    void stopAwaiting() {
        if (awaited != null) {
            awaited.close();
            awaited = null;
        }
    }

    /** Calls {@code wake} when the records that it waits for have come from tiered storage. */
    void whenRemoteHasRecords(Runnable wake) {
        if (awaited != null && awaited.offset() == fetchOffset) {
            awaited.whenHasRecords(wake);
        }
    }

    void fail(ApiError cause) {
        error = cause;
        isStuck = true;
    }

    /** Gives the records up if the share partition has ended since: its successor may have delivered them already. */
    void dropIfEnded() {
        ApiError ended = shared.ended();
        if (ended != null && records instanceof LeasedRecords leased) {
            leased.release();
            records = MemoryRecords.EMPTY;
            acquired = List.of();
            error = ended;
        }
    }

    private void take(AcquireRequest wanted, FetchOutcome outcome, boolean plaintext) {
        LogSlice slice = outcome.slice();
        ByteBuffer view = slice.view();
        SliceBatches batches = new SliceBatches(view, outcome.highWatermark(), outcome.aborted());
        List<AcquiredRange> taken = shared.acquire(wanted, fetchOffset, batches, settings.limits());
        if (taken.isEmpty()) {
            long before = fetchOffset;
            look();
            isStuck = fetchOffset == before;
            return;
        }
        int from = batches.startOfBatch(taken.get(0).firstOffset());
        int sizeBytes = batches.endOfBatch(taken.get(taken.size() - 1).lastOffset()) - from;
        records = SliceRecords.of(slice, from, sizeBytes, plaintext, shared.partition()::onReader);
        acquired = taken;
        shared.partition().traffic().fetched(sizeBytes);
    }

    private void onNothingRead(FetchOutcome outcome) {
        if (outcome.error() == Errors.NONE) {
            isStuck = fetchOffset < endOffset(outcome);
        } else if (outcome.error() == Errors.OFFSET_OUT_OF_RANGE) {
            // Either retention was faster, and the next look knows that, or the group is ahead of the log.
            isStuck = fetchOffset >= shared.partition().logStartOffset();
        } else {
            shared.partition().traffic().fetchFailed();
            fail(new ApiError(outcome.error()));
        }
    }

    private long endOffset(FetchOutcome outcome) {
        return settings.isolation() == Isolation.LAST_STABLE_OFFSET
                ? outcome.lastStableOffset()
                : outcome.highWatermark();
    }

    SharePartitionId id() {
        return id;
    }

    SharePartition shared() {
        return shared;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** Whether new records in the log are worth another try. */
    boolean waitsForLog() {
        return fetchOffset != InFlightRecords.NONE && !isStuck;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the client should ask again at once. Other errors wait, because clients would repeat them without a pause. */
    boolean isOutdated() {
        return error.is(Errors.NOT_LEADER_OR_FOLLOWER) || error.is(Errors.FENCED_STATE_EPOCH);
    }

    ApiError error() {
        return error;
    }

    List<AcquiredRange> acquired() {
        return acquired;
    }

    /** The batches with acquired records. The response has to release them. */
    BaseRecords records() {
        return records;
    }
}
