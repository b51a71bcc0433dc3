package io.highwater.storage.damage;

import io.highwater.storage.producer.SnapshotTransactions;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the transactions began that reach into a segment. Its snapshot of producers tells, but that may be missing, or
 * older than a compaction. So where it does not confirm the index, the earlier segments are read.
 */
final class EarlierTransactions {
    private static final long NONE = Long.MAX_VALUE;
    private static final Start UNKNOWN = new Start(0, NONE);

    private final SegmentFacts segment;
    private final SegmentReader reader;
    private final @Nullable Map<Long, Long> snapshot;

    /** By producer id, from the batches at and behind {@link #readFrom}. */
    private final Map<Long, Start> found = new HashMap<>();

    private long readFrom = NONE;
    private boolean isUnreadable;

    /**
     * The beginning of a transaction.
     *
     * @param earliest an entry that began before it would hide committed records
     * @param firstRecord an entry that began behind it would show aborted ones; {@link Long#MAX_VALUE} if the earlier
     *     segments have no record of the transaction
     */
    record Start(long earliest, long firstRecord) {}

    EarlierTransactions(SegmentFacts segment, SegmentReader reader) throws IOException {
        this.segment = segment;
        this.reader = reader;
        this.snapshot = SnapshotTransactions.read(segment.directory(), segment.baseOffset());
    }

    /** The first offsets of the open transactions by producer id, if the snapshot is right. */
    Map<Long, Long> supposedlyOpen() {
        return Objects.requireNonNullElse(snapshot, Map.of());
    }

    /** @param indexed where the index lets the producer's transaction begin */
    Start startOf(long producerId, long indexed) throws IOException {
        long base = segment.baseOffset();
        long stored = supposedlyOpen().getOrDefault(producerId, base);
        if (snapshot != null && (segment.gapsBelow() == 0 || stored == Math.min(indexed, base))) {
            return new Start(stored, stored < base && stored >= segment.logStartOffset() ? stored : NONE);
        }
        long from = Math.min(Math.min(stored, indexed), base - 1);
        if (from < readFrom) {
            read(from);
        }
        return isUnreadable ? UNKNOWN : found.getOrDefault(producerId, UNKNOWN);
    }

    private void read(long from) throws IOException {
        NavigableSet<Long> bases;
        try (Stream<Path> files = Files.list(segment.directory())) {
            bases = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SegmentFiles.LOG))
                    .map(SegmentFiles::baseOffset)
                    .filter(base -> base >= 0 && base < segment.baseOffset())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
        found.clear();
        readFrom = Objects.requireNonNullElse(bases.floor(from), Long.MIN_VALUE);
        SegmentReader second = reader.another();
        for (long base : bases.tailSet(readFrom, true)) {
            long end = Objects.requireNonNullElse(bases.higher(base), segment.baseOffset());
            try (FileChannel channel = second.open(SegmentFiles.file(segment.directory(), base, SegmentFiles.LOG))) {
                int size = (int) Math.min(channel.size(), Integer.MAX_VALUE);
                new SegmentWalk(second.bytesOf(channel, size), base, end, segment.epochs()).run(new Following());
            } catch (NoSuchFileException e) {
                isUnreadable = true; // compaction or retention is at work
            }
        }
    }

    private final class Following implements SegmentWalk.Visitor {
        @Override
        public void onBatch(StoredBatch batch) {
            if (batch.type() == StoredBatch.Type.ABORT || batch.type() == StoredBatch.Type.CONTROL) {
                found.put(batch.producerId(), new Start(batch.endOffset(), NONE));
            } else if (batch.type() == StoredBatch.Type.TRANSACTIONAL
                    && batch.recordCount() > 0
                    && batch.firstOffset() >= segment.logStartOffset()) {
                Start before = found.getOrDefault(batch.producerId(), UNKNOWN);
                found.put(
                        batch.producerId(),
                        new Start(before.earliest, Math.min(before.firstRecord, batch.firstOffset())));
            }
        }

        @Override
        public void onDamage(Damage damage) {
            isUnreadable = true;
        }
    }
}
