package io.highwater.broker.backup.store;

import java.util.List;

/**
 * The object that makes a backup complete. It is written last, and deleted first.
 *
 * @param timeMs of the cut
 * @param brokers those that have replicas, or took part
 * @param bytes of all its batches
 * @param uploadedBytes those that earlier backups did not have
 * @param metadata Kafka's records, see {@code ImageRecords}
 * @param catalog its {@link BackupCatalog}
 * @param indexes a {@link LogIndex} from each broker
 */
public record Manifest(
        int version,
        String id,
        String clusterId,
        long timeMs,
        List<Integer> brokers,
        int topics,
        int partitions,
        long bytes,
        long uploadedBytes,
        Extent metadata,
        Extent catalog,
        List<Extent> indexes) {
    /** Of the format of all objects of a backup. */
    public static final int VERSION = 1;
}
