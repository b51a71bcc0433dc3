package io.highwater.storage.damage;

import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Reads the good batches among what was kept aside for one partition. Waits for the disk. For one thread. */
public final class AsideBatches {
    private final AsideFiles aside;
    private final TopicIdPartition partition;

    /** By file: the last batch that was read there. Without it, a long range would take a whole walk for each read. */
    private final Map<Path, StoredBatch> lastRead = new HashMap<>();

    /** The newest folder's first; null until the first read. */
    private @Nullable List<Path> files;

    private AsideBatches(AsideFiles aside, TopicIdPartition partition) {
        this.aside = aside;
        this.partition = partition;
    }

    /** Touches no file yet. It sees what has been kept by its first read. */
    public static AsideBatches of(AsideFiles aside, TopicIdPartition partition) {
        return new AsideBatches(aside, partition);
    }

    /**
     * Whole batches with right checksums, from the one that contains {@code offset} on, out of the newest folder that has
     * it. They end before any damage. They may be of a history that the log has left: check their leader epochs.
     *
     * @param maxBytes the first batch may be larger
     * @param fits tests a folder's first batch; if it fails, older folders are tried
     * @return empty if no folder has that batch
     */
    public ByteBuffer read(long offset, int maxBytes, Predicate<RecordBatch> fits) throws IOException {
        for (Path file : files()) {
            ByteBuffer batches = baseOffsetOf(file) <= offset ? walk(file, new Run(offset, maxBytes)) : null;
            if (batches != null
                    && fits.test(MemoryRecords.readableRecords(batches).firstBatch())) {
                return batches;
            }
        }
        return ByteBuffer.allocate(0);
    }

    /** Where the first good batch begins that lies behind {@code offset}; {@code end} if none begins before that. */
    public long firstBehind(long offset, long end) throws IOException {
        long first = end;
        for (Path file : files()) {
            if (baseOffsetOf(file) < first) {
                Run run = new Run(offset, 0);
                walk(file, run);
                first = Math.min(first, run.firstBehind);
            }
        }
        return first;
    }

    /** Deletes the files that have no good batch from {@code offset} on, as a log deletes its segments. */
    public void eraseBelow(long offset) throws IOException {
        aside.removeFiles(partition, file -> {
            long baseOffset = baseOffsetOf(file);
            if (baseOffset < 0 || baseOffset >= offset) {
                return false;
            }
            Run run = new Run(offset, 0);
            return walk(file, run) == null && run.nextOffset <= offset;
        });
    }

    /** Returns the batches that the run has collected; null if there are none. */
    private @Nullable ByteBuffer walk(Path file, Run run) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            SegmentBytes bytes = SegmentReader.throughCache(SegmentReader.Pace.FREE)
                    .bytesOf(channel, (int) Math.min(channel.size(), Integer.MAX_VALUE));
            StoredBatch start = lastRead.get(file);
            if (start == null || start.firstOffset() > run.offset) {
                start = firstBatch(bytes, baseOffsetOf(file));
            }
            long startOffset = start == null ? baseOffsetOf(file) : start.firstOffset();
            run.nextOffset = startOffset;
            new SegmentWalk(bytes, startOffset, SegmentWalk.UNKNOWN_END, List.of())
                    .runFrom(start == null ? 0 : start.position(), run);
            if (run.last != null) {
                lastRead.put(file, run.last);
            }
            return run.sizeBytes == 0 ? null : bytes.copy(run.position, run.sizeBytes);
        } catch (NoSuchFileException e) {
            return null; // its folder has expired
        }
    }

    /** A file's name may be an offset inside its first batch. */
    private static @Nullable StoredBatch firstBatch(SegmentBytes bytes, long namedOffset) throws IOException {
        StoredBatch batch = bytes.batchAt(0);
        return batch != null && batch.firstOffset() <= namedOffset && namedOffset < batch.endOffset() ? batch : null;
    }

    private List<Path> files() throws IOException {
        if (files == null) {
            List<Path> found = new ArrayList<>();
            for (Path folder : aside.foldersOf(partition)) {
                AsideFiles.list(folder).stream()
                        .filter(file -> file.toString().endsWith(SegmentFiles.LOG) && baseOffsetOf(file) >= 0)
                        .sorted(Comparator.reverseOrder())
                        .forEach(found::add);
            }
            files = found;
        }
        return files;
    }

    private static long baseOffsetOf(Path file) {
        return SegmentFiles.baseOffset(file.getFileName().toString());
    }

    /** Collects adjacent batches. No checksum covers an offset, so a batch behind a gap counts once another follows it. */
    private static final class Run implements SegmentWalk.Visitor {
        private final long offset;
        private final int maxBytes;
        private long nextOffset;
        private @Nullable StoredBatch unconfirmed;
        private @Nullable StoredBatch last;
        private int position;
        private int sizeBytes;
        private boolean isDone;

        /** The first offset of the first batch that begins behind {@link #offset}. */
        private long firstBehind = Long.MAX_VALUE;

        Run(long offset, int maxBytes) {
            this.offset = offset;
            this.maxBytes = maxBytes;
        }

        @Override
        public void onBatch(StoredBatch batch) {
            if (unconfirmed != null && unconfirmed.endPosition() == batch.position()) {
                take(unconfirmed);
            }
            unconfirmed = batch.firstOffset() == nextOffset ? null : batch;
            nextOffset = batch.endOffset();
            if (unconfirmed == null) {
                take(batch);
            }
        }

        private void take(StoredBatch batch) {
            firstBehind = batch.firstOffset() > offset ? Math.min(firstBehind, batch.firstOffset()) : firstBehind;
            isDone |= sizeBytes == 0
                    ? batch.firstOffset() > offset
                    : batch.position() != position + sizeBytes || batch.sizeBytes() > maxBytes - sizeBytes;
            if (isDone) {
                return;
            }
            last = batch;
            if (batch.endOffset() > offset) {
                position = sizeBytes == 0 ? batch.position() : position;
                sizeBytes += batch.sizeBytes();
            }
        }

        @Override
        public boolean isDone() {
            return isDone;
        }
    }
}
