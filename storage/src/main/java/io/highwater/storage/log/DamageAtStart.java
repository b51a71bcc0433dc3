package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.damage.MissingSegments;
import io.highwater.storage.damage.SegmentBytes;
import io.highwater.storage.damage.SegmentCheck;
import io.highwater.storage.damage.SegmentFacts;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Tells damage from what a crash leaves, while a log is opened. Flushed records are never cut off because bytes before
 * them are bad, and a missing file moves neither end of the log: that becomes known damage. Reads a segment only if
 * something is wrong with it, or if it is recovered anyway.
 */
final class DamageAtStart {
    /** With a shorter delay, a crash can come after the files of a deleted segment are gone, and before the epochs follow. */
    private static final long MIN_DELETE_DELAY_MS = 30_000;

    private final LogOpenOptions options;
    private final LeaderEpochHistory epochs;
    private final KnownDamage known;
    private final long flushedOffset;
    private final NavigableSet<Long> missing;

    /** @param names of the directory's files, with leftovers */
    DamageAtStart(LogOpenOptions options, LeaderEpochHistory epochs, Set<String> names) throws IOException {
        this.options = options;
        this.epochs = epochs;
        this.known = KnownDamage.open(options.directory(), names);
        this.flushedOffset = options.recoveryPoint();
        boolean isCurrent =
                options.cleanShutdown() || options.settings().retention().fileDeleteDelayMs() >= MIN_DELETE_DELAY_MS;
        LogSettings.Tiering tiering = options.settings().tiering();
        boolean mayBeTiered = tiering.enabled() || tiering.deleteOnDisable(); // then it begins before its files
        List<LeaderEpoch> history = epochs.entries();
        long start = Math.max(
                options.logStartOffset(), history.isEmpty() ? 0 : history.get(0).startOffset());
        this.missing = MissingSegments.among(
                options.directory(), names, start, flushedOffset, isCurrent && !history.isEmpty() && !mayBeTiered);
    }

