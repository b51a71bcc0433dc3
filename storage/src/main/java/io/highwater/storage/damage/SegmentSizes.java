package io.highwater.storage.damage;

import io.highwater.storage.dir.CheckpointFormat;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The sizes of a compacted log's closed segments, by base offset. Among gaps, nothing else shows that a segment has lost its
 * end together with its indexes.
 *
 * <p>The file must never claim more than the log should have. So it is deleted before a segment shrinks or goes. Its name
 * makes Kafka and older releases delete it when they open the log. And it counts only if {@link KnownDamage} has its
 * checksum, so a wrong or older file says nothing. Waits for the disk; the caller serializes the calls.
 *
 * <p>The sizes are unknown before the log's first roll, compaction or clean stop under a release that notes them; at
 * the first start after Kafka or an older release has used the directory; after a crash in the middle of a compaction
 * or a deletion; and if this file or that of {@link KnownDamage} is corrupt too.
 */
public final class SegmentSizes {
    /** The file in the partition's directory. */
    public static final String FILE_NAME = ".highwater-segments" + SegmentFiles.DELETED;

    /** Instead of a checksum: no sizes are noted. */
    static final long NONE = -1;

    private final Path directory;
    private NavigableMap<Long, Integer> sizes = new TreeMap<>();
    private boolean mayExist;

    /** Of the file; {@link #NONE} unless it has {@link #sizes}. */
    private long checksum = NONE;

    /** Reads the file if it is among the names, and has this checksum. */
    SegmentSizes(Path directory, Collection<String> names, long expected) {
        this.directory = directory;
        this.mayExist = names.contains(FILE_NAME);
        if (mayExist && expected != NONE) {
            NavigableMap<Long, Integer> stored = read(directory.resolve(FILE_NAME));
            if (checksumOf(text(stored)) == expected) {
                sizes = stored;
                checksum = expected;
            }
        }
    }

    /** What is noted; a copy. */
    NavigableMap<Long, Integer> all() {
        return new TreeMap<>(sizes);
    }

    /** Returns the file's checksum. No fsync: a file that a crash has spoilt only does not count. */
    long write(NavigableMap<Long, Integer> wanted) throws IOException {
        if (wanted.isEmpty()) {
            forget(0, Long.MAX_VALUE);
        } else if (checksum == NONE || !wanted.equals(sizes)) {
            byte[] text = text(wanted);
            checksum = NONE;
            mayExist = true;
            Files.write(directory.resolve(FILE_NAME), text);
            sizes = wanted;
            checksum = checksumOf(text);
        }
        return checksum;
    }

    /** Forgets the segments from one base offset to another (inclusive), and deletes the file. Needs no free space. */
    void forget(long first, long last) throws IOException {
        sizes.subMap(first, true, last, true).clear();
        checksum = NONE;
        if (mayExist) {
            FileRules.deleteIfExists(directory.resolve(FILE_NAME));
            DurableFiles.syncDirectory(directory);
            mayExist = false;
        }
    }

    private static NavigableMap<Long, Integer> read(Path file) {
        NavigableMap<Long, Integer> stored = new TreeMap<>();
        try {
            for (String line : CheckpointFormat.readLines(file)) {
                String[] words = line.split(" ", 2);
                stored.put(Long.parseLong(words[0]), Integer.parseInt(words[1]));
            }
            return stored;
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException unreadable) {
            return new TreeMap<>(); // its checksum does not fit
        }
    }

    private static byte[] text(Map<Long, Integer> sizes) {
        return CheckpointFormat.format(
                        sizes.entrySet(),
                        (line, size) -> line.append(size.getKey()).append(' ').append(size.getValue()))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static long checksumOf(byte[] text) {
        CRC32C crc = new CRC32C();
        crc.update(text);
        return crc.getValue();
    }
}
