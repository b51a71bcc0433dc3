package io.highwater.storage.producer;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot files of one partition directory. The name of each is the end offset of its state (exclusive). Used
 * under the partition's lock; the lock of this object is for the disk workers, which create files without that one.
 */
final class SnapshotFiles {
    private static final String SUFFIX = ".snapshot";
    private static final String DELETED_SUFFIX = ".deleted";
    private static final int DIGITS = 20;
    private static final Pattern NAME = Pattern.compile("\\d{20}\\.snapshot");

    private final Path directory;
    private final TreeSet<Long> offsets = new TreeSet<>();

    /** The snapshots among {@link #offsets} that have no file yet. */
    private final Map<Long, PendingSnapshot> pending = new HashMap<>();
    /** @param names of the files in the directory */
    SnapshotFiles(Path directory, Collection<String> names) {
        this.directory = directory;
        names.forEach(this::addIfSnapshot);
    }

    synchronized void rescan() throws IOException {
        offsets.clear();
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(file -> addIfSnapshot(file.getFileName().toString()));
        }
    }

    private void addIfSnapshot(String name) {
        if (name.endsWith(SUFFIX) && NAME.matcher(name).matches()) {
            offsets.add(Long.parseLong(name, 0, DIGITS, 10));
        }
    }

    /** Leaves the files of later snapshots alone from now on. */
    synchronized void ignoreAbove(long offset) {
        offsets.tailSet(offset, false).clear();
    }

    Path file(long offset) {
        String digits = Long.toString(offset);
        return directory.resolve("0".repeat(DIGITS - digits.length()) + digits + SUFFIX);
    }

    /** Writes a snapshot from elsewhere, and waits for the disk. */
    void add(long offset, ByteBuffer content) throws IOException {
        try (FileChannel channel = ProducerSnapshot.open(file(offset))) {
            ProducerSnapshot.write(channel, content.duplicate());
            channel.force(true);
        }
        added(offset);
    }

    synchronized void added(long offset) {
        offsets.add(offset);
    }

    synchronized void added(PendingSnapshot snapshot) {
        offsets.add(snapshot.offset());
        pending.put(snapshot.offset(), snapshot);
    }

    /** Creates the file of a pending snapshot; null if the snapshot was deleted meanwhile. */
    synchronized @Nullable FileChannel create(PendingSnapshot snapshot) throws IOException {
        return pending.remove(snapshot.offset(), snapshot) ? ProducerSnapshot.open(file(snapshot.offset())) : null;
    }

    synchronized @Nullable Long newest() {
        return offsets.isEmpty() ? null : offsets.last();
    }

    /** All offsets, ascending; a copy. */
    synchronized List<Long> all() {
        return List.copyOf(offsets);
    }

    synchronized void delete(long offset) throws IOException {
        pending.remove(offset);
        if (offsets.remove(offset)) {
            FileRules.deleteIfExists(file(offset));
        }
    }

    synchronized @Nullable Path detach(long offset) throws IOException {
        pending.remove(offset);
        if (!offsets.remove(offset)) {
            return null;
        }
        Path file = file(offset);
        Path deleted = file.resolveSibling(file.getFileName() + DELETED_SUFFIX);
        try {
            FileRules.rename(file, deleted);
            return deleted;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Keeps only the snapshots at the base offset of a segment, and the newest other one if it is above all base
     * offsets: that was taken at the last shutdown.
     */
    void deleteStrays(Collection<Long> segmentBaseOffsets) throws IOException {
        long newestBase =
                segmentBaseOffsets.stream().mapToLong(Long::longValue).max().orElse(-1);
        Long newestStray = null;
        for (Long offset : offsets.descendingSet()) {
            if (!segmentBaseOffsets.contains(offset)) {
                newestStray = offset;
                break;
            }
        }
        for (Long offset : all()) {
            boolean keep = segmentBaseOffsets.contains(offset) || (offset.equals(newestStray) && offset >= newestBase);
            if (!keep) {
                delete(offset);
            }
        }
    }
}
