package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the files of one segment: its batches, its end, and its indexes. Reads by path and changes nothing, so the
 * result counts only if no file was renamed or truncated meanwhile.
 */
public final class SegmentCheck {
    /** So many later segments are searched for a sign of compaction before a gap counts as damage. */
    static final int MAX_SEGMENTS_AHEAD = 8;

    static final String ENDS_EARLY = "its file ends early, or the next one is missing";

    private final SegmentFacts segment;
    private final SegmentReader reader;

    /**
     * What a check has found.
     *
     * @param badBytes ascending, also below the log start
     * @param badIndex indexes are judged only if all batches are good
     * @param showsCompaction whether good batches lack offsets, in them or between them
     * @param endOffset behind its last good batch
     * @param endPosition the same in bytes
     * @param epochs of the good batches
     */
    public record Result(
            List<BadBytes> badBytes,
            @Nullable Damage badIndex,
            boolean showsCompaction,
            long endOffset,
            int endPosition,
            EpochRuns epochs) {
        /** All findings. */
        public List<Damage> damage() {
            return badIndex != null
                    ? List.of(badIndex)
                    : badBytes.stream().map(BadBytes::damage).toList();
        }

        /** The same, with a finding about an index. */
        public Result with(Damage index) {
            return new Result(badBytes, index, showsCompaction, endOffset, endPosition, epochs);
        }

        /** The same, for a segment whose file is known to have been longer. */
        Result cutShort(SegmentFacts segment) {
            if (endOffset >= segment.endOffset()
                    || badBytes.stream().anyMatch(bad -> bad.damage().endOffset() == segment.endOffset())) {
                return this;
            }
            List<BadBytes> all = new ArrayList<>(badBytes);
            all.add(missingFrom(segment, endOffset, endPosition, "its file is shorter than it was"));
            return new Result(List.copyOf(all), null, showsCompaction, endOffset, endPosition, epochs);
        }
    }

    private SegmentCheck(SegmentFacts segment, SegmentReader reader) {
        this.segment = segment;
        this.reader = reader;
    }

    /** Reads the whole segment. */
    public static Result run(SegmentFacts segment, SegmentReader reader) throws IOException {
        return new SegmentCheck(segment, reader).run(true);
    }

    /** As {@link #run}, but judges only so many bytes of the two indexes, because an append may be writing the next. */
    public static Result upTo(SegmentFacts segment, SegmentReader reader, int offsetIndexBytes, int timeIndexBytes)
            throws IOException {
        return new SegmentCheck(segment, reader).run(true, offsetIndexBytes, timeIndexBytes);
    }

    /** As {@link #run}, but does not judge the indexes. They only show where the segment ended. */
    public static Result ofBatches(SegmentFacts segment, SegmentReader reader) throws IOException {
        return new SegmentCheck(segment, reader).run(false);
    }