    KnownDamage known() {
        return known;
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

    /**
     * Whether the last segment has lost records since the log was closed cleanly at its recovery point. The log then goes
     * on there, with a new segment.
     *
     * @param newestSnapshot which a clean close takes at the log end; it confirms the checkpoint
     */
    boolean hasLostItsEnd(Segment last, @Nullable Long newestSnapshot) throws IOException {
        if (!options.cleanShutdown()
                || !Objects.equals(newestSnapshot, flushedOffset)
                || flushedOffset <= last.baseOffset()
                || endsAt(last, flushedOffset)) {
            return false;
        }
        return check(last, flushedOffset).stream()
                        .anyMatch(damage -> damage.kind() == Damage.Kind.RECORDS && !damage.isEmpty())
                && findsBadBatches(last, flushedOffset);
    }

    /** Marks the segments that are known to be damaged. */
    void onOpened(SegmentList segments) throws IOException {
        forgetWhatIsMended(segments);
        for (long base : missing) {
            Segment next = segments.higher(base);
            if (next != null) {
                findsBadBatches(Objects.requireNonNull(segments.floor(base)), next.baseOffset());
            }
        }
        known.list().stream()
                .filter(damage -> damage.kind() == Damage.Kind.RECORDS)
                .flatMap(damage -> Stream.ofNullable(segments.floor(damage.segmentBaseOffset())))
                .forEach(segment -> segment.condition().markDamaged());
    }

    /** Whether it had a transaction index at the last clean close, has none now, and needs one. */
    boolean hasLostTxnIndex(Segment segment, long endOffset) throws IOException {
        return !segment.condition().hasAborted()
                && Collections.binarySearch(known.txnIndexes(), segment.baseOffset()) >= 0
                && !check(segment, endOffset).isEmpty();
    }

    /** Checks a segment; returns whether batches are bad or missing, which then is known damage. */
    boolean findsBadBatches(Segment segment, long endOffset) throws IOException {
        List<Damage> bad = check(segment, endOffset).stream()
                .filter(damage -> damage.kind() == Damage.Kind.RECORDS)
                .toList();
        bad.forEach(damage -> add(segment, damage));
        return !bad.isEmpty();
    }

    /**
     * The bad bytes at which a recovery must not end the log, because they had been flushed or are known damage.
     *
     * @return where each range ends, by the position at which it begins
     */
    Map<Integer, Integer> badBytesToKeep(Segment segment, long endOffset) throws IOException {
        if (segment.baseOffset() >= flushedOffset && !segment.condition().isDamaged()) {
            return Map.of();
        }
        KeptBytes kept = new KeptBytes(segment);
        try (SegmentLease lease = Objects.requireNonNull(segment.lease())) {
            new SegmentWalk(SegmentBytes.of(lease, lease.sizeBytes()), segment.baseOffset(), endOffset, List.of())
                    .run(kept);
        }
        return kept.ranges;
    }

    private final class KeptBytes implements SegmentWalk.Visitor {
        final Map<Integer, Integer> ranges = new HashMap<>();
        private final Segment segment;
        private int goodUpTo;

        KeptBytes(Segment segment) {
            this.segment = segment;
        }

        @Override
        public void onBatch(StoredBatch batch) {
            ranges.replace(goodUpTo, batch.position());
            goodUpTo = batch.endPosition();
        }

        @Override
        public void onDamage(Damage damage) {
            if (damage.endOffset() != SegmentWalk.UNKNOWN_END
                    && (damage.endOffset() <= flushedOffset || known.covers(damage.firstOffset()))) {
                ranges.put(goodUpTo, segment.sizeBytes());
                add(segment, damage);
            }
        }
    }

    private void add(Segment segment, Damage damage) {
        segment.condition().markDamaged();
        String cause = missing.contains(segment.baseOffset()) ? "its file is missing" : damage.cause();
        known.add(
                new Damage(damage.kind(), damage.segmentBaseOffset(), damage.firstOffset(), damage.endOffset(), cause));
    }

    /** The files may have been restored meanwhile, or repaired just before a crash. */
    private void forgetWhatIsMended(SegmentList segments) throws IOException {
        Map<Segment, SegmentCheck.Result> results = new HashMap<>();
        for (Damage damage : known.list()) {
            Segment segment = segments.floor(damage.segmentBaseOffset());
            if (segment == null) {
                continue;
            }
            SegmentCheck.Result result = results.get(segment);
            if (result == null) {
                result = check(segment, endOf(segment, segments), epochs.entries());
                results.put(segment, result);
            }
            if (result.damage().isEmpty()
                    && (result.endOffset() > damage.firstOffset()
                            || damage.firstOffset() >= endOf(segment, segments))) {
                known.remove(damage);
            }
        }
    }

    /** The base offset of the next segment, if there is one. */
    static long endOf(Segment segment, SegmentList segments) {
        Segment next = segments.higher(segment.baseOffset());
        return next == null ? SegmentWalk.UNKNOWN_END : next.baseOffset();
    }

    /** Without epochs: the history may lack the newest ones. */
    private List<Damage> check(Segment segment, long endOffset) throws IOException {
        return check(segment, endOffset, List.of()).damage();
    }

    private SegmentCheck.Result check(Segment segment, long endOffset, List<LeaderEpoch> history) throws IOException {
        boolean active = endOffset == SegmentWalk.UNKNOWN_END;
        long gapsBelow = options.isCompacted() ? Long.MAX_VALUE : known.gapsBelow();
        SegmentFacts facts = new SegmentFacts(
                options.directory(),
                segment.baseOffset(),
                endOffset,
                segment.sizeBytes(),
                active,
                options.logStartOffset(),
                gapsBelow,
                history);
        SegmentCheck.Result result = SegmentCheck.run(facts, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        if (result.showsCompaction() && !active && gapsBelow < endOffset) {
            known.allowGapsBelow(endOffset);
        }
        return result;
    }

    private static boolean endsAt(Segment last, long offset) throws IOException {
        try {
            last.findEnd();
            return last.endOffset() == offset;
        } catch (CorruptRecordException e) {
            return false;
        }
    }
}
