package io.highwater.storage.log;

import io.highwater.storage.damage.SegmentSizes;
import io.highwater.storage.damage.WholeSegment;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up what an interrupted deletion, compaction or split of a segment has left in a partition's directory. Deletes
 * {@code .deleted} files, {@code .cleaned} files (not complete), and {@code .swap} files at or above the lowest
 * {@code .cleaned} one, which belong to the same unfinished split. Every other {@code .swap} file is complete and
 * replaces the segments that it covers. At a start, {@link LeftoverRecords} first looks at each file that goes.
 */
final class LeftoverFiles {
    private static final Logger log = LoggerFactory.getLogger(LeftoverFiles.class);

    /** Files of the metadata log, which Kafka's own code handles. */
    private static final String CHECKPOINT_DELETED = ".checkpoint.deleted";

    private LeftoverFiles() {}

    /** May move a file away before it is deleted. */
    private interface Look {
        void beforeDeletion(String name) throws IOException;
    }

    /** For files that this process has just written. Returns the names of those that stay. */
    static Set<String> cleanUp(Path directory) throws IOException {
        finish(directory, names(directory), name -> {});
        return names(directory);
    }

    /** The same at a start, when their names prove nothing. */
    static Set<String> cleanUp(LogOpenOptions options, LeaderEpochHistory epochs, Set<String> names)
            throws IOException {
        if (names.stream().noneMatch(LeftoverFiles::isLeftover)) {
            return names;
        }
        Path directory = options.directory();
        giveUpDamagedSwap(directory, names);
        finish(directory, names(directory), new LeftoverRecords(options, epochs, names)::beforeDeletion);
        return names(directory);
    }

    /** The old segments go in ascending order, so they are all there if the first one is. */
    private static void giveUpDamagedSwap(Path directory, Set<String> names) throws IOException {
        List<String> swaps = names.stream()
                .filter(name ->
                        name.endsWith(SegmentFiles.LOG + SegmentFiles.SWAP) && SegmentFiles.baseOffset(name) >= 0)
                .filter(name -> SegmentFiles.baseOffset(name) < lowestCleaned(names))
                .toList();
        for (String swap : swaps) {
            String first = SegmentFiles.name(SegmentFiles.baseOffset(swaps.get(0)), SegmentFiles.LOG);
            if (names.contains(first)
                    && !WholeSegment.isWhole(directory.resolve(swap), SegmentFiles.baseOffset(swap))) {
                log.warn("{}: {} is damaged, so the segments that it was to replace stay", directory, swap);
                FileRules.rename(directory.resolve(swaps.get(0)), directory.resolve(first + SegmentFiles.CLEANED));
                return;
            }
        }
    }

    private static boolean isLeftover(String name) {
        return isDeleted(name) || name.endsWith(SegmentFiles.CLEANED) || name.endsWith(SegmentFiles.SWAP);
    }

    private static boolean isDeleted(String name) {
        return name.endsWith(SegmentFiles.DELETED)
                && !name.endsWith(CHECKPOINT_DELETED)
                && !name.equals(SegmentSizes.FILE_NAME);
    }

    private static long lowestCleaned(Set<String> names) {
        return names.stream()
                .filter(name -> name.endsWith(SegmentFiles.CLEANED))
                .mapToLong(SegmentFiles::baseOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static void finish(Path directory, Set<String> names, Look look) throws IOException {
        long lowestCleaned = lowestCleaned(names);
        long swapFrom = Long.MAX_VALUE;
        long swapTo = Long.MIN_VALUE;
        for (String name : names) {
            boolean unfinishedSwap = name.endsWith(SegmentFiles.SWAP) && SegmentFiles.baseOffset(name) >= lowestCleaned;
            if (isDeleted(name) || unfinishedSwap) {
                delete(directory, name, look);
            } else if (name.endsWith(SegmentFiles.LOG + SegmentFiles.SWAP)) {
                swapFrom = Math.min(swapFrom, SegmentFiles.baseOffset(name));
                swapTo = Math.max(swapTo, endOffset(directory.resolve(name), SegmentFiles.baseOffset(name)));
            }
        }
        for (String name : names) {
            if (name.endsWith(SegmentFiles.CLEANED)) {
                delete(directory, name, look); // last: they show which of the others are unfinished
            }
        }
        deleteReplaced(directory, swapFrom, swapTo, look);
        for (String name : names(directory)) {
            if (name.endsWith(SegmentFiles.SWAP)) {
                log.info(
                        "{}: {} replaces older segments, as an interrupted compaction or split had begun",
                        directory,
                        name);
                String finished = name.substring(0, name.length() - SegmentFiles.SWAP.length());
                if (Files.exists(directory.resolve(finished))) {
                    look.beforeDeletion(finished);
                }
                FileRules.rename(directory.resolve(name), directory.resolve(finished));
            }
        }
    }

    /** Deletes indexes that have no {@code .log} file. */
    static void deleteOrphanIndexes(Path directory, Set<String> names, Collection<Long> bases) throws IOException {
        List<String> kinds = List.of(SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX, SegmentFiles.TXN_INDEX);
        for (String name : names) {
            long base = SegmentFiles.baseOffset(name);
            if (base >= 0 && !bases.contains(base) && kinds.stream().anyMatch(name::endsWith)) {
                log.warn("{}: deleting {}, whose segment is missing", directory, name);
                FileRules.deleteIfExists(directory.resolve(name));
            }
        }
    }

    /** All file names, sorted. */
    static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static void deleteReplaced(Path directory, long from, long to, Look look) throws IOException {
        for (String name : names(directory)) {
            long base = SegmentFiles.baseOffset(name);
            if (base >= from && base < to && !name.endsWith(SegmentFiles.SWAP)) {
                delete(directory, name, look);
            }
        }
    }

    /** The offset behind the last batch of a file, found by reading the batch headers. */
    static long endOffset(Path file, long baseOffset) throws IOException {
        long end = baseOffset;
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            for (long position = 0; position + BatchHeader.SIZE <= channel.size(); ) {
                header.clear();
                FileBytes.read(channel, header, position);
                int size = BatchHeader.sizeInBytes(header, 0);
                if (size < 0 || header.hasRemaining()) {
                    break;
                }
                end = BatchHeader.lastOffset(header, 0) + 1;
                position += size;
            }
        }
        return end;
    }

    private static void delete(Path directory, String name, Look look) throws IOException {
        look.beforeDeletion(name);
        if (FileRules.deleteIfExists(directory.resolve(name))) {
            log.info("{}: deleting {}, which an interrupted deletion, compaction or split has left", directory, name);
        }
    }
}