    private Result run(boolean judgesIndexes) throws IOException {
        return run(judgesIndexes, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    private Result run(boolean judgesIndexes, int offsetIndexBytes, int timeIndexBytes) throws IOException {
        IndexComparison offsets = new OffsetIndexComparison(segment).upTo(offsetIndexBytes);
        IndexComparison times = new TimeIndexComparison(segment, offsets.isEmpty()).upTo(timeIndexBytes);
        List<IndexComparison> indexes = judgesIndexes
                ? List.of(new TxnIndexComparison(segment, reader), offsets, times)
                : List.of(offsets, times);
        Batches batches;
        try (FileChannel channel = reader.open(segment.file(SegmentFiles.LOG))) {
            int size = segment.active() ? segment.sizeBytes() : Math.max(segment.sizeBytes(), sizeOf(channel));
            batches = new Batches(reader.bytesOf(channel, size), segment.baseOffset(), indexes);
            new SegmentWalk(batches.bytes, segment.baseOffset(), segment.endOffset(), segment.witnesses()).run(batches);
            batches.endDamageAt(size, BadBytes.Behind.NOTHING);
        } catch (NoSuchFileException e) {
            if (Files.notExists(segment.directory())) {
                throw e; // the whole replica is lost, or its disk
            }
            return new Result(
                    List.of(missingFrom(segment, segment.baseOffset(), 0, "its file is missing")),
                    null,
                    false,
                    segment.baseOffset(),
                    0,
                    new EpochRuns());
        }
        boolean isWhole = judgesIndexes && batches.bad.isEmpty();
        // A gap alone proves no compaction: the index has to agree with the batches around it.
        boolean showsCompaction =
                batches.isThinned || (batches.hasGap && !(isWhole && offsets.exists() && offsets.result() != null));
        if (batches.offset < segment.endOffset() && segment.endOffset() != SegmentWalk.UNKNOWN_END) {
            boolean isIndexed = !segment.active()
                    && indexes.stream()
                            .anyMatch(index -> index.showsBatchesBehind(batches.offset, batches.endPosition));
            boolean mayEnd = segment.mayEndAt(batches.offset);
            if (!isIndexed && !mayEnd && !showsCompaction) {
                // A replica of a topic that once was compacted may have copied gaps, and know nothing of that
                // compaction.
                showsCompaction = new AdjacentSegments(segment.directory(), segment.witnesses(), reader)
                        .showCompactionBehind(segment.baseOffset(), MAX_SEGMENTS_AHEAD);
            }
            if (isIndexed || !(mayEnd || showsCompaction || batches.hasGap)) {
                batches.bad.add(missingFrom(segment, batches.offset, batches.endPosition, ENDS_EARLY));
            }
        }
        Damage badIndex = isWhole && batches.bad.isEmpty()
                ? indexes.stream()
                        .flatMap(index -> Stream.ofNullable(index.result()))
                        .findFirst()
                        .orElse(null)
                : null;
        return new Result(
                List.copyOf(batches.bad),
                badIndex,
                showsCompaction,
                batches.endOffset,
                batches.endPosition,
                batches.epochs);
    }

    private static BadBytes missingFrom(SegmentFacts segment, long offset, int position, String cause) {
        Damage damage = new Damage(Damage.Kind.RECORDS, segment.baseOffset(), offset, segment.endOffset(), cause);
        return new BadBytes(damage, position, Math.max(position, segment.sizeBytes()), true, BadBytes.Behind.NOTHING);
    }

    private static int sizeOf(FileChannel channel) throws IOException {
        return (int) Math.min(channel.size(), Integer.MAX_VALUE);
    }

    private static final class Batches implements SegmentWalk.Visitor {
        final SegmentBytes bytes;
        final List<BadBytes> bad = new ArrayList<>();
        final EpochRuns epochs = new EpochRuns();
        private final List<IndexComparison> indexes;

        /** Behind the last batch or damage. */
        long offset;

        // Of the last batch.
        long endOffset;
        int endPosition;
        private int epoch = -1;

        boolean isThinned;
        boolean hasGap;

        /** Its bytes end at the next batch. */
        private @Nullable Damage open;

        Batches(SegmentBytes bytes, long baseOffset, List<IndexComparison> indexes) {
            this.bytes = bytes;
            this.offset = baseOffset;
            this.endOffset = baseOffset;
            this.indexes = indexes;
        }

        @Override
        public void onBatch(StoredBatch batch) throws IOException {
            endDamageAt(
                    batch.position(),
                    batch.leaderEpoch() < epoch ? BadBytes.Behind.OLDER_BATCHES : BadBytes.Behind.BATCHES);
            isThinned |= batch.isThinned();
            hasGap |= batch.firstOffset() > offset;
            offset = batch.endOffset();
            endOffset = offset;
            endPosition = batch.endPosition();
            epoch = batch.leaderEpoch();
            epochs.add(batch);
            for (IndexComparison index : indexes) {
                index.onBatch(batch);
            }
        }

        @Override
        public void onDamage(Damage found) {
            open = found;
            offset = found.endOffset();
        }

        void endDamageAt(int position, BadBytes.Behind behind) throws IOException {
            if (open != null) {
                bad.add(new BadBytes(
                        open, endPosition, position, bytes.isTorn(endPosition, position, open.firstOffset()), behind));
                open = null;
            }
        }
    }
}
