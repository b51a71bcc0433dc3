package io.highwater.storage.dir;

import io.highwater.storage.dir.DirectoryRefusedException.Reason;
import io.highwater.storage.dir.PartitionDirectory.Kind;
import io.highwater.storage.system.FileRules;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One log directory, locked for this process while it is open. Everything here blocks: for start, stop and disk
 * workers. Safe from any thread.
 */
public final class LogDirectory implements AutoCloseable {
    static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
    static final String CLEANER_OFFSETS = "cleaner-offset-checkpoint";
    static final String LOG_START_OFFSETS = "log-start-offset-checkpoint";
    static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    /** Known directories that do not belong to a partition of this broker. */
    private static final Set<String> NOT_PARTITIONS =
            Set.of("remote-log-index-cache", "__cluster_metadata-0", "lost+found", AsideFiles.DIRECTORY_NAME);

    private final Path path;
    private final DirectoryLock lock;
    private final OffsetCheckpoint recoveryPoints;
    private final OffsetCheckpoint highWatermarks;
    private final OffsetCheckpoint logStartOffsets;
    private final OffsetCheckpoint cleanerOffsets;
    private volatile @Nullable DirectoryIdentity identity;

    LogDirectory(Path path, DirectoryLock lock, @Nullable DirectoryIdentity identity) {
        this.path = path;
        this.lock = lock;
        this.identity = identity;
        this.recoveryPoints = new OffsetCheckpoint(path.resolve(RECOVERY_POINTS));
        this.highWatermarks = new OffsetCheckpoint(path.resolve(HIGH_WATERMARKS));
        this.logStartOffsets = new OffsetCheckpoint(path.resolve(LOG_START_OFFSETS));
        this.cleanerOffsets = new OffsetCheckpoint(path.resolve(CLEANER_OFFSETS));
    }

    /**
     * Checks and locks all log directories of this node, and creates missing ones. If one is refused, none is opened
     * and nothing on disk has changed.
     *
     * @param nodeId of this node; a directory of another is refused
     * @param clusterId that the directories must belong to; null accepts any, if it is the same in all of them
     * @throws DirectoryRefusedException with the first problem found
     */
    public static List<LogDirectory> openAll(List<Path> paths, int nodeId, @Nullable String clusterId)
            throws DirectoryRefusedException {
        return new LogDirectoryOpener(nodeId, clusterId).openAll(paths);
    }

    /** The checks with which {@link #openAll} begins. Changes nothing. */
    public static void checkAll(List<Path> paths, int nodeId, @Nullable String clusterId)
            throws DirectoryRefusedException {
        var unused = new LogDirectoryOpener(nodeId, clusterId).inspectAll(paths);
    }

    public Path path() {
        return path;
    }

    /** The cluster and node that the directory belongs to; null while it is not formatted. */
    public @Nullable DirectoryIdentity identity() {
        return identity;
    }

    /**
     * Reads the identity again, after the directory may have been formatted elsewhere.
     *
     * @throws DirectoryRefusedException if it cannot be read or is invalid
     */
    public @Nullable DirectoryIdentity refreshIdentity() throws DirectoryRefusedException {
        DirectoryIdentity present = DirectoryIdentity.read(path);
        identity = present;
        return present;
    }

    /** The recovery point of each log: all below it is flushed. A damaged file may be read as empty. */
    public OffsetCheckpoint recoveryPoints() {
        return recoveryPoints;
    }

    /** High watermarks; may contain partitions that have been deleted. */
    public OffsetCheckpoint highWatermarks() {
        return highWatermarks;
    }

    /** Log start offsets that lie inside a segment; a damaged file may be read as empty. */
    public OffsetCheckpoint logStartOffsets() {
        return logStartOffsets;
    }

    /** In place of offsets: when each compacted log last had all committed records, by the wall clock. */
    public OffsetCheckpoint caughtUpTimes() {
        return new OffsetCheckpoint(path.resolve(".highwater-caught-up"));
    }

    /** First offset of each compacted log that has not been cleaned. */
    public OffsetCheckpoint cleanerOffsets() {
        return cleanerOffsets;
    }

    /**
     * Reads and deletes the marker of a clean shutdown, so that a crash from now on is noticed.
     *
     * @return null if the last shutdown was not clean
     * @throws IOException if the disk failed
     */
    public @Nullable CleanShutdown takeCleanShutdown() throws IOException {
        return CleanShutdown.take(path);
    }

    /**
     * Writes the marker of a clean shutdown: its last step, after every log was closed.
     *
     * @throws IOException if the disk failed
     */
    public void markCleanShutdown(long brokerEpoch) throws IOException {
        new CleanShutdown(brokerEpoch).write(path);
    }

    /**
     * All partition directories, of every kind.
     *
     * @throws DirectoryRefusedException if a directory in it has a name that is not a partition's, or it cannot be read
     */
    public List<PartitionDirectory> partitionDirectories() throws DirectoryRefusedException {
        return partitionDirectories(path);
    }

