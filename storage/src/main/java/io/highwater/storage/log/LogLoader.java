package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.producer.CompletedTransaction;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.IndexCheck;
import io.highwater.storage.segment.OverflowedSegmentException;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentRecovery;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segments of a directory. After an unclean shutdown it recovers them: it reads every segment from the one
 * with the recovery point on, and the log ends at the first damage that {@link LogEvidence#staying} does not keep. Waits for the disk,
 * possibly for minutes.
 */
final class LogLoader {
    private static final Logger log = LoggerFactory.getLogger(LogLoader.class);

    private final LogOpenOptions options;
    private final LogFiles files;
    private final LeaderEpochHistory epochs;
    private final ProducerStates producers;
    private final DamageAtStart damage;
    private final long nowMs;
    private final SegmentList segments = new SegmentList();

    /** Segments whose indexes were rebuilt once: if they still cannot be read, loading fails. */
    private final Set<Segment> repaired = new HashSet<>();

    private final LeaderEpochRepair epochRepair;

    /**
     * Whether a recovery first compares the disk with the page cache: after a failure, and if acknowledgements promise
     * the disk, since a process can be killed before it has noted a failed sync.
     */
    private final boolean distrustsCache;

    private boolean hasRecovered;

    /** Whether the log was closed cleanly, and its end confirms that. */
    private boolean isClean;

    private boolean wasCut;

    private boolean hasUnflushedTransactions;

    LogLoader(
            LogOpenOptions options,
            LogFiles files,
            LeaderEpochHistory epochs,
            ProducerStates producers,
            DamageAtStart damage,
            boolean hasFailed,
            long nowMs) {
        this.options = options;
        this.files = files;
        this.epochs = epochs;
        this.producers = producers;
        this.damage = damage;
        this.nowMs = nowMs;
        this.distrustsCache = hasFailed || options.settings().flush().messages() < Long.MAX_VALUE;
        this.epochRepair = new LeaderEpochRepair(options.topicPartition(), epochs, segments, damage);
    }
    /** @param names of the directory's files, without leftovers */
    LoadedLog load(Set<String> names) throws IOException {
        try {
            return loadSegments(names);
        } catch (OverflowedSegmentException e) {
            split(e);
            return load(LeftoverFiles.cleanUp(options.directory()));
        }
    }

    /**
     * Splits a segment whose offsets are too far apart, if all its batches are good.
     */
    private void split(OverflowedSegmentException overflow) throws IOException {
        Segment segment = overflow.segment();
        if (segment.condition().isDamaged()) {
            throw overflow;
        }
        log.warn("[{}] {}; the segment is split", options.topicPartition(), overflow.getMessage());
        damage.beforeShrinking(segment.baseOffset());
        abandon();
        segments.removeAll(segments.all());
        new SegmentSplit(options.directory()).split(overflow);
    }

    private LoadedLog loadSegments(Set<String> names) throws IOException {
        openSegments(names);
        if (!isClean) {
            recover();
        }
        long logEndOffset = findEnd();
        if (logEndOffset < options.logStartOffset()) {
            log.warn(
                    "[{}] the log ends at offset {}, before its log start offset {}; it is emptied and begins there",
                    options.topicPartition(),
                    logEndOffset,
                    options.logStartOffset());
            logEndOffset = restartAt(options.logStartOffset());
        }
        long localStart = Math.max(options.logStartOffset(), segments.first().baseOffset());
        long logStartOffset = options.settings().tiering().enabled() ? options.logStartOffset() : localStart;
        epochs.truncateFromEnd(logEndOffset);
        epochs.truncateFromStart(logStartOffset);
        long end = logEndOffset;
        withRepair(() -> epochRepair.repair(logStartOffset, end));
        loadProducers(logStartOffset, logEndOffset);
        segments.all().forEach(Segment::closeFiles);
        long recoveryPoint = isClean ? logEndOffset : Math.min(options.recoveryPoint(), logEndOffset);
        long claimedEnd = damage.stored().claimedEnd();
        if (logEndOffset < claimedEnd) {
            log.warn(
                    "[{}] the log ends at offset {}, but a checkpoint has {}; it may lack committed records",
                    options.topicPartition(),
                    logEndOffset,
                    claimedEnd);
        }
        return new LoadedLog(
                segments,
                logStartOffset,
                logEndOffset,
                Math.max(recoveryPoint, localStart),
                damage.known(),
                wasCut || logEndOffset < claimedEnd || damage.known().covers(logEndOffset - 1),
                hasUnflushedTransactions);
    }

    /** Closes what a failed {@link #load} had opened. */
    void abandon() {
        segments.all().forEach(Segment::close);
    }

    private void openSegments(Set<String> names) throws IOException {
        Set<Long> bases = new TreeSet<>();
        for (String name : names) {
            if (name.endsWith(SegmentFiles.LOG) && SegmentFiles.baseOffset(name) >= 0) {
                bases.add(SegmentFiles.baseOffset(name));
            }
        }
        LeftoverFiles.deleteOrphanIndexes(options.directory(), names, bases);
        for (long base : bases) {
            boolean hasTxnIndex = names.contains(SegmentFiles.name(base, SegmentFiles.TXN_INDEX));
            segments.add(files.open(base, hasTxnIndex, options.settings(), nowMs));
        }
        damage.onOpened(segments);
        isClean = options.cleanShutdown() && (segments.isEmpty() || endsAsClosed());
        if (!isClean && !segments.isEmpty() && continuesBehindLostEnd()) {
            isClean = true;
            names.add(SegmentFiles.name(segments.active().baseOffset(), SegmentFiles.OFFSET_INDEX));
        }
        checkIndexes(names);
    }

    /** Whether the last batch has the offset and the epoch that other files lead to expect. Reads a few headers. */
    private boolean endsAsClosed() throws IOException {
        Segment last = segments.active();
        try {
            last.findEnd();
            return !damage.hasBadEnd()
                    && damage.stored().wasClosedAt(last.endOffset())
                    && (last.isEmpty()
                            || last.endOffset() <= options.logStartOffset()
                            || last.newestLeaderEpoch() == epochs.epochAt(last.endOffset() - 1));
        } catch (CorruptRecordException e) {
            return false;
        }
    }

    /** If a cleanly closed log has lost its newest records, it goes on behind them, so that no offset is used twice. */
    private boolean continuesBehindLostEnd() throws IOException {
        return options.cleanShutdown() && continuesBehind(damage.findLostEnd(segments.active()));
    }

    private boolean continuesBehind(@Nullable Damage lost) throws IOException {
        if (lost != null) {
            segments.add(files.createClosed(lost.endOffset(), options.settings(), nowMs));
        }
        return lost != null;
    }

    /** Checks the indexes of all segments that a recovery will not read. */
    private void checkIndexes(Set<String> names) throws IOException {
        List<Segment> all = segments.all();
        int toRecover = isClean ? 0 : unflushed().size();
        for (int i = 0; i < all.size() - toRecover; i++) {
            Segment segment = all.get(i);
            String index = SegmentFiles.name(segment.baseOffset(), SegmentFiles.OFFSET_INDEX);
            long nextBase = i + 1 < all.size() ? all.get(i + 1).baseOffset() : Long.MAX_VALUE;
            String flaw = names.contains(index) ? IndexCheck.flawAtStart(segment, nextBase) : index + " is missing";
            if (flaw == null && damage.hasWrongTxnIndex(segment, nextBase)) {
                flaw = SegmentFiles.name(segment.baseOffset(), SegmentFiles.TXN_INDEX) + " has changed or is missing";
            }
            // The indexes of bad batches wait for the repair: they may be all that is left of an aborted transaction.
            if (flaw != null
                    && (segment == segments.active()
                            ? !continuesBehindLostEnd()
                            : !damage.findsBadBatches(segment, nextBase))) {
                log.warn("[{}] the indexes of a segment are rebuilt: {}", options.topicPartition(), flaw);
                rebuildIndexes(segment);
            }
            if (flaw != null) {
                damage.checkTxnIndexAgain(segment, DamageAtStart.endOf(segment, segments));
            }
        }
    }

    /** What a compaction has written is flushed, although the stored recovery point may be older. */
    private List<Segment> unflushed() {
        if (segments.isEmpty()) {
            return List.of();
        }
        long compactedTo =
                options.firstDirtyOffset() <= segments.active().baseOffset() ? options.firstDirtyOffset() : 0;
        return segments.from(Math.max(options.recoveryPoint(), compactedTo));
    }

    private void recover() throws IOException {
        List<Segment> unflushed = unflushed();
        for (int i = 0; i < unflushed.size() && !wasCut; i++) {
            Segment segment = unflushed.get(i);
            if (distrustsCache) {
                segment.rewriteLostPages();
            }
            recover(segment);
            options.progress().onSegment(options.topicPartition(), i + 1, unflushed.size());
        }
        if (!distrustsCache
                && hasUnflushedTransactions
                && options.settings().flush().transactions()) {
            for (Segment segment : unflushed()) { // only their batches have shown that the disk was promised
                segment.rewriteLostPages();
            }
        }
    }

    /** Recovers one segment: its batches, its indexes, and the producers' state from its start on. */
    private void recover(Segment segment) throws IOException {
        ProducerStates before = ProducerStates.open(options.directory(), options.producerExpirationMs());
        recover(segment, before, false);
        before.advanceEndOffset(segment.endOffset());
        ProducerStateRebuild.tryToTakeSnapshot(before, false);
    }

    private void recover(Segment segment, ProducerStates before, boolean isFlushed) throws IOException {
        hasRecovered = true;
        withRepair(() -> rebuild(before, segmentsBefore(segment), options.logStartOffset(), segment.baseOffset()));
        DamageAtStart.Verdict verdict = damage.judge(segment, DamageAtStart.endOf(segment, segments), isFlushed);
        if (verdict.cut() != null
                && segment == segments.active()
                && continuesBehind(damage.findLostEnd(segment, verdict.check()))) {
            verdict = damage.judge(segment, segments.active().baseOffset(), isFlushed);
        }
        long lastOffset = verdict.check().endOffset() - 1;
        if (lastOffset >= segment.baseOffset() && !segment.fits(lastOffset)) {
            throw new OverflowedSegmentException(segment, lastOffset);
        }
        Damage cut = verdict.cut();
        if (verdict.sizeBytes() < segment.sizeBytes()) {
            damage.beforeShrinking(segment.baseOffset());
        }
        if (cut != null) {
            cutAt(segment, cut, verdict);
        }
        Deque<Damage> ahead = new ArrayDeque<>(verdict.staying());
        SegmentRecovery.recover(segment, verdict.sizeBytes(), verdict.skipped(), batch -> {
            passDamage(ahead, batch.lastOffset(), before);
            replay(before, segment, batch);
        });
        passDamage(ahead, Long.MAX_VALUE, before);
        epochRepair.onRecovered(segment, verdict.check().epochs());
    }

    private void passDamage(Deque<Damage> ahead, long offset, ProducerStates before) {
        while (!ahead.isEmpty() && ahead.getFirst().endOffset() <= offset) {
            damage.known().doubtTransactions(before.openTransactions().keySet(), ahead.removeFirst());
        }
    }

    /** Deletes the later segments. What is cut off is kept aside first, if it has good batches or was committed. */
    private void cutAt(Segment segment, Damage cut, DamageAtStart.Verdict verdict) throws IOException {
        List<Segment> from = segments.from(segment.baseOffset());
        List<Segment> behind = List.copyOf(from.subList(1, from.size()));
        String what =
                "the log ends at offset %s, because in segment %s %s; %s bytes of it and %s later segments are removed"
                        .formatted(
                                cut.firstOffset(),
                                segment.baseOffset(),
                                cut.cause(),
                                segment.sizeBytes() - verdict.sizeBytes(),
                                behind.size());
        Path folder = null;
        if (cut.firstOffset() < damage.stored().claimedEnd()
                || verdict.check().endPosition() > verdict.sizeBytes()
                || !behind.stream().allMatch(Segment::isEmpty)) {
            try (LeasedSegments leased = LeasedSegments.of(from)) {
                folder = options.aside()
                        .keep(
                                "At a start, " + what,
                                new CutBytes(leased.all(), verdict.sizeBytes(), cut.firstOffset()));
            } catch (IOException e) {
                log.warn("[{}] cannot keep the end of the log aside: {}", options.topicPartition(), e.toString());
            }
        }
        log.warn("[{}] {}{}", options.topicPartition(), what, folder == null ? "" : ", and kept in " + folder);
        wasCut = true;
        drop(behind);
    }

    private void rebuild(ProducerStates state, List<Segment> from, long logStartOffset, long endOffset)
            throws IOException {
        try (LeasedSegments leased = LeasedSegments.of(from)) {
            ProducerStateRebuild.rebuild(
                    state, leased, damage.known(), logStartOffset, endOffset, mayHaveLostTransactions(), nowMs);
        }
    }

    /** Later snapshots stay: they know what a compaction may have removed from the batches since. */
    private void rebuildIndexes(Segment segment) throws IOException {
        ProducerStates before = ProducerStates.open(options.directory(), options.producerExpirationMs());
        before.ignoreSnapshotsAbove(segment.baseOffset());
        recover(segment, before, true);
    }

    private void loadProducers(long logStartOffset, long logEndOffset) throws IOException {
        withRepair(() -> {
            if (hasRecovered) {
                producers.listSnapshots();
            }
            producers.removeStraySnapshots(
                    segments.all().stream().map(Segment::baseOffset).collect(Collectors.toSet()));
            rebuild(producers, segments.all(), logStartOffset, logEndOffset);
        });
    }

    /** In a tiered log, an open transaction without a local batch has them in the remote store. */
    private boolean mayHaveLostTransactions() {
        return options.isCompacted() && !options.settings().tiering().enabled();
    }

    /** A step that reads segments and can be repeated. */
    private interface ReadStep {
        void run() throws IOException;
    }

    /**
     * Runs a step. If it cannot read a segment, notes its bad batches or else rebuilds its indexes, and
     * runs it again.
     */
    private void withRepair(ReadStep step) throws IOException {
        while (true) {
            try {
                step.run();
                return;
            } catch (DamagedSegmentException e) {
                repair(e);
            }
        }
    }

    private void repair(DamagedSegmentException failure) throws IOException {
        Segment segment = Objects.requireNonNull(segments.floor(failure.baseOffset()));
        if (!repaired.add(segment)) {
            throw failure;
        }
        if (damage.findsBadBatches(segment, DamageAtStart.endOf(segment, segments))) {
            return; // the step skips them now
        }
        log.warn("[{}] the indexes of a segment are rebuilt: {}", options.topicPartition(), failure.getMessage());
        rebuildIndexes(segment);
        Segment next = segments.higher(segment.baseOffset());
        if (next != null) {
            segment.endsAt(next.baseOffset());
        }
    }

    private List<Segment> segmentsBefore(Segment segment) {
        return segments.all().stream()
                .filter(other -> other.baseOffset() < segment.baseOffset())
                .toList();
    }

    private void replay(ProducerStates before, Segment segment, RecordBatch batch) throws IOException {
        // The history was flushed with the records. If it lacks an epoch of those, that may have begun earlier.
        if (batch.partitionLeaderEpoch() > epochs.latestEpoch()
                && !isClean
                && batch.baseOffset() >= options.recoveryPoint()) {
            epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
        }
        hasUnflushedTransactions |= batch.lastOffset() >= options.recoveryPoint()
                && LogFlush.isOfTransaction(options.topicPartition(), batch);
        CompletedTransaction completed = before.replay(batch);
        if (completed != null && completed.aborted()) {
            segment.addAborted(new AbortedTxn(
                    completed.producerId(),
                    completed.firstOffset(),
                    completed.lastOffset(),
                    completed.lastStableOffset()));
        }
    }

    private long findEnd() throws IOException {
        if (segments.isEmpty()) {
            return restartAt(options.logStartOffset());
        }
        List<Segment> all = segments.all();
        for (int i = 0; i + 1 < all.size(); i++) {
            all.get(i).endsAt(all.get(i + 1).baseOffset());
        }
        try {
            segments.active().findEnd();
        } catch (CorruptRecordException e) {
            log.warn(
                    "[{}] the last segment was damaged after a clean shutdown and is recovered: {}",
                    options.topicPartition(),
                    e.getMessage());
            recover(segments.active());
        }
        Segment last = segments.active();
        if (last.condition().isDamaged() && last.endOffset() > last.baseOffset()) {
            segments.add(files.createClosed(last.endOffset(), options.settings(), nowMs));
        }
        return last.endOffset();
    }

    private long restartAt(long offset) throws IOException {
        drop(segments.all());
        epochs.clear();
        producers.truncateFullyAndStartAt(offset);
        segments.add(files.createClosed(offset, options.settings(), nowMs));
        return offset;
    }

    private void drop(List<Segment> removed) throws IOException {
        segments.removeAll(removed);
        for (Segment segment : removed) {
            damage.beforeShrinking(segment.baseOffset());
            Path snapshot = producers.detachSnapshot(segment.baseOffset());
            if (snapshot != null) {
                FileRules.deleteIfExists(snapshot);
            }
        }
        files.delete(removed, List.of(), options.settings());
    }
}
