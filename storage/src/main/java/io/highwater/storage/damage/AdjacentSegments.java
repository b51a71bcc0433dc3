package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the segments beside one of a log, by their paths. Only for a question that the segment itself cannot answer. */
final class AdjacentSegments {
    /** No batch is there. */
    static final int NONE = -1;

    /** A file is missing, for example during a swap. */
    static final int UNKNOWN = -2;

    private static final int INDEX_ENTRY_BYTES = 8;

    private final Path directory;
    private final NavigableSet<Long> bases;
    private final SegmentReader reader;

    /** Their epochs are taken as they are, or each would ask its own neighbours. */
    private final Witnesses forOffsets;

    AdjacentSegments(Path directory, Witnesses witnesses, SegmentReader reader) throws IOException {
        this.forOffsets = new Witnesses(null, List.of(), Integer.MAX_VALUE, witnesses.gapsBelow(), witnesses.ends());
        this.directory = directory;
        this.bases = baseOffsetsAmong(namesIn(directory));
        this.reader = reader.another();
    }

    static Set<String> namesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    static NavigableSet<Long> baseOffsetsAmong(Set<String> names) {
        return names.stream()
                .filter(name -> name.endsWith(SegmentFiles.LOG))
                .map(SegmentFiles::baseOffset)
                .filter(base -> base >= 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The leader epoch of the last good batch before a segment. */
    int epochBefore(long baseOffset) throws IOException {
        for (long base : bases.headSet(baseOffset, false).descendingSet()) {
            AtomicInteger epoch = new AtomicInteger(UNKNOWN);
            SegmentWalk.Visitor last = batch -> epoch.set(Math.max(NONE, batch.leaderEpoch()));
            int indexed = lastIndexedPosition(base);
            if (!walk(base, indexed, last) || (epoch.get() == UNKNOWN && indexed > 0 && !walk(base, 0, last))) {
                return UNKNOWN;
            }
            if (epoch.get() != UNKNOWN) {
                return epoch.get();
            }
        }
        return NONE;
    }

    /** The leader epoch of the first good batch behind a segment. */
    int epochBehind(long baseOffset) throws IOException {
        for (long base : bases.tailSet(baseOffset, false)) {
            Search first = new Search(base, (search, batch) -> true);
            if (!walk(base, 0, first)) {
                return UNKNOWN;
            }
            if (first.found != null) {
                return first.found.leaderEpoch() < 0 ? UNKNOWN : first.found.leaderEpoch();
            }
        }
        return NONE;
    }

    /** Whether a later segment has a good batch. */
    boolean haveBatchBehind(long baseOffset) throws IOException {
        return anyBehind(baseOffset, bases.size(), (search, batch) -> true);
    }

    /** Whether one of the next segments lacks offsets in a batch, or before one that the next batch agrees with. */
    boolean showCompactionBehind(long baseOffset, int maxSegments) throws IOException {
        return anyBehind(
                baseOffset,
                maxSegments,
                (search, batch) -> batch.isThinned() || batch.firstOffset() > search.endOffset);
    }

    private boolean anyBehind(long baseOffset, int maxSegments, BiPredicate<Search, StoredBatch> wanted)
            throws IOException {
        for (long base :
                bases.tailSet(baseOffset, false).stream().limit(maxSegments).toList()) {
            Search search = new Search(base, wanted);
            if (walk(base, 0, search) && search.isDone()) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the file is missing. */
    private boolean walk(long base, int position, SegmentWalk.Visitor visitor) throws IOException {
        long end = Objects.requireNonNullElse(bases.higher(base), SegmentWalk.UNKNOWN_END);
        try (FileChannel channel = reader.open(SegmentFiles.file(directory, base, SegmentFiles.LOG))) {
            SegmentBytes bytes = reader.bytesOf(channel, (int) Math.min(channel.size(), Integer.MAX_VALUE));
            new SegmentWalk(bytes, base, end, forOffsets).runFrom(position, visitor);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private int lastIndexedPosition(long base) throws IOException {
        return Math.max(0, (int) lastIndexEntry(directory, base).orElse(0));
    }

    /** The last eight bytes of a segment's offset index: the offset, and the position. Zero until the index is trimmed. */
    static OptionalLong lastIndexEntry(Path directory, long base) throws IOException {
        try (FileChannel index = FileChannel.open(SegmentFiles.file(directory, base, SegmentFiles.OFFSET_INDEX))) {
            ByteBuffer entry = ByteBuffer.allocate(INDEX_ENTRY_BYTES);
            FileBytes.read(index, entry, Math.max(0, index.size() - INDEX_ENTRY_BYTES));
            return entry.hasRemaining() ? OptionalLong.empty() : OptionalLong.of(entry.getLong(0));
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        }
    }

    private static final class Search implements SegmentWalk.Visitor {
        private final BiPredicate<Search, StoredBatch> wanted;
        long endOffset;

        @Nullable
        StoredBatch found;

        Search(long baseOffset, BiPredicate<Search, StoredBatch> wanted) {
            this.endOffset = baseOffset;
            this.wanted = wanted;
        }

        @Override
        public void onBatch(StoredBatch batch) {
            if (found == null && wanted.test(this, batch)) {
                found = batch;
            }
            endOffset = batch.endOffset();
        }

        @Override
        public void onDamage(Damage damage) {
            endOffset = damage.endOffset();
        }

        @Override
        public boolean isDone() {
            return found != null;
        }
    }
}
