package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Finds out what fills the disk of a log directory, for an administrator. Lists every file, so it may take seconds. */
public final class DiskContents {
    private static final int MAX_PARTS = 5;
    private static final String DELETED = "deleted files that wait for file.delete.delay.ms";

    private DiskContents() {}

    /** The largest parts in words, the largest first, such as "1.5 GiB of topic orders". */
    public static List<String> of(Path logDirectory, DiskSpace space) throws IOException {
        Map<String, Long> parts = new TreeMap<>();
        Files.walkFileTree(logDirectory.toRealPath(), new Counting(logDirectory.toRealPath(), parts));
        long counted = parts.values().stream().mapToLong(Long::longValue).sum();
        parts.put("other files on that disk", space.totalBytes() - space.usableBytes() - counted);
        return parts.entrySet().stream()
                .filter(part -> part.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_PARTS)
                .map(part -> inWords(part.getValue()) + " of " + part.getKey())
                .toList();
    }

    private static String inWords(long bytes) {
        return bytes < 1L << 30
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20))
                : String.format(Locale.ROOT, "%.1f GiB", bytes / (double) (1 << 30));
    }

    /** Counts only files of batches: the length of an index says little about its blocks. */
    private static final class Counting extends SimpleFileVisitor<Path> {
        private final Path logDirectory;
        private final Map<String, Long> parts;

        Counting(Path logDirectory, Map<String, Long> parts) {
            this.logDirectory = logDirectory;
            this.parts = parts;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String name = file.getFileName().toString();
            PartitionDirectory folder =
                    PartitionDirectory.parse(logDirectory.relativize(file).getName(0));
            if (folder != null && name.contains(".log")) {
                parts.merge(name.endsWith(".deleted") ? DELETED : partOf(folder), attributes.size(), Long::sum);
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE; // it was deleted meanwhile, or belongs to another user
        }

        private static String partOf(PartitionDirectory folder) {
            if (folder.path().endsWith(AsideFiles.DIRECTORY_NAME)) {
                return "records and old logs that are kept aside";
            }
            return switch (folder.kind()) {
                case LIVE -> "topic " + folder.partition().topic();
                case DELETED -> DELETED;
                case STRAY -> "directories that end in -stray, which only an administrator deletes";
                case FUTURE -> "replicas that are being moved here";
            };
        }
    }
}
