package io.highwater.storage.producer;

import io.highwater.storage.producer.ProducerSnapshot.CorruptSnapshotException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of all producers of one partition: recognizes duplicates, gaps in the sequence and fenced epochs, and knows
 * the open transactions. Guarded by the partition's lock, except {@link #firstUnstableOffset}, which any thread may
 * read.
 *
 * <p>A leader calls a {@code check...} method before it writes a batch, and {@link #appended} or {@link #ended} after.
 * Followers and recovery do not check and only call {@link #replay}. After every append follows
 * {@link #advanceEndOffset}.
 */
public final class ProducerStates {
    /** The value of {@link #firstUnstableOffset} if every transaction has ended and its marker is committed. */
    public static final long ALL_STABLE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(ProducerStates.class);

    private final SnapshotFiles snapshots;
    private volatile long expirationMs;
    private final Map<Long, ProducerState> producers = new HashMap<>();
    private final VerificationGuards guards = new VerificationGuards();

    /** The producers that are only known from markers. Snapshots do not tell them from others. */
    private final Set<Long> withoutRecords = new HashSet<>();

    /** Open transactions: first offset to producer id. */
    private final TreeMap<Long, Long> open = new TreeMap<>();

    /** Ended transactions whose marker is not yet known to be committed: first offset to offset of the marker. */
    private final TreeMap<Long, Long> uncommitted = new TreeMap<>();

    /** The state contains all batches below this offset. */
    private long endOffset;

    /** Offset of the newest snapshot; the log start offset if there is none. */
    private long snapshotOffset;

    /** The producer of the last lookup: consecutive batches often come from the same one. */
    private @Nullable ProducerState lastFound;

    private volatile long firstUnstableOffset = ALL_STABLE;

    /** See {@link #holdFirstUnstableOffset}. */
    private boolean isHeld;

    /** Null unless a repair reads the log. Any thread may clear it. */
    private volatile @Nullable TransactionWatch watch;

    private ProducerStates(SnapshotFiles snapshots, long expirationMs) {
        this.snapshots = snapshots;
        this.expirationMs = expirationMs;
    }

    /**
     * Lists the snapshots of a partition directory; {@link #reload} loads them.
     *
     * @param expirationMs a producer that writes nothing for this time is removed ({@code producer.id.expiration.ms})
     * @throws IOException if the directory cannot be listed
     */
    public static ProducerStates open(Path partitionDirectory, long expirationMs) throws IOException {
        ProducerStates states = open(partitionDirectory, List.of(), expirationMs);
        states.listSnapshots();
        return states;
    }

    /** The same for a caller that has the names of the directory's files. */
    public static ProducerStates open(Path partitionDirectory, Collection<String> names, long expirationMs) {
        return new ProducerStates(new SnapshotFiles(partitionDirectory, names), expirationMs);
    }

    /** Finds the snapshots that were written or deleted without this object. */
    public void listSnapshots() throws IOException {
        snapshots.rescan();
    }

    // ---- before an append -------------------------------------------------------------------------------------------

    /**
     * A producer wants to write in a transaction. Returns the guard to write with, once the coordinator has said that
     * this partition is in the transaction; {@link VerificationGuards#NONE} if the coordinator need not be asked,
     * because the transaction has records here already, or because the producer is fenced.
     *
     * @param adds whether the question adds the partition to the transaction
     */
    public long beginVerification(long producerId, short epoch, int sequence, boolean adds, long nowMs) {
        ProducerState state = find(producerId);
        boolean isNeeded =
                state == null || state.epoch < epoch || (state.epoch == epoch && !state.hasOpenTransaction());
        return isNeeded ? guards.begin(producerId, epoch, sequence, adds, nowMs) : VerificationGuards.NONE;
    }

    /** Nothing more will be written after one call of {@link #beginVerification}. */
    public void endVerification(long producerId, long guard) {
        guards.end(producerId, guard);
    }

    /**
     * Checks whether a producer's batch may be written. The batch needs no offsets yet.
     *
     * @param guard from {@link #beginVerification}
     */
    public ProducerCheckResult checkClient(ProducerBatch batch, long guard) {
        ProducerState state = find(batch.producerId());
        return checkFirst(state, batch, guard, ProducerRules.client(state, batch));
    }

    /** Checks whether a batch that a coordinator writes for a producer may be written. Sequences are not checked. */
    public ProducerCheckResult checkCoordinator(ProducerBatch batch, long guard) {
        ProducerState state = find(batch.producerId());
        return checkFirst(state, batch, guard, ProducerRules.coordinator(state, batch));
    }

    /** The first batch of a transaction needs the guard, too. */
    private ProducerCheckResult checkFirst(
            @Nullable ProducerState state, ProducerBatch batch, long guard, ProducerCheckResult result) {
        boolean isFirst = batch.transactional()
                && !(state != null && state.hasOpenTransaction() && state.epoch == batch.producerEpoch());
        return isFirst && !result.isRefused() && result.duplicateOf() == null
                ? guards.check(state, batch, guard)
                : result;
    }

    /**
     * Checks whether a transaction marker may be written.
     *
     * @param transactionVersion of the transaction it ends: 0, 1 or 2
     */
    public ProducerCheckResult checkMarker(TransactionMarker marker, short transactionVersion) {
        return ProducerRules.marker(find(marker.producerId()), marker, transactionVersion);
    }

    // ---- after an append --------------------------------------------------------------------------------------------

    /** A data batch of a producer was written. */
    public void appended(ProducerBatch batch) {
        ProducerState state = findOrCreate(batch.producerId());
        if (!withoutRecords.isEmpty()) {
            withoutRecords.remove(batch.producerId());
        }
        state.add(batch.producerEpoch(), AppendedBatch.of(batch));
        TransactionWatch watching = watch;
        if (watching != null && batch.transactional()) {
            watching.firstBatches.putIfAbsent(batch.producerId(), batch.baseOffset());
        }
        if (batch.transactional() && !state.hasOpenTransaction()) {
            state.transactionFirstOffset = batch.baseOffset();
            guards.onFirstRecord(batch.producerId());
            open.put(batch.baseOffset(), batch.producerId());
            publish();
        }
    }

    /**
     * A marker was written.
     *
     * @return the transaction it ended, null if none was open
     */
    public @Nullable CompletedTransaction ended(TransactionMarker marker) {
        guards.onMarker(marker.producerId(), marker.producerEpoch());
        TransactionWatch watching = watch;
        if (watching != null) {
            watching.ended.add(marker.producerId());
            watching.hasAborts |= marker.abort();
        }
        if (find(marker.producerId()) == null) {
            withoutRecords.add(marker.producerId());
        }
        ProducerState state = findOrCreate(marker.producerId());
        long firstOffset = state.transactionFirstOffset;
        boolean wasOpen = state.hasOpenTransaction();
        state.endTransaction(marker.producerEpoch(), marker.coordinatorEpoch(), marker.timestampMs());
        if (!wasOpen) {
            return null;
        }
        if (open.remove(firstOffset) == null) {
            throw new IllegalStateException("producer " + marker.producerId() + " has a transaction from offset "
                    + firstOffset + " that is not among the open ones");
        }
        uncommitted.put(firstOffset, marker.offset());
        publish();
        long lastStableOffset = open.isEmpty() ? marker.offset() + 1 : open.firstKey();
        return new CompletedTransaction(
                marker.producerId(), firstOffset, marker.offset(), marker.abort(), lastStableOffset);
    }

    /**
     * Adds a batch that is in the log already, on a follower or during a recovery. A batch that a leader would have
     * refused is logged and added.
     *
     * @return the transaction it ended, or null
     */
    public @Nullable CompletedTransaction replay(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return null;
        }
        if (batch.isControlBatch()) {
            TransactionMarker marker = TransactionMarker.of(batch);
            return marker == null ? null : ended(marker);
        }
        ProducerBatch data = ProducerBatch.of(batch);
        ProducerState state = find(data.producerId());
        if (state != null && state.hasOpenTransaction() && !data.transactional()) {
            LOG.warn(
                    "Producer {} has a transaction open and wrote outside of it at offset {}",
                    data.producerId(),
                    data.baseOffset());
        }
        appended(data);
        return null;
    }

    /**
     * Whether a producer may have had more batches in flight than are stored: its state came from a snapshot, or it is
     * new.
     */
    public boolean lacksRecentBatches() {
        return producers.values().stream().anyMatch(ProducerState::lacksRecentBatches);
    }

    /** Adds the missing batches, which were collected from the end of the log. */
    public void restore(RecentBatches found) {
        found.addTo(producers);
    }

    /** The state now contains all batches below this offset. */
    public void advanceEndOffset(long logEndOffset) {
        endOffset = logEndOffset;
    }

    /**
     * The high watermark has moved: transactions whose markers are below it no longer hold back the last stable offset.
     */
    public void onHighWatermark(long highWatermark) {
        if (uncommitted.values().removeIf(markerOffset -> markerOffset < highWatermark)) {
            publish();
        }
    }

    /** The log start offset has increased. */
    public void onLogStartOffset(long logStartOffset) {
        onHighWatermark(logStartOffset);
        endOffset = Math.max(endOffset, logStartOffset);
        Long newest = snapshots.newest();
        snapshotOffset = newest == null ? logStartOffset : newest;
    }

    // ---- questions --------------------------------------------------------------------------------------------------

    /**
     * Start of the oldest transaction that is open, or whose marker is not committed yet. Readers with
     * {@code read_committed} must stop there. {@link #ALL_STABLE} if there is none. Any thread.
     */
    public long firstUnstableOffset() {
        return firstUnstableOffset;
    }

    /** Keeps {@link #firstUnstableOffset} where it is, or at this offset if that is lower, while the state is rebuilt. */
    public void holdFirstUnstableOffset(long atMost) {
        long held = Math.min(firstUnstableOffset, atMost);
        firstUnstableOffset = held;
        isHeld = true;
    }

    /** Ends {@link #holdFirstUnstableOffset}. */
    public void releaseFirstUnstableOffset() {
        isHeld = false;
        publish();
    }

    /** The state contains all batches below this offset. */
    public long endOffset() {
        return endOffset;
    }

    /** Offset of the newest snapshot, or null. */
    public @Nullable Long newestSnapshotOffset() {
        return snapshots.newest();
    }

    /**
     * The open transaction that holds back the last stable offset; null if there is none. Its producer counts as idle
     * from {@link #onActive}, or else from the next {@link #removeExpired}.
     */
    public @Nullable OpenTransaction oldestTransaction(long nowMs) {
        Map.Entry<Long, Long> oldest = open.firstEntry();
        ProducerState state = oldest == null ? null : producers.get(oldest.getValue());
        if (state == null) {
            return null;
        }
        long idleMs = state.idleSinceMs == ProducerState.NONE ? 0 : Math.max(0, nowMs - state.idleSinceMs);
        return new OpenTransaction(state.producerId, state.epoch, state.transactionFirstOffset, idleMs);
    }

    /** A batch of this producer was just appended or replayed. Only an open transaction needs the time. */
    public void onActive(long producerId, long nowMs) {
        ProducerState state = find(producerId);
        if (state != null && state.hasOpenTransaction()) {
            state.idleSinceMs = nowMs;
        }
    }

    /** Whether the next batch of this producer is checked against its last one. */
    public boolean knows(long producerId) {
        return find(producerId) != null;
    }

    /** The last offset of a producer's last batch; -1 if none is known. */
    public long lastOffsetOf(long producerId) {
        ProducerState state = find(producerId);
        AppendedBatch last = state == null ? null : state.last();
        return last == null ? -1 : last.lastOffset();
    }

    /** Number of known producers. */
    public int producerCount() {
        return producers.size();
    }

    /** All producers, in no order; a copy. */
    public List<ActiveProducer> producers() {
        List<ActiveProducer> all = new ArrayList<>(producers.size());
        for (ProducerState state : producers.values()) {
            all.add(state.describe());
        }
        return all;
    }

    /** The producer, if it has a transaction open. Null also while a repair may still correct that. */
    public @Nullable ActiveProducer inTransaction(long producerId) {
        ProducerState state = find(producerId);
        return state != null && state.hasOpenTransaction() && watch == null ? state.describe() : null;
    }

    /**
     * Lets no more records join an open transaction, which the caller then aborts.
     *
     * @return false if its producer has written since it was seen like this, or has got a marker
     */
    public boolean condemn(ActiveProducer seen) {
        boolean isUnchanged = seen.equals(inTransaction(seen.producerId()));
        if (isUnchanged) {
            findOrCreate(seen.producerId()).isCondemned = true;
        }
        return isUnchanged;
    }

    /** All producers that are {@link #inTransaction}. */
    public List<ActiveProducer> inTransactions() {
        return open.values().stream()
                .map(this::inTransaction)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Where each producer wrote last, by its id; a copy. */
    public Map<Long, LastBatch> lastBatches() {
        Map<Long, LastBatch> last = new HashMap<>();
        producers.forEach((id, state) -> {
            AppendedBatch batch = state.last();
            last.put(id, new LastBatch(batch == null ? -1 : batch.lastOffset(), state.epoch));
        });
        return last;
    }

    // ---- snapshots, truncation, expiry ------------------------------------------------------------------------------

    /**
     * A snapshot of the state at {@link #endOffset}, to be written without the partition's lock; null if the newest
     * snapshot is of the same offset.
     */
    public @Nullable PendingSnapshot takeUnwrittenSnapshot() {
        if (endOffset <= snapshotOffset) {
            return null;
        }
        PendingSnapshot snapshot =
                new PendingSnapshot(snapshots, endOffset, ProducerSnapshot.formatUnchecked(producers.values()));
        snapshots.added(snapshot);
        snapshotOffset = endOffset;
        return snapshot;
    }

    /**
     * Writes a snapshot of the state at {@link #endOffset}, unless the newest one is of the same offset.
     *
     * @param fsync whether to wait for the disk
     * @return the file written, or null
     * @throws IOException if the disk failed
     */
    public @Nullable Path takeSnapshot(boolean fsync) throws IOException {
        if (endOffset <= snapshotOffset) {
            return null;
        }
        Path file = snapshots.file(endOffset);
        ProducerSnapshot.write(file, producers.values(), fsync);
        snapshots.added(endOffset);
        snapshotOffset = endOffset;
        return file;
    }

    /**
     * Prepares the state for a log with this start and end: deletes snapshots outside of it and, unless the state ends
     * there already, loads the newest valid one. The caller then replays the batches from {@link #endOffset} on.
     *
     * @throws IOException if the disk failed; an invalid snapshot is logged and deleted, and the next older one is used
     */
    public void reload(long logStartOffset, long logEndOffset, long nowMs) throws IOException {
        for (Long offset : snapshots.all()) {
            if (offset > logEndOffset || offset <= logStartOffset) {
                snapshots.delete(offset);
            }
        }
        if (logEndOffset == endOffset) {
            onLogStartOffset(logStartOffset);
            return;
        }
        clear();
        loadNewestSnapshot(logStartOffset, nowMs);
        publish();
    }

    /**
     * Removes all producers and snapshots; the log is empty and begins at an offset.
     *
     * @throws IOException if the disk failed
     */
    public void truncateFullyAndStartAt(long offset) throws IOException {
        clear();
        publish();
        for (Long snapshot : snapshots.all()) {
            snapshots.delete(snapshot);
        }
        snapshotOffset = 0;
        endOffset = offset;
    }

    /** Stores a snapshot of another replica, for the next {@link #reload}. */
    public void addSnapshot(long offset, ByteBuffer content) throws IOException {
        snapshots.add(offset, content);
    }

    /** For a look at an earlier state of the log: later snapshots are neither loaded nor deleted. */
    public void ignoreSnapshotsAbove(long offset) {
        snapshots.ignoreAbove(offset);
    }

    /** The open transactions: first offset to producer id; a copy. */
    public Map<Long, Long> openTransactions() {
        return Map.copyOf(open);
    }

    /** The log has no batch of this producer's transaction any more, so readers need not wait for its marker. */
    public void forgetTransaction(long producerId) {
        ProducerState state = findOrCreate(producerId);
        open.remove(state.transactionFirstOffset);
        state.transactionFirstOffset = ProducerState.NONE;
        publish();
    }

    /**
     * Deletes the snapshots that belong to no segment, except the newest one if it is above all segments' base offsets.
     *
     * @throws IOException if the disk failed
     */
    public void removeStraySnapshots(Collection<Long> segmentBaseOffsets) throws IOException {
        snapshots.deleteStrays(segmentBaseOffsets);
    }

    /**
     * Renames a segment's snapshot to {@code .deleted}; the caller deletes the file later.
     *
     * @return the renamed file, null if there was none
     * @throws IOException if the disk failed
     */
    public @Nullable Path detachSnapshot(long offset) throws IOException {
        return snapshots.detach(offset);
    }

    /**
     * Removes producers that have written nothing for {@code producer.id.expiration.ms} and have no open transaction.
     * The timestamps of records do not count: they are old if an application copies old records.
     */
    public void removeExpired(long nowMs) {
        for (ProducerState state : producers.values()) {
            if (state.idleSinceMs == ProducerState.NONE) {
                state.idleSinceMs = nowMs;
            }
        }
        producers.values().removeIf(state -> isExpired(state, nowMs));
        withoutRecords.retainAll(producers.keySet());
        guards.removeExpired(nowMs, expirationMs);
        lastFound = null;
    }

    /** Lets the producers expire now whose transactions had no record here. Their markers cannot be refused. */
    public void removeThoseWithoutRecords() {
        withoutRecords.forEach(producers::remove);
        withoutRecords.clear();
        lastFound = null;
    }

    /** What it keeps, in producers. An open transaction or a guard counts as half of one. */
    public int weight() {
        return producers.size() + (open.size() + guards.count()) / 2;
    }

    /** Whether the producer is known, and not only from markers. */
    public boolean hasRecordsOf(long producerId) {
        return knows(producerId) && !withoutRecords.contains(producerId);
    }

    /** {@code producer.id.expiration.ms} has changed. Any thread. */
    public void expireAfter(long idleMs) {
        expirationMs = idleMs;
    }

    // ---- corrections by a repair ------------------------------------------------------------------------------------

    /** Begins a watch at {@link #endOffset}, which lasts until {@link #endWatch}. */
    public TransactionWatch beginWatch() {
        Map<Long, Long> byProducer = new HashMap<>();
        open.forEach((firstOffset, producerId) -> byProducer.put(producerId, firstOffset));
        TransactionWatch begun = new TransactionWatch(endOffset, byProducer);
        watch = begun;
        return begun;
    }

    /** Any thread. */
    public void endWatch() {
        watch = null;
    }

    /**
     * Corrects what was wrong when a watch began. A producer that has got a marker since is right already.
     *
     * @param firstOffsets by producer id, where its transaction really began; {@link #ALL_STABLE} if it had none
     */
    public void correct(TransactionWatch since, Map<Long, Long> firstOffsets) {
        firstOffsets.forEach((producerId, atWatch) -> {
            if (!since.ended.contains(producerId)) {
                long firstOffset = Math.min(atWatch, since.firstBatches.getOrDefault(producerId, ALL_STABLE));
                forgetTransaction(producerId);
                if (firstOffset != ALL_STABLE) {
                    findOrCreate(producerId).transactionFirstOffset = firstOffset;
                    open.put(firstOffset, producerId);
                }
            }
        });
        publish();
    }

    /** Adds the sequences and epochs that are news, except of producers that have expired. Returns whether any were. */
    public boolean catchUp(MissedBatches missed, long nowMs) {
        boolean hasChanged = false;
        for (Deque<ProducerBatch> batches : missed.batches.values()) {
            for (ProducerBatch batch : batches) {
                if (knows(batch.producerId()) || nowMs - batch.maxTimestamp() < expirationMs) {
                    hasChanged |= findOrCreate(batch.producerId()).addIfLatest(batch);
                }
            }
        }
        for (TransactionMarker marker : missed.markers.values()) {
            if (knows(marker.producerId()) || nowMs - marker.timestampMs() < expirationMs) {
                hasChanged |= findOrCreate(marker.producerId()).fenceBy(marker);
            }
        }
        return hasChanged;
    }

    /** The offsets of all snapshots, ascending. Any thread. */
    public List<Long> snapshotOffsets() {
        return snapshots.all();
    }

    /** Any thread; waits for the disk. The owner calls {@link #onSnapshotsDeleted} afterwards. */
    public void deleteSnapshot(long offset) throws IOException {
        snapshots.delete(offset);
    }

    /** Lets the next snapshot be taken, even at the offset of a deleted one. */
    public void onSnapshotsDeleted() {
        snapshotOffset = Math.min(snapshotOffset, Objects.requireNonNullElse(snapshots.newest(), 0L));
    }

    // ---- private steps ----------------------------------------------------------------------------------------------

    private void loadNewestSnapshot(long logStartOffset, long nowMs) throws IOException {
        for (Long offset = snapshots.newest(); offset != null; offset = snapshots.newest()) {
            try {
                Path file = snapshots.file(offset);
                long writtenMs = Files.getLastModifiedTime(file).toMillis();
                for (ProducerState state : ProducerSnapshot.read(file)) {
                    // Old records, or idle for long: it was known when the snapshot was written.
                    boolean isRecent = nowMs - state.lastTimestampMs < expirationMs;
                    state.idleSinceMs = Math.min(nowMs, isRecent ? state.lastTimestampMs : writtenMs);
                    if (!isExpired(state, nowMs)) {
                        add(state);
                    }
                }
                snapshotOffset = offset;
                endOffset = offset;
                return;
            } catch (NoSuchFileException e) {
                snapshots.delete(offset); // the file was not written yet
            } catch (CorruptSnapshotException e) {
                LOG.warn("{}; it is deleted and the next older one is used", e.getMessage());
                snapshots.delete(offset);
            }
        }
        snapshotOffset = logStartOffset;
        endOffset = logStartOffset;
    }

    private void add(ProducerState state) {
        producers.put(state.producerId, state);
        withoutRecords.remove(state.producerId);
        if (state.hasOpenTransaction()) {
            open.put(state.transactionFirstOffset, state.producerId);
        }
    }

    private void clear() {
        producers.clear();
        withoutRecords.clear();
        guards.clear();
        open.clear();
        uncommitted.clear();
        lastFound = null;
    }

    private boolean isExpired(ProducerState state, long nowMs) {
        return !state.hasOpenTransaction() && nowMs - state.idleSinceMs >= expirationMs;
    }

    private @Nullable ProducerState find(long producerId) {
        ProducerState last = lastFound;
        if (last != null && last.producerId == producerId) {
            return last;
        }
        ProducerState found = producers.get(producerId);
        if (found != null) {
            lastFound = found;
        }
        return found;
    }

    private ProducerState findOrCreate(long producerId) {
        ProducerState found = find(producerId);
        if (found == null) {
            found = new ProducerState(producerId);
            producers.put(producerId, found);
            lastFound = found;
        }
        return found;
    }

    private void publish() {
        if (isHeld) {
            return;
        }
        long first = open.isEmpty() ? ALL_STABLE : open.firstKey();
        firstUnstableOffset = uncommitted.isEmpty() ? first : Math.min(first, uncommitted.firstKey());
    }
}
