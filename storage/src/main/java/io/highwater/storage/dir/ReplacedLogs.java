package io.highwater.storage.dir;

import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/**
 * The old logs of replicas that are being copied anew, at most one for each partition. They lie among the
 * {@link AsideFiles}, whose limits do not apply to them. Waits for the disk. For the owner of the replica's files.
 */
public final class ReplacedLogs {
    private final LogDirectory directory;
    private final Path root;

    /** Touches no file yet. */
    public ReplacedLogs(LogDirectory directory) {
        this.directory = directory;
        this.root = directory.path().resolve(AsideFiles.DIRECTORY_NAME).resolve("replaced");
    }

    /** The directory of a partition's old log, whether it exists or not. */
    public Path pathOf(TopicPartition partition) {
        return root.resolve(PartitionDirectory.liveName(partition));
    }

    /** Whether the partition has an old log here. */
    public boolean has(TopicPartition partition) {
        return Files.isDirectory(pathOf(partition));
    }

    /** The partitions that have an old log here. */
    public List<TopicPartition> partitions() throws IOException {
        return AsideFiles.list(root).stream()
                .map(PartitionDirectory::parse)
                .filter(Objects::nonNull)
                .map(PartitionDirectory::partition)
                .toList();
    }

    /** Moves the closed log of a partition here, atomically. */
    public void add(TopicPartition partition) throws IOException {
        Files.createDirectories(root);
        DurableFiles.syncDirectory(root.resolve(".."));
        DurableFiles.syncDirectory(directory.path());
        move(directory.pathOf(partition), pathOf(partition));
    }

    /** Undoes {@link #add}. */
    public void restore(TopicPartition partition) throws IOException {
        move(pathOf(partition), directory.pathOf(partition));
    }

    private void move(Path from, Path to) throws IOException {
        FileRules.rename(from, to);
        DurableFiles.syncDirectory(root);
        DurableFiles.syncDirectory(directory.path());
    }
}
