package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps bytes that were removed from the logs of one log directory, for an administrator and for repairs. Each removal has a folder, named after its time and partition, with a {@code cause.txt} and the topic id. Waits for the disk. Any thread.
 */
public final class AsideFiles {
    /** Kafka refuses unknown directories. It takes this one for a stray replica, and ignores the folders in it. */
    public static final String DIRECTORY_NAME = "highwater-aside-0.kept-stray";

    /** A younger folder does not give way to a new one: thousands of truncations would only copy and delete. */
    static final long MIN_AGE_MS = 3_600_000;

    private static final Logger LOG = LoggerFactory.getLogger(AsideFiles.class);
    private static final Pattern FOLDER = Pattern.compile("(\\d{1,18})-(.+)");
    private static final String CAUSE = "cause.txt";
    private static final int MAX_TOPIC_CHARS = 200;

    private final Path logDirectory;
    private final Path root;
    private final Supplier<Limits> limits;
    private final LongSupplier wallMs;

    /** The oldest first; null until they are read. Guarded by this. */
    private @Nullable List<Folder> folders;

    private volatile long sizeBytes;

    /**
     * How much is kept.
     *
     * @param maxBytes of all folders together
     * @param maxAgeMs of each folder
     */
    public record Limits(long maxBytes, long maxAgeMs) {}

    /** What a new folder gets. */
    @FunctionalInterface
    public interface Content {
        /** Writes and flushes files of at most {@code maxBytes}. Returns false if something is left out. */
        boolean writeTo(Path folder, long maxBytes) throws IOException;
    }

    private record Folder(Path path, long createdMs, long sizeBytes) {}

    /** Touches no file yet. */
    public AsideFiles(Path logDirectory, Supplier<Limits> limits, LongSupplier wallMs) {
        this.logDirectory = logDirectory;
        this.root = logDirectory.resolve(DIRECTORY_NAME);
        this.limits = limits;
        this.wallMs = wallMs;
    }

    /**
     * Keeps a copy of a file.
     *
     * @return the new folder; null if the limits leave no room
     */
    public @Nullable Path keep(TopicIdPartition partition, String cause, Path file) throws IOException {
        return keep(partition, cause, (folder, maxBytes) -> {
            if (Files.size(file) > maxBytes) {
                return false;
            }
            Path copy = Files.copy(file, folder.resolve(file.getFileName()));
            try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            return true;
        });
    }

    /**
     * Keeps what {@code content} writes. It gets at most half of the disk's free space.
     *
     * @return the new folder; null if nothing was written
     */
    public synchronized @Nullable Path keep(TopicIdPartition partition, String cause, Content content)
            throws IOException {
        List<Folder> all = folders == null ? read() : folders;
        long nowMs = wallMs.getAsLong();
        long youngBytes = all.stream()
                .filter(folder -> nowMs - folder.createdMs < MIN_AGE_MS)
                .mapToLong(Folder::sizeBytes)
                .sum();
        long maxBytes = Math.max(
                0,
                Math.min(
                        limits.get().maxBytes() - youngBytes,
                        DiskSpace.of(logDirectory).usableBytes() / 2));
        Path folder = createFolder(partition, nowMs);
        try {
            if (!content.writeTo(folder, maxBytes)) {
                LOG.warn(
                        "{}: not all removed bytes are kept aside; highwater.aside.max.bytes and the disk had room for {}",
                        partition.topicPartition(),
                        maxBytes);
            }
            long written = sizeOf(folder);
            if (written == 0) {
                FileTree.delete(folder);
                return null;
            }
            PartitionMetadata.writeNew(folder, partition.topicId());
            DurableFiles.replace(folder.resolve(CAUSE), partition.topicPartition() + ": " + cause + "\n");
            DurableFiles.syncDirectory(root);
            DurableFiles.syncDirectory(logDirectory);
            all.add(new Folder(folder, nowMs, written));
        } catch (IOException | RuntimeException e) {
            FileTree.delete(folder);
            throw e;
        }
        trim(all);
        return folder;
    }

    /** Deletes the oldest folders until the limits hold, and notices those that an administrator has removed. */
    public synchronized void expire() throws IOException {
        trim(read());
    }

    /** The size of all that is kept. Does not wait. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** The folders of a partition, the newest first. Any of them may be deleted at any time. */
    public List<Path> foldersOf(TopicIdPartition partition) throws IOException {
        NavigableMap<Long, Path> byTime = new TreeMap<>();
        for (Path path : list(root)) {
            Matcher name = FOLDER.matcher(path.getFileName().toString());
            if (name.matches()
                    && name.group(2).equals(nameOf(partition))
                    && Files.isDirectory(path)
                    && PartitionMetadata.match(path, partition.topicId()) == PartitionMetadata.Match.SAME) {
                byTime.put(Long.parseLong(name.group(1)), path);
            }
        }
        return List.copyOf(byTime.descendingMap().values());
    }

    private static String nameOf(TopicIdPartition partition) {
        String topic = partition.topic();
        return topic.substring(0, Math.min(topic.length(), MAX_TOPIC_CHARS)) + "-" + partition.partition();
    }

    private Path createFolder(TopicIdPartition partition, long nowMs) throws IOException {
        for (long timeMs = nowMs; ; timeMs++) {
            Path folder = root.resolve(timeMs + "-" + nameOf(partition));
            if (!Files.exists(folder)) {
                return Files.createDirectories(folder);
            }
        }
    }

    private void trim(List<Folder> all) throws IOException {
        Limits now = limits.get();
        long total = all.stream().mapToLong(Folder::sizeBytes).sum();
        while (!all.isEmpty()
                && (total > now.maxBytes() || wallMs.getAsLong() - all.get(0).createdMs > now.maxAgeMs())) {
            Folder oldest = all.remove(0);
            FileTree.delete(oldest.path);
            LOG.info(
                    "Deleted {} because of highwater.aside.{}",
                    oldest.path,
                    total > now.maxBytes() ? "max.bytes" : "retention.ms");
            total -= oldest.sizeBytes;
        }
        folders = all;
        sizeBytes = total;
    }

    private List<Folder> read() throws IOException {
        List<Folder> found = new ArrayList<>();
        for (Path path : list(root)) {
            Matcher name = FOLDER.matcher(path.getFileName().toString());
            if (name.matches() && Files.isDirectory(path)) {
                found.add(new Folder(path, Long.parseLong(name.group(1)), sizeOf(path)));
            }
        }
        found.sort(Comparator.comparingLong(Folder::createdMs));
        return found;
    }

    private static long sizeOf(Path folder) throws IOException {
        return list(folder).stream()
                .filter(file -> !file.endsWith(CAUSE) && !file.endsWith(PartitionMetadata.FILE_NAME))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** Empty if the directory is missing. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
