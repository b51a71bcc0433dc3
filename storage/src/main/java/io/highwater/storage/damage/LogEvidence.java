package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What the files around the batches prove about a log that is not open: where it starts and ends, which segments it had,
 * and which damage is more than a crash leaves. A start and {@link StoppedLogCheck} both ask here, so they agree. Nothing
 * is condemned on the word of one file. Changes no file. For one thread.
 */
public final class LogEvidence {
    private static final String SNAPSHOT = ".snapshot";

    private final Path directory;
    private final Set<String> names;
    private final StoredOffsets stored;
    private final List<LeaderEpoch> history;
    private final KnownDamage known;
    private final int leaderEpoch;
    private final NavigableSet<Long> present;

    /** The segments whose files are shorter than their {@link SegmentSizes}, or gone. */
    private final NavigableSet<Long> shortened = new TreeSet<>();

    /** A clean close takes one at the log end. -1 if there is none. */
    private final long newestSnapshot;

    private final long logStartOffset;

    /** Whether a segment that was checked has shown that the log once was compacted. */
    private boolean showsCompaction;

    /**
     * Reads no batch, unless nothing else confirms the log start.
     *
     * @param names of all files in the directory, before leftovers are removed
     * @param leaderEpoch the partition's current one; {@link Integer#MAX_VALUE} if it is not known
     */
    public LogEvidence(
            Path directory,
            Set<String> names,
            StoredOffsets stored,
            List<LeaderEpoch> history,
            KnownDamage known,
            int leaderEpoch)
            throws IOException {
        this.directory = directory;
        this.names = Set.copyOf(names);
        this.stored = stored;
        this.history = history;
        this.known = known;
        this.leaderEpoch = leaderEpoch;
        this.present = AdjacentSegments.baseOffsetsAmong(names);
        this.newestSnapshot = newest(SNAPSHOT);
        this.logStartOffset = confirmedStart();
        known.sizes().forEach((base, sizeBytes) -> {
            if (sizeOf(base) < sizeBytes) {
                shortened.add(base);
            }
        });
    }

    /** The base offsets of the segments that have lost bytes since their sizes were noted. */
    public List<Long> shortenedSegments() {
        return shortened.stream().filter(present::contains).toList();
    }

    /** The stored log start if a second file confirms it; otherwise the lower offset that this file has. */
    public long logStartOffset() {
        return logStartOffset;
    }

    /** Why {@link #logStartOffset} is not the stored one; null if it is. */
    public @Nullable String doubtAboutStart() {
        return logStartOffset == stored.logStartOffset()
                ? null
                : "log-start-offset-checkpoint has the offset " + stored.logStartOffset() + ", but "
                        + (history.isEmpty()
                                ? "no other file shows that the log reached it"
                                : "the leader epochs begin at " + logStartOffset);
    }

    /**
     * The base offsets of the segments whose file of batches is gone.
     *
     * @param isHistoryCurrent whether its start has followed all deletions; otherwise the log may begin later
     */
    public NavigableSet<Long> missingSegments(boolean isHistoryCurrent) throws IOException {
        long start = Math.max(
                stored.logStartOffset(), history.isEmpty() ? 0 : history.get(0).startOffset());
        NavigableSet<Long> missing = new TreeSet<>(MissingSegments.among(
                directory,
                names,
                shortened,
                start,
                stored.recoveryPoint(),
                isHistoryCurrent && !history.isEmpty() && !stored.mayBeTiered()));
        boolean hasNoSegment = missing.isEmpty() && names.stream().noneMatch(name -> name.contains(SegmentFiles.LOG));
        if (hasNoSegment && !stored.mayBeTiered() && provenEnd(start) > start) {
            missing.add(start);
        }
        return missing;
    }

    /**
     * Where two files show that a cleanly closed log ended; {@code endOffset} if they show nothing behind that.
     */
    public long provenEnd(long endOffset) {
        if (!stored.cleanShutdown()) {
            return endOffset;
        }
        long orphan = Math.max(newest(SegmentFiles.OFFSET_INDEX), newest(SegmentFiles.TIME_INDEX));
        long orphanEnd = present.contains(orphan) ? 0 : orphan + 1;
        long[] ends = {stored.recoveryPoint(), stored.highWatermark(), newestSnapshot, orphanEnd};
        Arrays.sort(ends);
        long confirmed = ends[ends.length - 2];
        // An index shows that its segment is lost, but not where that ended. No log may end inside a batch.
        long end = confirmed == orphanEnd ? ends[ends.length - 1] : confirmed;
        return confirmed > endOffset ? Math.max(end, stored.recoveryPoint()) : endOffset;
    }

    /** The end that the log should have reached by the word of one file. */
    public long claimedEnd() {
        return Math.max(stored.highWatermark(), stored.cleanShutdown() ? stored.recoveryPoint() : 0);
    }

    /** Whether a second file confirms the mark of a clean shutdown for a log that ends here. */
    public boolean wasClosedAt(long endOffset) {
        return stored.cleanShutdown()
                && (endOffset == stored.recoveryPoint() || endOffset == newestSnapshot)
                && provenEnd(endOffset) == endOffset;
    }

