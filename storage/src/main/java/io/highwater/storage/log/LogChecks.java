package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.damage.EpochRuns;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.damage.SegmentBytes;
import io.highwater.storage.damage.SegmentCheck;
import io.highwater.storage.damage.SegmentFacts;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.SegmentSizes;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.TxnIndexChecksum;
import io.highwater.storage.damage.Witnesses;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the segments of an open log, and adds the findings to its known damage. A check opens the files by their paths,
 * so it needs no lease and leaves the cache of open segments alone; its result is dropped if the segment has changed
 * meanwhile. Any thread, without the partition's lock.
 */
public final class LogChecks {
    private static final Logger log = LoggerFactory.getLogger(LogChecks.class);

    /** How often a check looks whether an append, a truncation or a swap has ended, a millisecond apart. */
    private static final int MAX_LOOKS = 20;

    private final LogState state;
    private final FetchedGaps gaps;
    private volatile DamageWatcher watcher = DamageWatcher.NONE;

    /** Guarded by this, for writing. */
    private volatile boolean truncating;

    /** What a check has found, until the owner corrects it. */
    private final AtomicReference<@Nullable WrongEpochs> wrongEpochs = new AtomicReference<>();

    private record WrongEpochs(long offset, EpochRuns batches, long logEndOffset, int truncations) {}

    LogChecks(LogState state) {
        this.state = state;
        this.gaps = new FetchedGaps(state);
    }

    /** Sets the watcher, unless there is one. It gets the damage that is known already, too. */
    public void watch(DamageWatcher newWatcher) {
        synchronized (this) {
            if (watcher != DamageWatcher.NONE) {
                return;
            }
            watcher = newWatcher;
        }
        state.damage.list().forEach(newWatcher::onFound);
    }

    @Nullable
    AppendResult checkOffsetGaps(FetchedRecords fetched, long leaderHighWatermark, long nowMs) {
        return gaps.check(fetched, leaderHighWatermark, nowMs);
    }

    /** Whether {@link #correctEpochs} has something to do. */
    boolean hasWrongEpochs() {
        return wrongEpochs.get() != null;
    }

    @Nullable
    String correctEpochs() {
        WrongEpochs wrong = wrongEpochs.getAndSet(null);
        if (wrong == null || wrong.truncations != state.truncationVersion() || state.whyUnusable() != null) {
            return null;
        }
        List<LeaderEpoch> before = state.epochs.entries();
        wrong.batches.correct(state.epochs, state.logStartOffset(), wrong.logEndOffset);
        if (before.equals(state.epochs.entries())) {
            return null;
        }
        new LogFlush(state).flushEpochsSoon();
        return LeaderEpochHistory.FILE_NAME + " contradicted the batch at offset " + wrong.offset
                + ", and is corrected from the batches";
    }

    /** A walk over a segment of this log. */
    public SegmentWalk walk(SegmentLease segment) {
        int sizeBytes = segment.sizeBytes(); // first: an append in between only raises the end
        return walk(segment, sizeBytes, segment.endOffset());
    }

    /** The same through this buffer. */
    SegmentWalk walk(SegmentLease segment, ByteBuffer buffer) {
        SegmentBytes bytes = SegmentBytes.of(segment, segment.sizeBytes(), buffer);
        return new SegmentWalk(bytes, segment.baseOffset(), segment.endOffset(), witnesses(segment.baseOffset()));
    }

    /** The same, with this end: also for a segment that will replace one of this log. */
    public SegmentWalk walk(SegmentLease segment, long endOffset) {
        return walk(segment, segment.sizeBytes(), endOffset);
    }

    private SegmentWalk walk(SegmentLease segment, int sizeBytes, long endOffset) {
        return new SegmentWalk(
                SegmentBytes.of(segment, sizeBytes), segment.baseOffset(), endOffset, witnesses(segment.baseOffset()));
    }

    /** The start has compared the history with the active segment, and each append since has added its epoch. */
    private Witnesses witnesses(long baseOffset) {
        int latest = state.epochs.latestEpoch();
        boolean isCurrent =
                latest >= 0 && baseOffset == state.segments.activeCondition().baseOffset();
        int maxEpoch = isCurrent ? latest : Math.max(latest, state.leaderEpochAtStart);
        return new Witnesses(
                state.files.directory(), state.epochs.entries(), maxEpoch, state.damage.gapsBelow(), List.of());
    }

