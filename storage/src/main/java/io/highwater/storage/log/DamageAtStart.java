package io.highwater.storage.log;

import io.highwater.storage.damage.BadBytes;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.EpochRuns;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.damage.LogEvidence;
import io.highwater.storage.damage.SegmentCheck;
import io.highwater.storage.damage.SegmentFacts;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.TxnIndexChecksum;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns what {@link LogEvidence} finds into the known damage of a log that is opened. A missing file moves neither end of the
 * log. Reads a segment only if something is wrong with it, or if it is recovered anyway.
 */
final class DamageAtStart {
    private static final Logger log = LoggerFactory.getLogger(DamageAtStart.class);

    /** With a shorter delay, a crash can come after the files of a deleted segment are gone, and before the epochs follow. */
    private static final long MIN_DELETE_DELAY_MS = 30_000;

    private final LogOpenOptions options;
    private final KnownDamage known;
    private final LogEvidence stored;
    private final NavigableSet<Long> missing;
    private final SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);

    /** Whether the stored damage has led to bad bytes behind the last good batch of the log. */
    private boolean hasBadEnd;

    /**
     * What a recovery makes of a segment.
     *
     * @param check of its batches
     * @param staying the damage that stays in it, ascending
     * @param skipped the bytes of that damage: the end of each range, by its first position
     * @param sizeBytes that stay
     * @param cut where the log ends; null if not here
     */
    record Verdict(
            SegmentCheck.Result check,
            List<Damage> staying,
            Map<Integer, Integer> skipped,
            int sizeBytes,
            @Nullable Damage cut) {}

    /** @param names of the directory's files, with leftovers */
    DamageAtStart(LogOpenOptions options, LeaderEpochHistory epochs, Set<String> names) throws IOException {
        this.options = options;
        this.known = KnownDamage.open(options.directory(), names);
        this.stored = new LogEvidence(
                options.directory(), names, options.stored(), epochs.entries(), known, options.leaderEpoch());
        this.missing = stored.missingSegments(
                options.cleanShutdown() || options.settings().retention().fileDeleteDelayMs() >= MIN_DELETE_DELAY_MS);
    }

    KnownDamage known() {
        return known;
    }

    boolean hasBadEnd() {
        return hasBadEnd;
    }

    LogEvidence stored() {
        return stored;
    }

    /** The options without what one checkpoint alone claims. Records that wrongly count as compacted would outlive their tombstones. */
    LogOpenOptions confirmedOptions() {
        String doubt = stored.doubtAboutStart();
        if (doubt != null) {
            log.warn("[{}] {}; the lower offset counts", options.topicPartition(), doubt);
        }
        long firstDirty = options.firstDirtyOffset();
        if (firstDirty > 0 && (!known.knowsRemovals() || (known.gapsBelow() > 0 && known.gapsBelow() < firstDirty))) {
            known.noteRemovalsBelow(firstDirty); // Kafka or an older release has compacted it, and noted no removals
        }
        if (known.gapsBelow() > 0 && known.gapsBelow() < firstDirty) {
            log.warn(
                    "[{}] cleaner-offset-checkpoint has the offset {}, but no compaction is known behind {}; the lower offset counts",
                    options.topicPartition(),
                    firstDirty,
                    known.gapsBelow());
            firstDirty = known.gapsBelow();
        }
        return options.with(stored.logStartOffset(), firstDirty);
    }

    /** Puts a few zeros in the place of each missing file, which every check finds again, and adds its name. */
    void replaceMissingFiles(Set<String> names) throws IOException {
        for (long base : missing) {
            String name = SegmentFiles.name(base, SegmentFiles.LOG);
            Path file = Files.write(
                    options.directory().resolve(name), new byte[BatchHeader.SIZE], StandardOpenOption.CREATE_NEW);
            Optional<String> next = names.stream()
                    .filter(other -> other.endsWith(SegmentFiles.LOG) && other.compareTo(name) > 0)
                    .min(Comparator.naturalOrder());
            if (next.isPresent()) { // or retention would take it for new
                Files.setLastModifiedTime(file, Files.getLastModifiedTime(file.resolveSibling(next.get())));
            }
            names.add(name);
        }
    }

    /** The flushed records that the last segment has lost, which then are known damage; null if none. */
    @Nullable
    Damage findLostEnd(Segment last) throws IOException {
        return findLostEnd(last, check(last, SegmentWalk.UNKNOWN_END, false));
    }

    /** The same, for a segment that was just checked. */
    @Nullable
    Damage findLostEnd(Segment last, SegmentCheck.Result check) throws IOException {
        Damage lost = stored.lostEnd(last.baseOffset(), check);
        if (lost != null) {
            add(last, lost);
            findsBadBatches(last, lost.endOffset());
        }
        return lost;
    }

    /** Compares the stored damage with the segments, and marks those that are damaged. */
    void onOpened(SegmentList segments) throws IOException {
        confirmKnown(segments);
        for (long base : stored.shortenedSegments()) {
            Segment next = segments.higher(base);
            Segment segment = segments.floor(base);
            if (next != null && segment != null) {
                findsBadBatches(segment, next.baseOffset());
            }
        }
        for (long base : missing.headSet(options.cleanShutdown() ? Long.MAX_VALUE : options.recoveryPoint())) {
            Segment next = segments.higher(base);
            if (next != null) {
                findsBadBatches(Objects.requireNonNull(segments.floor(base)), next.baseOffset());
            }
        }
    }

    /** The start is about to cut or remove files of this segment. What the sizes have shown is stored first. */
    void beforeShrinking(long baseOffset) throws IOException {
        if (!known.isEmpty()) {
            LogChecks.store(options.topicPartition(), known);
        }
        known.forgetSizes(baseOffset, baseOffset);
    }

    /** Whether its transaction index is not the one that was noted, and the batches do not confirm it either. */
    boolean hasWrongTxnIndex(Segment segment, long endOffset) throws IOException {
        return TxnIndexChecksum.differs(known.txnIndexes(), segment, endOffset)
                && (options.settings().tiering().enabled() // then a transaction may begin in the remote store
                        || !check(segment, endOffset, true).damage().isEmpty());
    }

    /** An index was wrong, and has been rebuilt if the batches are good. That has used a snapshot, which may be wrong too. */
    void checkTxnIndexAgain(Segment segment, long endOffset) throws IOException {
        if (TxnIndexChecksum.differs(known.txnIndexes(), segment, endOffset)) {
            SegmentCheck.Result result = check(segment, endOffset, true);
            Damage found = result.badBytes().isEmpty()
                    ? result.badIndex()
                    : TxnIndexChecksum.doubt(
                            new SegmentFacts(
                                    options.directory(),
                                    segment.baseOffset(),
                                    endOffset,
                                    segment.sizeBytes(),
                                    false,
                                    options.logStartOffset(),
                                    Long.MAX_VALUE,
                                    List.of()),
                            reader);
            if (found != null) {
                known.widen(found);
            }
        }
    }

    /** Checks a segment; returns whether batches are bad or missing, which then is known damage. */
    boolean findsBadBatches(Segment segment, long endOffset) throws IOException {
        List<BadBytes> bad = check(segment, endOffset, false).badBytes();
        bad.forEach(bytes -> add(segment, bytes.damage()));
        return !bad.isEmpty();
    }

    /**
     * Checks a segment before its indexes are rebuilt. The damage that stays is stored, since they may be its only proof.
     *
     * @param isFlushed whether no crash can have touched it
     */
    Verdict judge(Segment segment, long endOffset, boolean isFlushed) throws IOException {
        SegmentCheck.Result check = check(segment, endOffset, false);
        List<Damage> staying = new ArrayList<>();
        Map<Integer, Integer> skipped = new HashMap<>();
        int sizeBytes = check.endPosition();
        Damage cut = null;
        for (BadBytes bad : check.badBytes()) {
            if (bad.damage().isEmpty() && bad.behind() == BadBytes.Behind.NOTHING) {
                break; // no offset is lost with these bytes
            }
            Damage stays = isFlushed && bad.damage().endOffset() != SegmentWalk.UNKNOWN_END
                    ? bad.damage()
                    : stored.staying(bad, reader);
            if (stays == null) {
                cut = bad.damage();
                sizeBytes = bad.position();
                break;
            }
            add(segment, stays);
            staying.add(stays);
            skipped.put(bad.position(), bad.endPosition());
            sizeBytes = Math.max(sizeBytes, bad.endPosition());
        }
        if (!staying.isEmpty()) {
            LogChecks.store(options.topicPartition(), known);
        }
        return new Verdict(check, staying, skipped, sizeBytes, cut);
    }

    /** The epochs of a segment's good batches. */
    EpochRuns epochsOf(Segment segment, SegmentList segments) throws IOException {
        return check(segment, endOf(segment, segments), false).epochs();
    }

    /** The base offset of the next segment, if there is one. */
    static long endOf(Segment segment, SegmentList segments) {
        Segment next = segments.higher(segment.baseOffset());
        return next == null ? SegmentWalk.UNKNOWN_END : next.baseOffset();
    }

    private void add(Segment segment, Damage damage) {
        segment.condition().markDamaged();
        Damage named = missing.contains(segment.baseOffset())
                ? new Damage(
                        damage.kind(),
                        damage.segmentBaseOffset(),
                        damage.firstOffset(),
                        damage.endOffset(),
                        "its file is missing")
                : damage;
        known.add(damage.isLeftByCrash() ? named.leftByCrash() : named);
    }

    /**
     * The stored damage only says where to look. Its file may be wrong itself, and the segments may have been restored
     * meanwhile, or repaired just before a crash.
     */
    private void confirmKnown(SegmentList segments) throws IOException {
        List<Damage> listed = known.forgetAll();
        if (listed.isEmpty()) {
            return;
        }
        for (Segment segment : segments.all()) {
            List<Damage> here = listed.stream()
                    .filter(damage -> damage.segmentBaseOffset() == segment.baseOffset()
                            || (damage.kind() == Damage.Kind.RECORDS
                                    && segments.floor(damage.firstOffset()) == segment))
                    .toList();
            if (!here.isEmpty()) {
                confirm(here, segment, endOf(segment, segments));
            }
        }
    }

    private void confirm(List<Damage> listed, Segment segment, long endOffset) throws IOException {
        SegmentCheck.Result check = check(segment, endOffset, true);
        List<Damage> records = listed.stream()
                .filter(damage -> damage.kind() == Damage.Kind.RECORDS)
                .toList();
        for (BadBytes bad : check.badBytes()) {
            Damage found = bad.damage();

            List<Damage> same = records.stream()
                    .filter(damage ->
                            damage.firstOffset() <= found.endOffset() && damage.endOffset() >= found.firstOffset())
                    .toList();
            if (found.endOffset() == SegmentWalk.UNKNOWN_END) {
                hasBadEnd = true;
                same.stream()
                        .flatMap(damage ->
                                Stream.ofNullable(damage.within(found.firstOffset(), options.recoveryPoint())))
                        .forEach(damage -> add(segment, damage));
            } else if (!same.isEmpty() || found.endOffset() <= options.recoveryPoint()) {
                add(
                        segment,
                        !same.isEmpty() && same.stream().allMatch(Damage::isLeftByCrash) ? found.leftByCrash() : found);
            }
        }
        for (Damage damage : records) {
            // No batch contradicts a lost end, and in a compacted log nothing else may show it any more.
            if (damage.endOffset() == endOffset
                    && damage.firstOffset() >= check.endOffset()
                    && damage.firstOffset() < endOffset
                    && damage.segmentBaseOffset() == segment.baseOffset()) {
                add(segment, damage);
            }
        }
        if (!check.damage().isEmpty() || segment.condition().isDamaged()) {
            listed.stream()
                    .filter(damage -> damage.kind() == Damage.Kind.INDEX && damage.firstOffset() < damage.endOffset())
                    .forEach(known::add);
        }
    }

    private SegmentCheck.Result check(Segment segment, long endOffset, boolean judgesIndexes) throws IOException {
        SegmentCheck.Result result = stored.check(segment.baseOffset(), endOffset, judgesIndexes, reader);
        boolean isLast = endOffset == SegmentWalk.UNKNOWN_END;
        if (result.showsCompaction() && (isLast || !options.isCompacted())) {
            known.allowGapsBelow(isLast ? result.endOffset() : endOffset);
        }
        return result;
    }
}
