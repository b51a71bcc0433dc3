package io.highwater.broker.partition;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Refusal;
import io.highwater.replication.RemovalMark;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.log.AvailableBytes;
import io.highwater.storage.log.LogTiering;
import io.highwater.storage.log.LogView;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads from a partition, without its lock. Each takes its bounds, records and aborted transactions inside one
 * {@link LogView}. The role is checked before and after the bounds are taken, so no follower's pass for a leader's.
 * Any thread. Hot: {@link #fetch}, {@link #availableBytes}.
 */
public final class PartitionReads {
    private static final int MAX_TAIL_BATCHES = 64;
    private static final LogSlice NOTHING = LogSlice.empty(-1, -1, -1);

    private final SharedLog log;
    private final PublishedState state;
    private final ReplicaDirectory directory;

    PartitionReads(SharedLog log, PublishedState state, ReplicaDirectory directory) {
        this.log = log;
        this.state = state;
        this.directory = directory;
    }

    /** See {@link Partition#fetch}. */
    FetchOutcome fetch(FetchSpec spec) {
        Errors error = state.mayRead(spec.currentLeaderEpoch(), spec.leaderOnly());
        if (error != Errors.NONE) {
            return FetchOutcome.refused(error);
        }
        try {
            return spec.follower() == null ? log.inOneState(view -> fetch(view, spec)) : fetchWithMark(spec);
        } catch (IOException | KafkaStorageException e) {
            Damage known = log.damage().from(spec.fetchOffset(), Damage.Kind.RECORDS);
            return FetchOutcome.refused(
                    failed(e), known != null && known.contains(spec.fetchOffset()) ? known.endOffset() : -1);
        }
    }

    /** A compaction may run meanwhile. So what is clean is taken before the records, and what is removed after them. */
    private FetchOutcome fetchWithMark(FetchSpec spec) throws IOException {
        long cleanBelow = Math.max(log.firstDirtyOffset(), log.damage().removedBelow());
        FetchOutcome outcome = log.inOneState(view -> fetch(view, spec));
        long removedBelow = log.damage().removedBelow();
        return outcome.error() == Errors.NONE
                        && (removedBelow > 0
                                || log.erasedOffset() > 0
                                || log.settings().compaction().compact())
                ? outcome.withMark(new RemovalMark(removedBelow, cleanBelow, log.erasedOffset()))
                : outcome;
    }

    private FetchOutcome fetch(LogView view, FetchSpec spec) throws IOException {
        ReadBounds bounds = ReadBounds.of(view, state);
        Errors error = state.mayRead(spec.currentLeaderEpoch(), spec.leaderOnly());
        if (error != Errors.NONE) {
            return FetchOutcome.refused(error);
        }
        if (spec.follower() != null && mayHaveLostRecordsOf(spec)) {
            return FetchOutcome.refused(Errors.KAFKA_STORAGE_ERROR);
        }
        long end = bounds.endFor(spec.isolation());
        if (spec.lastFetchedEpoch() != -1 && !state.role().leading()) { // a comparison; see FollowerSide.extent
            bounds = bounds.committedAtMost(log.readableEndOffset());
        }
        LeaderAnswer answer = LeaderAnswer.to(
                spec.fetchOffset(), spec.lastFetchedEpoch(), new LogFacts(view), bounds.highWatermark());
        if (answer.refusal() == Refusal.MOVED_TO_TIER) { // Kafka's followers take the log start from this error
            return FetchOutcome.of(Errors.OFFSET_MOVED_TO_TIERED_STORAGE, bounds, NOTHING, null);
        }
        if (answer.refusal() != null) {
            return FetchOutcome.refused(Refusals.error(answer.refusal()));
        }
        EpochEnd diverging = answer.diverging();
        LogSlice slice = diverging != null ? NOTHING : read(view, spec, end);
        List<AbortedTxn> aborted =
                spec.isolation() == Isolation.LAST_STABLE_OFFSET ? view.abortedTransactions(slice) : null;
        view.keepSlice();
        FetchOutcome outcome = FetchOutcome.of(Errors.NONE, bounds, slice, aborted);
        return diverging == null ? outcome : outcome.withDiverging(diverging);
    }

    /** The fetch offset is within the local log. */
    private LogSlice read(LogView view, FetchSpec spec, long bound) throws IOException {
        if (spec.fetchOffset() == bound) {
            return NOTHING; // most partitions of most fetches
        }
        // The read ends before offsets with a wrong index. If it begins among them, the aborts are refused.
        long refused = log.firstRefusedOffset(spec.fetchOffset(), spec.isolation() == Isolation.LAST_STABLE_OFFSET);
        long end = refused > spec.fetchOffset() ? Math.min(bound, refused) : bound;
        return Objects.requireNonNull(view.serve(spec.fetchOffset(), spec.maxBytes(), end, spec.minOneBatch()));
    }

    /** The history would call such a follower's log diverging, and it would remove what the repair needs. */
    private boolean mayHaveLostRecordsOf(FetchSpec follower) {
        Damage lostEnd = log.damage().isEmpty() ? null : log.lostEndThatMayHave(follower.lastFetchedEpoch());
        return lostEnd != null && follower.fetchOffset() > lostEnd.firstOffset();
    }

    FetchOutcome withWatermarks(LogSlice slice, @Nullable List<AbortedTxn> aborted) {
        return FetchOutcome.of(Errors.NONE, bounds(), slice, aborted);
    }

    ReadBounds bounds() {
        return log.inOneState(view -> ReadBounds.of(view, state));
    }

    /** No records, and the last watermarks; also after the replica has stopped. */
    public FetchOutcome nothing() {
        return withWatermarks(NOTHING, null);
    }

    /**
     * No records: the watermarks, and {@code replicaId} as the better replica to read from. {@code currentLeaderEpoch}
     * is the reader's, or -1.
     */
    public FetchOutcome elsewhere(int currentLeaderEpoch, int replicaId) {
        Errors error = state.mayRead(currentLeaderEpoch, false);
        return error != Errors.NONE ? FetchOutcome.refused(error) : nothing().withPreferredReplica(replicaId);
    }

    /**
     * The timestamp of the record at {@code offset}; -1 if there is none, or if it cannot be read. May wait for the
     * disk.
     */
    public long timestampAt(long offset) {
        if (state.gone() != Errors.NONE) {
            return -1;
        }
        try {
            return log.inOneState(view -> {
                LogSlice slice = view.read(offset, 1, state.highWatermark(), true);
                return slice == null || slice.isEmpty() ? -1 : TimestampedOffset.timestampAt(slice.view(), offset);
            });
        } catch (IOException | RuntimeException e) {
            return -1; // a fetch fails as well, and reports it
        }
    }

    /**
     * The offset after the last record below {@code end} that is no marker, and with {@code skipsAborted} not aborted
     * either. It looks at the last {@link #MAX_TAIL_BATCHES} batches. May wait for the disk.
     */
    public long endOfRecords(long end, boolean skipsAborted) throws IOException {
        return log.inOneState(view -> {
            long found = end;
            for (int i = 0; i < MAX_TAIL_BATCHES && found > view.localStartOffset(); i++) {
                LogSlice slice = view.read(found - 1, 1, found, true);
                if (slice == null || slice.isEmpty()) {
                    break;
                }
                RecordBatch last = MemoryRecords.readableRecords(slice.view()).firstBatch();
                if (!last.isControlBatch() && !(skipsAborted && isAborted(view, last, slice))) {
                    break;
                }
                found = Math.min(found, last.baseOffset());
            }
            return found;
        });
    }

    private static boolean isAborted(LogView view, RecordBatch batch, LogSlice slice) throws IOException {
        return batch.isTransactional()
                && view.abortedTransactions(slice).stream().anyMatch(each -> each.producerId() == batch.producerId());
    }

    /** Whether a read from that offset is refused until a repair. */
    public boolean isDamagedAt(long fetchOffset, Isolation isolation) {
        return log.firstRefusedOffset(fetchOffset, isolation == Isolation.LAST_STABLE_OFFSET) == fetchOffset;
    }

    /** Whether there are records from that offset on that are perhaps not in memory. */
    public boolean isCold(long fetchOffset, Isolation isolation) {
        return fetchOffset < bound(isolation) && fetchOffset >= log.localStartOffset() && !log.isHot(fetchOffset);
    }

    /** Whether a reader of that offset catches up with cold records, and has not only paused for a moment. */
    public boolean isFarBehind(long fetchOffset, Isolation isolation) {
        return isCold(fetchOffset, isolation) && !log.isNearEnd(fetchOffset);
    }

    /** See {@link SharedLog#abortSearchSteps}; 0 if there are no stable records from that offset on. */
    public long abortSearchSteps(long fetchOffset, long enough) {
        return fetchOffset < state.lastStableOffset() ? log.abortSearchSteps(fetchOffset, enough) : 0;
    }

    /** See {@link AvailableBytes#below}. Without a {@code counter}, 1 means any number. */
    int availableBytes(
            long fetchOffset, Isolation isolation, int maxBytes, @Nullable AvailableBytes counter, boolean mayWait) {
        long bound = bound(isolation);
        if (state.gone() != Errors.NONE || (fetchOffset >= bound && fetchOffset > log.logEndOffset())) {
            return AvailableBytes.PLENTY;
        }
        if (fetchOffset < bound && isDamagedAt(fetchOffset, isolation)) {
            return 0;
        }
        if (counter == null) {
            return fetchOffset < bound ? 1 : 0;
        }
        return fetchOffset < log.localStartOffset() ? AvailableBytes.PLENTY : counter.below(bound, maxBytes, mayWait);
    }

    /**
     * The offset for a timestamp, or for one of the special ones of ListOffsets (-1 latest, -2 earliest, -3 of the
     * largest timestamp, -4 earliest local, -5 last copied, -6 next to copy). Searches only local records, and blocks for
     * the disk if it does.
     *
     * @param isolation what the reader may see; LOG_END for a replica
     */
    public OffsetOutcome offsetFor(long timestamp, int currentLeaderEpoch, Isolation isolation, boolean leaderOnly) {
        Errors before = state.mayRead(currentLeaderEpoch, leaderOnly);
        if (before != Errors.NONE) {
            return OffsetOutcome.refused(before);
        }
        try {
            return log.inOneState(view -> {
                ReadBounds bounds = ReadBounds.of(view, state);
                RoleView role = state.role();
                Errors error = state.mayRead(role, currentLeaderEpoch, leaderOnly);
                return error != Errors.NONE
                        ? OffsetOutcome.refused(error)
                        : offsetFor(view, bounds, role, timestamp, isolation);
            });
        } catch (IOException | KafkaStorageException e) {
            return OffsetOutcome.refused(failed(e));
        } catch (CodecUnavailableException e) {
            return OffsetOutcome.refused(Errors.UNKNOWN_SERVER_ERROR);
        }
    }

    private OffsetOutcome offsetFor(LogView view, ReadBounds bounds, RoleView role, long timestamp, Isolation isolation)
            throws IOException {
        // A new leader does not know yet which records were committed before.
        boolean behind = isolation != Isolation.LOG_END && role.epochStartOffset() > bounds.highWatermark();
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return behind
                    ? OffsetOutcome.refused(Errors.OFFSET_NOT_AVAILABLE)
                    : new OffsetOutcome(Errors.NONE, bounds.endFor(isolation), -1, role.leaderEpoch());
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return outcome(log.earliest());
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return outcome(log.earliestLocal());
        }
        if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP
                || timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
            return tieredOffset(view, timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP);
        }
        TimestampedOffset found = find(view, timestamp);
        if (found != null && found.offset() < bounds.endFor(isolation)) {
            return outcome(found);
        }
        return behind ? OffsetOutcome.refused(Errors.OFFSET_NOT_AVAILABLE) : OffsetOutcome.NOTHING;
    }

    private static @Nullable TimestampedOffset find(LogView view, long timestamp) throws IOException {
        if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return view.offsetOfMaxTimestamp();
        }
        return timestamp < 0 ? null : view.offsetForTimestamp(timestamp);
    }

    /** The last offset in the remote store, or the one behind it. */
    private OffsetOutcome tieredOffset(LogView view, boolean last) {
        long start = view.logStartOffset();
        long copiedEnd = log.tiering().copiedEndOffset();
        boolean isKnown = copiedEnd != LogTiering.UNKNOWN || start == view.localStartOffset();
        long offset = Math.max(copiedEnd, start) - (last ? 1 : 0);
        return log.settings().tiering().enabled() && isKnown && offset >= start
                ? new OffsetOutcome(Errors.NONE, offset, -1, log.epochAt(offset))
                : OffsetOutcome.NOTHING;
    }

    /** Where the records of {@code leaderEpoch} end: offset and epoch -1 if that is not known. Leaders only. */
    public OffsetOutcome endOffsetForEpoch(int currentLeaderEpoch, int leaderEpoch) {
        RoleView role = state.role();
        EpochEnd end = new LogFacts(log).endOffsetFor(leaderEpoch);
        Errors error = state.mayRead(role, currentLeaderEpoch, true);
        if (error == Errors.NONE) {
            error = state.mayRead(role.leaderEpoch(), true); // it has led throughout
        }
        return error != Errors.NONE
                ? OffsetOutcome.refused(error)
                : new OffsetOutcome(Errors.NONE, end.offset(), -1, end.epoch());
    }

    /**
     * Records from {@code offset} on up to the log end (not only the committed ones), checked and copied: for loading a
     * coordinator's state, not for serving. Empty at the log end; at least one whole batch otherwise. Blocks for the
     * disk.
     *
     * @throws org.apache.kafka.common.errors.ApiException if not leader, offline, or the offset is outside the log
     */
    public MemoryRecords readToLoad(long offset, int maxBytes) {
        state.mayRead(-1, true).maybeThrow();
        try {
            return log.inOneState(view -> {
                LogSlice slice = view.readChecked(offset, maxBytes);
                if (slice == null) {
                    throw Errors.OFFSET_OUT_OF_RANGE.exception();
                }
                return MemoryRecords.readableRecords(
                        ByteBuffer.allocate(slice.sizeBytes()).put(slice.view()).flip());
            });
        } catch (IOException | KafkaStorageException e) {
            throw failed(e).exception(e.getMessage());
        }
    }

    /** The last stable offset: no open transaction below it (exclusive). */
    public long lastStableOffset() {
        return state.lastStableOffset();
    }

    /** As {@link ReadBounds#endFor} at this moment, to plan a read. */
    private long bound(Isolation isolation) {
        return switch (isolation) {
            case LOG_END -> log.logEndOffset();
            case HIGH_WATERMARK -> state.highWatermark();
            case LAST_STABLE_OFFSET -> state.lastStableOffset();
        };
    }

    private static OffsetOutcome outcome(TimestampedOffset found) {
        return new OffsetOutcome(Errors.NONE, found.offset(), found.timestampMs(), found.leaderEpoch());
    }

    private Errors failed(Exception cause) {
        if (!(cause instanceof DamagedReadException)) { // the log has reported that
            directory.failed(log, cause);
        }
        return Errors.KAFKA_STORAGE_ERROR;
    }
}