    /**
     * Checks the segment with an offset, or the first one. Skips one that is being truncated or replaced. Waits for the
     * disk.
     *
     * @return {@link #segmentBehind}
     */
    public long check(long offset, SegmentReader reader) throws IOException {
        long wanted = Math.max(offset, state.localStartOffset());
        for (int look = 0; look < MAX_LOOKS && !tryToCheck(wanted, reader); look++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return segmentBehind(wanted);
    }

    /** The base offset of the segment behind the one that {@link #check} takes; {@link Long#MAX_VALUE} if there is none. */
    public long segmentBehind(long offset) {
        SegmentCondition next = state.segments.conditionAbove(Math.max(offset, state.localStartOffset()));
        return next == null ? Long.MAX_VALUE : next.baseOffset();
    }

    private boolean tryToCheck(long offset, SegmentReader reader) throws IOException {
        int truncations = state.truncationVersion();
        boolean wasTruncating = truncating;
        SegmentCondition segment = state.segments.conditionAt(offset);
        if (segment == null || state.whyUnusable() != null) {
            return true;
        }
        // Zeros follow the batches, and the indexes are not trimmed yet, as in the active segment.
        boolean active = segment.isSame(state.segments.activeCondition()) || segment.hasZeros();
        int sizeBytes = segment.sizeBytes();
        long endOffset = segment.endOffset();
        // An append publishes the end of the log last, after the epochs and the transaction index.
        if (wasTruncating
                || sizeBytes != segment.sizeBytes()
                || endOffset > state.logEndOffset
                || !segment.hasFinalNames()) {
            return false;
        }
        if (endOffset > segment.baseOffset()) {
            SegmentFacts facts = facts(segment.baseOffset(), endOffset, sizeBytes, active);
            SegmentCheck.Result result = SegmentCheck.run(facts, reader);
            if (active && result.badIndex() != null) { // an append may have stored half of an entry
                result = SegmentCheck.upTo(
                        facts, reader, segment.completeOffsetIndexBytes(), segment.completeTimeIndexBytes());
            }
            Path shortened = result.damage().isEmpty() ? segment.changedIndex(active) : null;
            if (shortened != null) {
                long base = segment.baseOffset();
                Damage cut = new Damage(
                        Damage.Kind.INDEX, base, base, endOffset, shortened + " has lost or changed entries");
                result = result.with(cut);
            }
            List<Damage> added = add(segment, truncations, result);
            storeSoon();
            added.forEach(watcher::onFound);
            compareEpochs(segment, truncations, result.epochs(), reader);
        }
        return true;
    }

    private void compareEpochs(SegmentCondition segment, int truncations, EpochRuns runs, SegmentReader reader)
            throws IOException {
        long logEndOffset = state.logEndOffset;
        List<LeaderEpoch> history = state.epochs.entries();
        long offset = runs.firstContradiction(
                history, Math.max(state.localStartOffset(), state.logStartOffset()), logEndOffset);
        if (offset < 0) {
            return;
        }
        List<SegmentCondition> all = state.segments.conditions();
        List<Long> bases = all.stream().map(SegmentCondition::baseOffset).toList();
        int at = bases.indexOf(segment.baseOffset());
        if (at < 0 || !segment.isSame(all.get(at)) || truncations != state.truncationVersion()) {
            return;
        }
        EpochRuns around = EpochRuns.around(bases, at, history, base -> {
            SegmentCondition other = all.get(Collections.binarySearch(bases, base));
            int sizeBytes = other.sizeBytes();
            return other.isSame(segment)
                    ? runs
                    : SegmentCheck.ofBatches(
                                    facts(base, other.endOffset(), sizeBytes, other.isSame(all.get(all.size() - 1))),
                                    reader)
                            .epochs();
        });
        wrongEpochs.set(new WrongEpochs(offset, around, logEndOffset, truncations));
        watcher.onWrongEpochs();
    }

    /** Owner. A truncation has passed bad bytes. */
    void onFound(SegmentCondition segment, Damage damage) {
        segment.markDamaged();
        Damage harm = damage.within(state.localStartOffset(), Long.MAX_VALUE);
        if (harm != null) {
            state.damage.add(harm).forEach(watcher::onFound);
        }
    }

    /** Owner. Reports the damage of indexes that a rebuild of the producers has added to this list. */
    void onProducersRebuilt(List<Damage> before) {
        state.damage.list().stream()
                .filter(damage -> damage.kind() == Damage.Kind.INDEX && !before.contains(damage))
                .forEach(watcher::onFound);
    }

    private synchronized List<Damage> add(SegmentCondition segment, int truncations, SegmentCheck.Result result) {
        if (truncating
                || truncations != state.truncationVersion()
                || state.whyUnusable() != null
                || !segment.isSame(state.segments.conditionAt(segment.baseOffset()))) {
            return List.of();
        }
        if (result.showsCompaction() && gapsBelow() < segment.endOffset()) {
            state.damage.allowGapsBelow(state.logEndOffset);
        }
        List<Damage> added = new ArrayList<>();
        for (Damage damage : result.damage()) {
            if (damage.kind() == Damage.Kind.RECORDS) {
                segment.markDamaged();
            }
            Damage harm = damage.within(state.localStartOffset(), Long.MAX_VALUE);
            if (harm != null) {
                added.addAll(state.damage.add(harm));
            }
        }
        return added;
    }

    SegmentFacts facts(long baseOffset, long endOffset, int sizeBytes, boolean active) {
        return new SegmentFacts(
                state.files.directory(),
                baseOffset,
                endOffset,
                sizeBytes,
                active,
                state.localStartOffset(),
                gapsBelow(),
                witnesses(baseOffset));
    }

    /** Compaction may have removed offsets below it. */
    long gapsBelow() {
        boolean compacted = state.settings.compaction().compact() || state.firstDirtyOffset > state.localStartOffset();
        return compacted ? Long.MAX_VALUE : state.damage.gapsBelow();
    }

    DamageWatcher watcher() {
        return watcher;
    }

    /** Owner. No check counts until {@link #onTruncated}. */
    synchronized void beforeTruncation() {
        truncating = true;
    }

    /** Owner; also after a recovery. Stores at once, or after a crash the damage would be that of new records. */
    void onTruncated() {
        state.damage.keepWithin(state.localStartOffset(), state.logEndOffset);
        synchronized (this) {
            truncating = false;
        }
        if (state.damage.expectsSizes()) { // a start does not write the first ones: there may be thousands of logs
            writeSizes();
        }
        noteTxnIndexes();
    }

    /** Owner. */
    synchronized void onLogStartRaised() {
        state.damage.keepWithin(state.localStartOffset(), Long.MAX_VALUE);
        storeSoon();
    }

    /** Notes the checksums of the transaction indexes for the next start. Waits for the disk if they have changed. */
    void noteTxnIndexes() {
        state.damage.expectTxnIndexes(state.segments.conditions().stream()
                .filter(SegmentCondition::hasAborted)
                .map(TxnIndexChecksum::of)
                .toList());
        store();
    }

    /** Notes the sizes of the segments that may have gaps for the next start. Waits for the disk if they have changed. */
    void noteSizes() {
        if (writeSizes()) {
            store();
        }
    }

    /** Returns whether the log has sizes. A full disk must not fail it. */
    private boolean writeSizes() {
        try {
            state.damage.noteSizes(former -> truncating || state.whyUnusable() != null ? null : sizes(former));
        } catch (IOException e) {
            log.warn("[{}] cannot write {}: {}", state.topicPartition, SegmentSizes.FILE_NAME, e.toString());
        }
        return state.damage.expectsSizes();
    }

    /** Only of files that no crash can shorten. A damaged segment keeps the size that it should have. */
    private NavigableMap<Long, Integer> sizes(Map<Long, Integer> former) {
        NavigableMap<Long, Integer> sizes = new TreeMap<>();
        List<SegmentCondition> all = state.segments.conditions();
        long gapsBelow = gapsBelow();
        for (int i = 0; i + 1 < all.size() && all.get(i).baseOffset() < gapsBelow; i++) {
            SegmentCondition segment = all.get(i);
            long base = segment.baseOffset();
            boolean isFlushed = former.containsKey(base) || all.get(i + 1).baseOffset() <= state.recoveryPoint();
            int sizeBytes = segment.isDamaged() ? former.getOrDefault(base, 0) : segment.sizeBytes();
            if (isFlushed && sizeBytes > 0 && segment.hasFinalNames()) {
                sizes.put(base, sizeBytes);
            }
        }
        return sizes;
    }

    void storeSoon() {
        if (!state.damage.isStored()) {
            state.files.tasks().soon("store the known damage of " + state.topicPartition, this::store);
        }
    }

    private void store() {
        store(state.topicPartition, state.damage);
    }

    /** A full disk must not fail the log: the next check tries again. */
    static void store(TopicPartition partition, KnownDamage damage) {
        try {
            damage.store();
        } catch (IOException e) {
            log.warn("[{}] cannot write {}: {}", partition, KnownDamage.FILE_NAME, e.toString());
        }
    }
}
