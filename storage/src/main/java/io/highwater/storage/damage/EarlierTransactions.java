package io.highwater.storage.damage;

import io.highwater.storage.damage.TransactionTrail.Start;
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
 * Where the transactions began that reach into a segment. Its snapshot of producers tells, but that may be missing, older
 * than a compaction, or wrong. So where it does not confirm the index, the earlier segments are read.
 */
final class EarlierTransactions {
    private static final long NONE = TransactionTrail.NONE;

    private final SegmentFacts segment;
    private final SegmentReader reader;

    /** Also null if it has no producers: Kafka writes such a snapshot when it finds none, without reading the log. */
    private final @Nullable Map<Long, Long> snapshot;

    /** Of the batches from {@link #readFrom} on. */
    private TransactionTrail trail;

    /** {@link Long#MIN_VALUE} once all segments are read. */
    private long readFrom = NONE;

    /** What the snapshot at {@link #readFrom} calls open. */
    private Map<Long, Long> openBefore = Map.of();

    EarlierTransactions(SegmentFacts segment, SegmentReader reader) throws IOException {
        this.segment = segment;
        this.reader = reader;
        this.trail = new TransactionTrail(segment.logStartOffset());
        this.snapshot = SnapshotTransactions.hasProducers(segment.directory(), segment.baseOffset())
                ? SnapshotTransactions.read(segment.directory(), segment.baseOffset())
                : null;
    }

    /** The first offsets of the transactions that may be open, by producer id. */
    Map<Long, Long> supposedlyOpen() throws IOException {
        if (snapshot != null) {
            return snapshot;
        }
        read(segment.baseOffset() - 1);
        Map<Long, Long> open = new HashMap<>(openBefore);
        open.keySet().removeIf(producerId -> trail.startOf(producerId).earliest() > 0);
        trail.open().forEach((firstOffset, producerId) -> open.putIfAbsent(producerId, firstOffset));
        return open;
    }

    /** @param indexed where the index lets the producer's transaction begin */
    Start startOf(long producerId, long indexed) throws IOException {
        long base = segment.baseOffset();
        long stored = snapshot == null ? base : snapshot.getOrDefault(producerId, base);
        if (snapshot != null && stored == Math.min(indexed, base)) {
            return new Start(stored, NONE, NONE);
        }
        read(Math.min(Math.min(stored, indexed), base - 1));
        while (trail.startOf(producerId).earliest() == 0 && openBefore.containsKey(producerId)) {
            read(Math.min(openBefore.getOrDefault(producerId, NONE), readFrom - 1));
        }
        return trail.startOf(producerId);
    }

    /** Where the oldest transaction begins that may be open. Believes no snapshot, and so reads all earlier segments. */
    long oldestOpen() throws IOException {
        read(Long.MIN_VALUE);
        return trail.oldestBatch();
    }

    /** Reads from the last snapshot at or before an offset on, or from the first segment. */
    private void read(long from) throws IOException {
        if (readFrom <= from) {
            return;
        }
        NavigableSet<Long> bases = earlierSegments();
        readFrom = Long.MIN_VALUE;
        openBefore = Map.of();
        for (long base : bases.headSet(from, true).descendingSet()) {
            Map<Long, Long> open = SnapshotTransactions.read(segment.directory(), base);
            if (open != null) {
                readFrom = base;
                openBefore = open;
                break;
            }
        }
        trail = new TransactionTrail(segment.logStartOffset());
        SegmentReader second = reader.another();
        for (long base : bases.tailSet(readFrom, true)) {
            follow(base, Objects.requireNonNullElse(bases.higher(base), segment.baseOffset()), second);
        }
    }

    private void follow(long base, long end, SegmentReader second) throws IOException {
        var following = new SegmentWalk.Visitor() {
            long next = base;

            @Override
            public void onBatch(StoredBatch batch) {
                skipTo(batch.firstOffset());
                trail.onBatch(batch);
                next = batch.endOffset();
            }

            @Override
            public void onDamage(Damage damage) {
                trail.onMissing();
            }

            void skipTo(long offset) {
                if (next < offset && offset > segment.gapsBelow()) {
                    trail.onMissing();
                }
            }
        };
        try (FileChannel channel = second.open(SegmentFiles.file(segment.directory(), base, SegmentFiles.LOG))) {
            int size = (int) Math.min(channel.size(), Integer.MAX_VALUE);
            new SegmentWalk(second.bytesOf(channel, size), base, end, segment.epochs()).run(following);
            following.skipTo(end);
        } catch (NoSuchFileException e) {
            trail.onMissing(); // compaction or retention is at work
        }
    }

    private NavigableSet<Long> earlierSegments() throws IOException {
        try (Stream<Path> files = Files.list(segment.directory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SegmentFiles.LOG))
                    .map(SegmentFiles::baseOffset)
                    .filter(base -> base >= 0 && base < segment.baseOffset())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
