package io.highwater.storage.dir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps bytes that were removed from the logs of one log directory, for an administrator and for repairs. Each removal has a folder, named after its time and partition, with a {@code cause.txt} and the topic id. Waits for the disk. Any thread.
 *
 * <p>The folders use only room that nothing else needs, so they count as free space: see {@link #giveWay}.
 * {@link Content#isRoutine Routine} folders use only the room that the others leave.
 *
 * <p>It gets what a recovery truncates if that has good batches or lies below the stored high watermark, corrupt
 * segments whose loss was accepted, an old log or its copy if it may have records that the other lacks, leftover files,
 * and the committed records that a follower truncates. It also gets the segments that a follower deletes because a new
 * leader's log starts later: the follower cannot tell whether that leader has deleted or lost them.
 */
public final class AsideFiles {
    /** Kafka refuses unknown directories. It takes this one for a stray replica, and ignores the folders in it. */
    public static final String DIRECTORY_NAME = "highwater-aside-0.kept-stray";

    /** A younger folder does not give way to a new one: thousands of truncations would only copy and delete. */
    static final long MIN_AGE_MS = 3_600_000;

    /** Limits the cost of listing the folders. */
    static final int MAX_ROUTINE_FOLDERS = 2_000;

    /** All folders together take at most the disk's size divided by this. */
    static final int DISK_PARTS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(AsideFiles.class);
    private static final Pattern FOLDER = Pattern.compile("(\\d{1,18})-(.+)");
    private static final String ROUTINE_SUFFIX = ".below-start";
    private static final String CAUSE = "cause.txt";
    private static final String REPLACED = "offsets-were-reused";
    private static final int MAX_TOPIC_CHARS = 200;

    private final Path logDirectory;
    private final Path root;
    private final Supplier<Limits> limits;
    private final LongSupplier wallMs;
    private final Disk disk;

    // Guarded by this.
    private final Rank rare = new Rank();
    private final Rank routine = new Rank();
    private boolean isRead;
    private long lastNamedMs;

    private volatile long sizeBytes;

    /**
     * How much is kept.
     *
     * @param maxBytes of all folders together
     * @param maxAgeMs of each folder
     */
    public record Limits(long maxBytes, long maxAgeMs) {}

    /** The disk of the log directory. */
    @FunctionalInterface
    public interface Disk {
        /** Its size and its free space now. */
        DiskSpace space() throws IOException;
    }

    /** What a new folder gets. */
    @FunctionalInterface
    public interface Content {
        /** Writes and flushes files of at most {@code maxBytes}. Returns false if something is left out. */
        boolean writeTo(Path folder, long maxBytes) throws IOException;

        /** Whether healthy logs lose such bytes all the time. They are kept in silence, unflushed, and give way first. */
        default boolean isRoutine() {
            return false;
        }

        /** Whether the log gets other records at these offsets, so that a deletion there does not mean these. */
        default boolean isReplaced() {
            return false;
        }
    }

    /** Selects files, and may read them. */
    @FunctionalInterface
    public interface FileTest {
        boolean test(Path file) throws IOException;
    }

    /** @param topicId null if it cannot be read */
    private record Folder(
            Path path,
            long createdMs,
            long sizeBytes,
            @Nullable Uuid topicId) {}

    private static final class Rank {
        /** The oldest first. */
        final Deque<Folder> folders = new ArrayDeque<>();

        long sizeBytes;

        void add(Folder folder) {
            folders.add(folder);
            sizeBytes += folder.sizeBytes;
        }

        void clear() {
            folders.clear();
            sizeBytes = 0;
        }
    }

    /** Touches no file yet. */
    public AsideFiles(Path logDirectory, Supplier<Limits> limits, LongSupplier wallMs) {
        this(logDirectory, limits, wallMs, () -> DiskSpace.of(logDirectory));
    }

    /** The same, with another source of the disk's sizes. */
    public AsideFiles(Path logDirectory, Supplier<Limits> limits, LongSupplier wallMs, Disk disk) {
        this.disk = disk;
        this.logDirectory = logDirectory;
        this.root = logDirectory.resolve(DIRECTORY_NAME);
        this.limits = limits;
        this.wallMs = wallMs;
    }

    /** The folders that an earlier process has left, before the settings are known. Only the disk limits them. */
    public static AsideFiles leftIn(Path logDirectory) throws IOException {
        AsideFiles left = new AsideFiles(logDirectory, () -> new Limits(Long.MAX_VALUE, Long.MAX_VALUE), () -> 0);
        left.read();
        return left;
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
        if (!isRead) {
            read();
        }
        long nowMs = wallMs.getAsLong();
        DiskSpace space = disk.space();
        long room = allowedBytes(space) - (content.isRoutine() ? rare.sizeBytes : youngBytes(nowMs));
        long maxBytes = Math.max(0, Math.min(room, space.usableBytes() / 2));
        Path folder = createFolder(nameOf(partition) + (content.isRoutine() ? ROUTINE_SUFFIX : ""), nowMs);
        try {
            if (!content.writeTo(folder, maxBytes) && !content.isRoutine()) {
                LOG.warn(
                        "[{}] not all removed bytes are kept aside; highwater.aside.max.bytes and the disk had room for {}",
                        partition.topicPartition(),
                        maxBytes);
            }
            long written = sizeOf(folder);
            if (written == 0) {
                FileTree.delete(folder);
                return null;
            }
            if (content.isReplaced()) {
                Files.createFile(folder.resolve(REPLACED));
            }
            label(folder, partition, cause, content.isRoutine());
            (content.isRoutine() ? routine : rare).add(new Folder(folder, nowMs, written, partition.topicId()));
            sizeBytes = rare.sizeBytes + routine.sizeBytes;
        } catch (IOException | RuntimeException e) {
            FileTree.delete(folder);
            throw e;
        }
        trim();
        return folder;
    }

    /** Deletes the oldest folders until the limits hold, and notices those that an administrator has removed. */
    public synchronized void expire() throws IOException {
        read();
        trim();
    }

    /** Deletes folders if the disk is getting full. To be called often; waits for other callers only in that case. */
    public void giveWay() throws IOException {
        if (sizeBytes > 0 && sizeBytes > allowedBytes(disk.space())) {
            trim();
        }
    }

    /** Deletes the folders of topics that are gone. */
    public synchronized void removeTopics(Predicate<Uuid> isGone) throws IOException {
        if (!isRead) {
            read();
        }
        for (Rank rank : List.of(routine, rare)) {
            for (Folder folder : List.copyOf(rank.folders)) {
                if (folder.topicId != null && isGone.test(folder.topicId)) {
                    LOG.atLevel(rank == rare ? Level.INFO : Level.DEBUG)
                            .log("Deleted {} with its topic", delete(rank, folder));
                }
            }
        }
    }

    /** Deletes some files of a partition, and each folder that has no records left. Spares {@link Content#isReplaced}. */
    public synchronized void removeFiles(TopicIdPartition partition, FileTest isGone) throws IOException {
        if (!isRead) {
            read();
        }
        boolean hasShrunk = false;
        for (Rank rank : List.of(routine, rare)) {
            for (Folder folder : List.copyOf(rank.folders)) {
                if (partition.topicId().equals(folder.topicId)
                        && isOf(partition, folder.path)
                        && !Files.exists(folder.path.resolve(REPLACED))) {
                    for (Path file : list(folder.path)) {
                        hasShrunk |= isGone.test(file) && Files.deleteIfExists(file);
                    }
                    if (sizeOf(folder.path) == 0) {
                        LOG.atLevel(rank == rare ? Level.INFO : Level.DEBUG)
                                .log("Deleted {} with its records", delete(rank, folder));
                    }
                }
            }
        }
        if (hasShrunk) {
            read();
        }
    }

    /** The size of all that is kept. Does not wait. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** The folders of a partition, the newest first. Any of them may be deleted at any time. */
    public List<Path> foldersOf(TopicIdPartition partition) throws IOException {
        List<Folder> found = new ArrayList<>();
        for (Path path : list(root)) {
            Matcher name = FOLDER.matcher(path.getFileName().toString());
            if (name.matches()
                    && isOf(partition, path)
                    && Files.isDirectory(path)
                    && PartitionMetadata.match(path, partition.topicId()) == PartitionMetadata.Match.SAME) {
                found.add(new Folder(path, Long.parseLong(name.group(1)), 0, partition.topicId()));
            }
        }
        return found.stream()
                .sorted(Comparator.comparingLong(Folder::createdMs).reversed())
                .map(Folder::path)
                .toList();
    }

    private static boolean isOf(TopicIdPartition partition, Path folder) {
        String name = folder.getFileName().toString();
        String afterTime = name.substring(name.indexOf('-') + 1);
        return afterTime.equals(nameOf(partition)) || afterTime.equals(nameOf(partition) + ROUTINE_SUFFIX);
    }

    private static String nameOf(TopicIdPartition partition) {
        String topic = partition.topic();
        return topic.substring(0, Math.min(topic.length(), MAX_TOPIC_CHARS)) + "-" + partition.partition();
    }

    private long youngBytes(long nowMs) {
        return rare.folders.stream()
                .filter(folder -> nowMs - folder.createdMs < MIN_AGE_MS)
                .mapToLong(Folder::sizeBytes)
                .sum();
    }

    private Path createFolder(String name, long nowMs) throws IOException {
        // Many folders of one moment get ascending times. Only a clock that is set far back ends that.
        boolean isSameMoment = lastNamedMs >= nowMs && lastNamedMs - nowMs < MIN_AGE_MS;
        for (lastNamedMs = isSameMoment ? lastNamedMs + 1 : nowMs; ; lastNamedMs++) {
            Path folder = root.resolve(lastNamedMs + "-" + name);
            if (!Files.exists(folder)) {
                return Files.createDirectories(folder);
            }
        }
    }

    private void label(Path folder, TopicIdPartition partition, String cause, boolean isRoutine) throws IOException {
        String text = partition.topicPartition() + ": " + cause + "\n";
        if (isRoutine) {
            Files.writeString(
                    folder.resolve(PartitionMetadata.FILE_NAME), PartitionMetadata.format(partition.topicId()));
            Files.writeString(folder.resolve(CAUSE), text);
        } else {
            PartitionMetadata.writeNew(folder, partition.topicId());
            DurableFiles.replace(folder.resolve(CAUSE), text);
            DurableFiles.syncDirectory(root);
            DurableFiles.syncDirectory(logDirectory);
        }
    }

    /** How large all folders together may be now. */
    private long allowedBytes(DiskSpace space) {
        long share = Math.min(limits.get().maxBytes(), space.totalBytes() / DISK_PARTS);
        long spare = space.spareBytes() + sizeBytes;
        return Math.max(0, Math.min(share, spare));
    }

    private synchronized void trim() throws IOException {
        long maxBytes = allowedBytes(disk.space());
        long oldestMs = wallMs.getAsLong() - limits.get().maxAgeMs();
        while (!rare.folders.isEmpty() && (rare.sizeBytes > maxBytes || rare.folders.element().createdMs < oldestMs)) {
            String cause = rare.sizeBytes > maxBytes
                    ? "highwater.aside.max.bytes and the disk have room for " + maxBytes + " bytes"
                    : "it is older than highwater.aside.retention.ms";
            LOG.info("Deleted {}: {}", delete(rare, rare.folders.element()), cause);
        }
        while (!routine.folders.isEmpty()
                && (routine.sizeBytes > maxBytes - rare.sizeBytes
                        || routine.folders.element().createdMs < oldestMs
                        || routine.folders.size() > MAX_ROUTINE_FOLDERS)) {
            LOG.debug("Deleted {}", delete(routine, routine.folders.element()));
        }
    }

    private Path delete(Rank rank, Folder folder) throws IOException {
        rank.folders.remove(folder);
        rank.sizeBytes -= folder.sizeBytes;
        sizeBytes = rare.sizeBytes + routine.sizeBytes;
        FileTree.delete(folder.path);
        return folder.path;
    }

    /** Does not look into the routine folders that are known. */
    private synchronized void read() throws IOException {
        Map<Path, Folder> known = routine.folders.stream().collect(Collectors.toMap(Folder::path, folder -> folder));
        List<Folder> found = new ArrayList<>();
        for (Path path : list(root)) {
            Matcher name = FOLDER.matcher(path.getFileName().toString());
            if (known.containsKey(path)) {
                found.add(known.get(path));
            } else if (name.matches() && Files.isDirectory(path)) {
                found.add(new Folder(path, Long.parseLong(name.group(1)), sizeOf(path), topicIdOf(path)));
            }
        }
        found.sort(Comparator.comparingLong(Folder::createdMs).thenComparing(Folder::path));
        rare.clear();
        routine.clear();
        found.forEach(folder -> (folder.path.toString().endsWith(ROUTINE_SUFFIX) ? routine : rare).add(folder));
        sizeBytes = rare.sizeBytes + routine.sizeBytes;
        isRead = true;
    }

    private static @Nullable Uuid topicIdOf(Path folder) {
        try {
            return PartitionMetadata.readTopicId(folder);
        } catch (IOException e) {
            return null; // the other limits still end this folder
        }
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