    /** The same for a log directory that is not open. */
    public static List<PartitionDirectory> partitionDirectories(Path path) throws DirectoryRefusedException {
        List<PartitionDirectory> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(path)) {
            for (Path entry : (Iterable<Path>) entries::iterator) {
                if (Files.isDirectory(entry)
                        && !NOT_PARTITIONS.contains(entry.getFileName().toString())) {
                    found.add(parse(path, entry));
                }
            }
        } catch (IOException e) {
            throw new DirectoryRefusedException(
                    Reason.UNUSABLE, path, "log directory " + path + " cannot be read: " + e.getMessage(), e);
        }
        return found;
    }

    /** The path of a partition's {@link Kind#LIVE} directory, whether it exists or not. */
    public Path pathOf(TopicPartition partition) {
        return path.resolve(PartitionDirectory.liveName(partition));
    }

    /**
     * Checks that a partition's path does not lead to another topic's directory, as it can where the file system
     * ignores letter case. That directory would be taken for one of a deleted topic.
     *
     * @throws IOException if it does
     */
    public void requireOwnName(TopicPartition partition) throws IOException {
        if (Files.exists(pathOf(partition))) {
            String[] names = path.toFile().list();
            requireOwnName(PartitionDirectory.liveName(partition), names == null ? List.of() : List.of(names));
        }
    }

    /** @param entries of this directory, in which the file system has found the name */
    void requireOwnName(String name, List<String> entries) throws IOException {
        for (String entry : entries) {
            if (entry.equalsIgnoreCase(name) && !entries.contains(name)) {
                throw new IOException("the file system of " + path + " ignores letter case, so it cannot hold " + name
                        + " beside " + entry + ": delete one of the two topics, or use another file system");
            }
        }
    }

    /**
     * Creates a partition's directory with its {@code partition.metadata}. An existing directory is kept if it belongs
     * to the same topic. That of a deleted topic with the same name is renamed to a {@link Kind#STRAY} one.
     *
     * @return its path
     * @throws IOException if the disk failed
     */
    public Path createPartitionDirectory(TopicPartition partition, Uuid topicId) throws IOException {
        Path created = pathOf(partition);
        Uuid present = Files.isDirectory(created) ? PartitionMetadata.readTopicId(created) : null;
        if (present != null && !present.equals(topicId)) {
            Path aside = rename(created, partition, Kind.STRAY);
            LOG.warn(
                    "{} belongs to a deleted topic of the same name with id {}, not to {}; it is renamed to {}",
                    created,
                    present,
                    topicId,
                    aside);
        }
        if (!Files.isDirectory(created)) {
            Files.createDirectory(created); // fsynced by the first flush of its log, and by each checkpoint
        }
        if (!topicId.equals(present)) {
            PartitionMetadata.writeNew(created, topicId);
        }
        return created;
    }

    /**
     * Renames a partition's directory atomically to another kind.
     *
     * @param kind the new kind, not {@link Kind#LIVE}
     * @return its new path
     * @throws IOException if the disk failed
     */
    public Path rename(Path partitionDirectory, TopicPartition partition, Kind kind) throws IOException {
        if (kind == Kind.LIVE) {
            throw new IllegalArgumentException(
                    "a directory of " + partition + " cannot be renamed to a fresh live name");
        }
        Path renamed = path.resolve(PartitionDirectory.freshName(partition, kind));
        FileRules.rename(partitionDirectory, renamed);
        DurableFiles.syncDirectory(path);
        return renamed;
    }

    /**
     * Creates an empty {@link Kind#FUTURE} directory, to be filled from the replica of another log directory.
     *
     * @return its path
     * @throws IOException if the disk failed
     */
    public Path createFutureDirectory(TopicPartition partition) throws IOException {
        Path created = path.resolve(PartitionDirectory.freshName(partition, Kind.FUTURE));
        Files.createDirectory(created);
        return created;
    }

    /**
     * Renames a filled {@link Kind#FUTURE} directory atomically to the live one of its partition.
     *
     * @return its path
     * @throws IOException if a live one exists, or the disk failed
     */
    public Path promote(Path futureDirectory, TopicPartition partition) throws IOException {
        Path live = pathOf(partition);
        if (Files.exists(live)) {
            throw new FileAlreadyExistsException(live.toString());
        }
        FileRules.rename(futureDirectory, live);
        DurableFiles.syncDirectory(path);
        return live;
    }

    /**
     * Bytes that can still be written here.
     *
     * @throws IOException if the disk failed, or the directory is gone
     */
    public long usableBytes() throws IOException {
        if (Files.isRegularFile(path)) {
            throw new NotDirectoryException(path.toString()); // a file would tell the room of its disk too
        }
        return DiskSpace.of(path).usableBytes();
    }

    /**
     * Size of the file system.
     *
     * @throws IOException if the disk failed
     */
    public long totalBytes() throws IOException {
        return DiskSpace.of(path).totalBytes();
    }

    /**
     * Tries the device with a small file. Uses no channel, which an interrupt would close.
     *
     * @throws IOException if it cannot be written, or is not mounted any more
     */
    public void probe() throws IOException {
        probe(path);
    }

    /** The same for a log directory that is not open. */
    public static void probe(Path path) throws IOException {
        Files.size(path.resolve(DirectoryIdentity.FILE_NAME));
        Path file = path.resolve(".highwater-probe");
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(0);
            out.getFD().sync();
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Releases the lock, so that other processes can use the directory. May be called twice. */
    @Override
    public void close() throws IOException {
        lock.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private static PartitionDirectory parse(Path path, Path entry) throws DirectoryRefusedException {
        PartitionDirectory parsed = PartitionDirectory.parse(entry);
        if (parsed == null) {
            throw new DirectoryRefusedException(
                    Reason.STRANGE_CONTENT,
                    path,
                    "log directory " + path + " contains the directory '" + entry.getFileName()
                            + "', whose name is not a topic, a dash and a partition; move it elsewhere");
        }
        return parsed;
    }
}
