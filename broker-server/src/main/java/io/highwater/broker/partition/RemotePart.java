package io.highwater.broker.partition;

import io.highwater.scheduling.Clock;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** The records of a partition that are in tiered storage, and what tiering may change in its log. Any thread. */
public final class RemotePart {
    private final TopicIdPartition id;
    private final Clock clock;
    private final SharedLog log;
    private final PublishedState state;
    private final PartitionLock lock;
    private final PartitionReads reads;
    private final RemoteLogs remote;

    RemotePart(
            TopicIdPartition id,
            SharedLog log,
            PublishedState state,
            PartitionLock lock,
            PartitionReads reads,
            RemoteLogs remote,
            Clock clock) {
        this.clock = clock;
        this.id = id;
        this.log = log;
        this.state = state;
        this.lock = lock;
        this.reads = reads;
        this.remote = remote;
    }

    /** Begins a read whose outcome {@link FetchOutcome#isRemote}. See {@link RemoteLogs#read}. */
    public RemoteRead read(FetchSpec spec, boolean isOptional) {
        // A follower may lack the marker that ends a remote transaction.
        long upperBound = Math.min(log.localStartOffset(), reads.bounds().endFor(spec.isolation()));
        return new RemoteRead(spec.fetchOffset(), reads, remote.read(id, log, spec, upperBound, isOptional));
    }

    /**
     * A copy of remote batches from an offset on, for readers inside the broker. Never waits.
     *
     * @return null if the offset is not in the store
     * @throws ReplicaNotAvailableException if the store has not delivered yet; a later call finds the batches in the cache
     */
    public @Nullable MemoryRecords readIfCached(long offset, int maxBytes) {
        long localStart = log.localStartOffset();
        if (offset < log.logStartOffset() || offset >= localStart) {
            return null;
        }
        CompletableFuture<Optional<RemoteLogs.Records>> read = read(offset, maxBytes, localStart);
        Optional<RemoteLogs.Records> cached =
                read.exceptionally(reported -> Optional.empty()).getNow(Optional.empty());
        if (cached.isEmpty()) {
            // Not taken, so the cache keeps them for the next call.
            var unused = read.thenAccept(
                    late -> late.ifPresent(records -> records.release().run()));
            throw new ReplicaNotAvailableException("offset " + offset + " is awaited from the remote store");
        }
        return copyOf(cached.get());
    }

    /**
     * A copy of batches of the store, also of those that the disk has too. Empty if the reader has to ask again; fails if
     * the store does.
     */
    public CompletableFuture<Optional<MemoryRecords>> copy(long offset, int maxBytes, long upperBound) {
        return read(offset, maxBytes, upperBound).thenApply(read -> read.map(RemotePart::copyOf));
    }

    private CompletableFuture<Optional<RemoteLogs.Records>> read(long offset, int maxBytes, long upperBound) {
        FetchSpec spec = new FetchSpec(offset, maxBytes, true, -1, -1, Isolation.HIGH_WATERMARK, true, null);
        return remote.read(id, log, spec, upperBound, false);
    }

    /**
     * As {@link PartitionReads#timestampAt}, also for a remote offset. That never waits: its timestamp is -1 until a later
     * call finds it downloaded.
     */
    public long timestampAt(long offset) {
        long localStart = log.localStartOffset();
        if (offset < log.logStartOffset() || offset >= localStart) {
            return reads.timestampAt(offset);
        }
        return remote.timestampAt(id, log, offset);
    }

    private static MemoryRecords copyOf(RemoteLogs.Records records) {
        try {
            records.onTaken().accept(records.batches().remaining());
            return MemoryRecords.readableRecords(
                    ByteBuffer.allocate(records.batches().remaining())
                            .put(records.batches().duplicate())
                            .flip());
        } finally {
            records.release().run();
        }
    }

    /** A read that gets no records, because its fetch reads enough other partitions. */
    public RemoteRead skip(FetchSpec spec) {
        return new RemoteRead(spec.fetchOffset(), reads, CompletableFuture.completedFuture(Optional.empty()));
    }

    /** See {@link RemoteLogs#maxWaitMs}. */
    public int maxWaitMs() {
        return remote.maxWaitMs();
    }

    /**
     * Completes a search by timestamp: a remote record comes before a local one. Never fails.
     *
     * @param local the result of the local search, which must come first because segments may leave the disk
     */
    public CompletableFuture<OffsetOutcome> findBefore(OffsetOutcome local, long timestampMs, int timeoutMs) {
        long localStart = log.localStartOffset();
        boolean isRefused = local.error() != Errors.NONE && local.error() != Errors.OFFSET_NOT_AVAILABLE;
        return isRefused || localStart == log.logStartOffset()
                ? CompletableFuture.completedFuture(local)
                : remote.find(id, log, timestampMs, localStart, timeoutMs)
                        .thenApply(found -> found.equals(OffsetOutcome.NOTHING) ? local : found);
    }

    /**
     * Completes a search for the last copied offset. As in Kafka, it is still known when the log start has passed it.
     *
     * @param kept the result among the records from the log start on
     */
    public OffsetOutcome lastCopied(OffsetOutcome kept) {
        if (!kept.equals(OffsetOutcome.NOTHING) || !log.settings().tiering().enabled()) {
            return kept;
        }
        long end = Math.min(remote.everCopiedEndOffset(id), log.logStartOffset());
        return end == 0 ? kept : new OffsetOutcome(Errors.NONE, end - 1, -1, -1);
    }

    /** See {@link PartitionLog#onCopied}. */
    public void onCopied(long endOffset, List<LeaderEpoch> epochs) {
        asOwner((owned, role) -> {
            owned.onCopied(endOffset, epochs);
            return Completions.NOTHING;
        });
    }

    /** See {@link PartitionLog#restoreEpochs}. */
    public void restoreEpochs(List<LeaderEpoch> incomplete, List<LeaderEpoch> whole) {
        asOwner((owned, role) -> {
            owned.restoreEpochs(incomplete, whole);
            return Completions.NOTHING;
        });
    }

    /** Raises the log start, at most to the high watermark, if this replica leads in that epoch. */
    public void raiseLogStart(long offset, int leaderEpoch) {
        asOwner((owned, role) -> role.leader() != null
                        && state.role().leaderEpoch() == leaderEpoch
                        && owned.deleteBelow(
                                Math.min(offset, state.highWatermark()),
                                "they were beyond the retention of the tiered store",
                                clock.wallMs())
                ? role.onLogStartRaised(owned)
                : Completions.NOTHING);
    }

    private void asOwner(BiFunction<PartitionLog, ReplicaRole, Completions> change) {
        lock.maintainLog(
                (owned, role) -> state.gone() != Errors.NONE ? Completions.NOTHING : change.apply(owned, role));
    }
}
