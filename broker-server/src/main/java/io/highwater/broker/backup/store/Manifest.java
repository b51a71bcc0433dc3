package io.highwater.broker.backup.store;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The object that makes a backup complete. It is written last, and deleted first.
 *
 * @param history the id of the first backup of its {@link BackupHistory}; null from release 0.5
 * @param timeMs of the cut
 * @param brokers those that have replicas, or took part
 * @param bytes of all its batches
 * @param uploadedBytes those that earlier backups did not have
 * @param metadata Kafka's records, see {@code ImageRecords}
 * @param catalog its {@link BackupCatalog}
 * @param indexes a {@link LogIndex} from each broker
 * @param excludedTopics as {@code --exclude-topics} has named them
 */
public record Manifest(
        int version,
        String id,
        String clusterId,
        @Nullable String history,
        long timeMs,
        List<Integer> brokers,
        int topics,
        int partitions,
        long bytes,
        long uploadedBytes,
        Extent metadata,
        Extent catalog,
        List<Extent> indexes,
        List<String> excludedTopics) {
    /** Of the format of all objects of a backup. */
    public static final int VERSION = 1;

    /** Release 0.5 has written no list of excluded topics. */
    public Manifest {
        excludedTopics = Objects.requireNonNullElse(excludedTopics, List.of());
    }

    /** Its id, which {@link BackupStore#manifest} has checked. */
    public BackupId parsedId() {
        return Objects.requireNonNull(BackupId.parse(id));
    }
}