    /**
     * Checks a segment.
     *
     * @param endOffset the base offset of the next one, or {@link SegmentWalk#UNKNOWN_END}
     * @param judgesIndexes false if they will be rebuilt anyway
     */
    public SegmentCheck.Result check(long baseOffset, long endOffset, boolean judgesIndexes, SegmentReader reader)
            throws IOException {
        boolean isLast = endOffset == SegmentWalk.UNKNOWN_END;
        long sizeBytes = sizeOf(baseOffset);
        // No compaction has written a segment that was not even flushed.
        boolean mayBeCompacted =
                (stored.compacted() || showsCompaction) && (isLast || !isFreshlyRolled(baseOffset, endOffset));

        SegmentFacts facts = new SegmentFacts(
                directory,
                baseOffset,
                endOffset,
                (int) Math.min(sizeBytes, Integer.MAX_VALUE),
                isLast,
                logStartOffset,
                mayBeCompacted ? Long.MAX_VALUE : known.gapsBelow(),
                witnesses());
        SegmentCheck.Result result =
                judgesIndexes ? SegmentCheck.run(facts, reader) : SegmentCheck.ofBatches(facts, reader);
        showsCompaction |= result.showsCompaction();
        boolean isShortened = shortened.contains(baseOffset) && present.contains(baseOffset);
        return isShortened && !isLast ? result.cutShort(facts) : result;
    }

    /** The flushed records that the last segment has lost; null if none. The log goes on behind them. */
    public @Nullable Damage lostEnd(long baseOffset, SegmentCheck.Result last) {
        long offset = last.endOffset();
        BadBytes tail = last.badBytes().stream()
                .filter(bad -> bad.behind() == BadBytes.Behind.NOTHING)
                .findAny()
                .orElse(null);
        long end = provenEnd(offset);
        if (tail == null && end <= known.gapsBelow() && last.endPosition() > 0) {
            return null; // a truncation may have ended the log in a gap
        }
        // After a crash, a short or zeroed file may be a truncation that the checkpoints have missed.
        if (tail != null && (known.covers(offset) || (!tail.isTorn() && stored.highWatermark() > offset))) {
            end = Math.max(end, stored.recoveryPoint());
        }
        String cause = tail == null ? SegmentCheck.ENDS_EARLY : tail.damage().cause();
        return end > offset ? new Damage(Damage.Kind.RECORDS, baseOffset, offset, end, cause) : null;
    }

    /** The damage as which bad bytes stay in a log that is recovered; null if the log ends before them. */
    public @Nullable Damage staying(BadBytes bad, SegmentReader reader) throws IOException {
        Damage damage = bad.damage();
        long base = damage.segmentBaseOffset();
        if (damage.endOffset() == SegmentWalk.UNKNOWN_END) {
            return null;
        }
        if (damage.endOffset() <= Math.max(stored.recoveryPoint(), logStartOffset)
                || known.covers(damage.firstOffset())) {
            return damage;
        }
        boolean hasBatchesBehind = switch (bad.behind()) {
            case BATCHES -> true;
            case OLDER_BATCHES -> damage.firstOffset() < Math.max(stored.recoveryPoint(), stored.highWatermark());
            case NOTHING -> new AdjacentSegments(directory, witnesses(), reader).haveBatchBehind(base);
        };
        if (!hasBatchesBehind) {
            return null;
        }
        if (!bad.isTorn() || damage.firstOffset() < stored.recoveryPoint()) {
            return damage;
        }
        // Without a recovery point, a segment may have been missing for years.
        boolean mayBeOld = stored.recoveryPoint() == 0 && bad.behind() == BadBytes.Behind.NOTHING && !isUntrimmed(base);
        if (mayBeOld) {
            return damage;
        }
        return damage.firstOffset() < stored.highWatermark() ? damage.leftByCrash() : null;
    }

    /** 0 if the file is missing. */
    private long sizeOf(long baseOffset) {
        return SegmentFiles.file(directory, baseOffset, SegmentFiles.LOG)
                .toFile()
                .length();
    }

    private Witnesses witnesses() {
        List<Long> ends = List.of(stored.recoveryPoint(), stored.highWatermark(), newestSnapshot);
        return new Witnesses(directory, history, leaderEpoch, known.gapsBelow(), ends);
    }

    private boolean isFreshlyRolled(long baseOffset, long endOffset) throws IOException {
        return stored.recoveryPoint() > 0 && endOffset > stored.recoveryPoint() && isUntrimmed(baseOffset);
    }

    /** Indexes are trimmed soon after a roll. */
    private boolean isUntrimmed(long baseOffset) throws IOException {
        return AdjacentSegments.lastIndexEntry(directory, baseOffset).orElse(-1) == 0;
    }

    private long confirmedStart() throws IOException {
        long start = stored.logStartOffset();
        if (present.isEmpty() || (start <= present.first() && !stored.mayBeTiered())) {
            return start; // it hides no record
        }
        if (!history.isEmpty()) {
            return Math.min(start, history.get(0).startOffset());
        }
        long reached = LongStream.of(
                        stored.recoveryPoint(),
                        stored.highWatermark(),
                        newestSnapshot,
                        present.last(),
                        known.gapsBelow())
                .max()
                .orElseThrow();
        return start <= reached || start <= MissingSegments.endOf(directory, present.last()) ? start : 0;
    }

    private long newest(String kind) {
        return names.stream()
                .filter(name -> name.endsWith(kind))
                .mapToLong(SegmentFiles::baseOffset)
                .max()
                .orElse(-1);
    }
}
