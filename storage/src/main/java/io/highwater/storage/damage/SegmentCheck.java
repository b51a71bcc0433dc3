package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks the files of one segment: its batches, its end, and its indexes. Reads by path and changes nothing, so the
 * result counts only if no file was renamed or truncated meanwhile.
 */
public final class SegmentCheck {
    private final SegmentFacts segment;
    private final SegmentReader reader;

    /**
     * What a check has found.
     *
     * @param damage ascending, also below the log start. Indexes are judged only if all batches are good
     * @param showsCompaction whether good batches lack offsets, in them or between them
     * @param endOffset behind its last batch or damage
     */
    public record Result(List<Damage> damage, boolean showsCompaction, long endOffset) {}

    private SegmentCheck(SegmentFacts segment, SegmentReader reader) {
        this.segment = segment;
        this.reader = reader;
    }

    /** Reads the whole segment. */
    public static Result run(SegmentFacts segment, SegmentReader reader) throws IOException {
        SegmentCheck check = new SegmentCheck(segment, reader);
        Result result = check.run();
        // An entry may have been read while it was written.
        boolean isUnsure =
                segment.active() && result.damage.stream().anyMatch(damage -> damage.kind() == Damage.Kind.INDEX);
        return isUnsure ? check.run() : result;
    }

    private Result run() throws IOException {
        IndexComparison offsets = new OffsetIndexComparison(segment);
        IndexComparison times = new TimeIndexComparison(segment, offsets.isEmpty());
        Batches batches =
                new Batches(segment.baseOffset(), List.of(new TxnIndexComparison(segment, reader), offsets, times));
        try (FileChannel channel = reader.open(segment.file(SegmentFiles.LOG))) {
            int size = segment.active() ? segment.sizeBytes() : Math.max(segment.sizeBytes(), sizeOf(channel));
            new SegmentWalk(reader.bytesOf(channel, size), segment.baseOffset(), segment.endOffset(), segment.epochs())
                    .run(batches);
        } catch (NoSuchFileException e) {
            if (Files.notExists(segment.directory())) {
                throw e; // the whole replica is lost, or its disk
            }
            return new Result(
                    List.of(missingFrom(segment.baseOffset(), "its file is missing")), false, segment.endOffset());
        }
        if (lacksEnd(batches)) {
            batches.damage.add(missingFrom(batches.endOffset, "its file ends early, or the next one is missing"));
        }
        if (batches.damage.isEmpty()) {
            batches.indexes.stream()
                    .flatMap(index -> Stream.ofNullable(index.result()))
                    .findFirst()
                    .ifPresent(batches.damage::add);
        }
        return new Result(List.copyOf(batches.damage), batches.showsCompaction, batches.endOffset);
    }

    /**
     * A replica of a topic that once was compacted may have copied gaps, and know nothing of that compaction. Then other
     * offsets near the gap are missing too.
     */
    private boolean lacksEnd(Batches batches) throws IOException {
        if (segment.endOffset() == SegmentWalk.UNKNOWN_END) {
            return false;
        }
        if (!segment.active() && batches.indexes.stream().anyMatch(index -> index.endsFrom(batches.endOffset))) {
            return true;
        }
        if (segment.mayEndAt(batches.endOffset)) {
            return false;
        }
        batches.showsCompaction = batches.showsCompaction || nextShowsCompaction();
        return !batches.showsCompaction;
    }

    private boolean nextShowsCompaction() throws IOException {
        Batches next = new Batches(segment.endOffset(), List.of());
        try (FileChannel channel =
                reader.open(SegmentFiles.file(segment.directory(), segment.endOffset(), SegmentFiles.LOG))) {
            new SegmentWalk(
                            reader.bytesOf(channel, sizeOf(channel)),
                            segment.endOffset(),
                            SegmentWalk.UNKNOWN_END,
                            List.of())
                    .run(next);
            return next.showsCompaction;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private Damage missingFrom(long offset, String cause) {
        return new Damage(Damage.Kind.RECORDS, segment.baseOffset(), offset, segment.endOffset(), cause);
    }

    private static int sizeOf(FileChannel channel) throws IOException {
        return (int) Math.min(channel.size(), Integer.MAX_VALUE);
    }

    private static final class Batches implements SegmentWalk.Visitor {
        final List<IndexComparison> indexes;
        final List<Damage> damage = new ArrayList<>();
        long endOffset;
        boolean showsCompaction;

        Batches(long baseOffset, List<IndexComparison> indexes) {
            this.endOffset = baseOffset;
            this.indexes = indexes;
        }

        @Override
        public void onBatch(StoredBatch batch) throws IOException {
            showsCompaction |=
                    endOffset + (batch.standsForLoss() ? batch.offsetCount() : batch.recordCount()) < batch.endOffset();
            endOffset = batch.endOffset();
            for (IndexComparison index : indexes) {
                index.onBatch(batch);
            }
        }

        @Override
        public void onDamage(Damage found) {
            damage.add(found);
            endOffset = found.endOffset();
        }
    }
}
