package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.Suspension;
import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.cli.backup.restore.RestorePlan;
import io.highwater.cli.transfer.BatchSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * Decides how one topic is restored.
 *
 * <p>A cluster's policy for changes of settings cannot be asked about a topic that does not exist yet. So it can end a
 * run that {@code --dry-run} has passed.
 *
 * @param name in the running cluster
 * @param presentPartitions 0 if the cluster has no topic of that name
 * @param mark null if the cluster's policy refuses it
 * @param largestRecordBytes before compression; 0 until the backup is read
 * @param keepsOffsets false until the backup is read
 */
record TopicPlan(
        BackupCatalog.Topic source,
        String name,
        int replicas,
        int presentPartitions,
        @Nullable TopicRestoreMark mark,
        int largestRecordBytes,
        boolean keepsOffsets) {
    private static final int MIN_BATCH_BYTES = 1 << 10;
    private static final int MAX_BATCH_BYTES = 512 << 10;

    static TopicPlan of(
            ChosenBackup backup, BackupCatalog.Topic source, String name, int replicas, int presentPartitions) {
        Map<String, String> suspended = new TreeMap<>();
        Suspension.OF_RETENTION.forEach(setting -> suspended.put(setting, Suspension.UNLIMITED));
        for (String setting : RestorePlan.suspendedSettings(source)) {
            String own = source.settings().get(setting);
            if (own == null) {
                suspended.remove(setting);
            } else {
                suspended.put(setting, own.strip());
            }
        }
        if (Boolean.parseBoolean(source.settings().get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG))) {
            suspended.put(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "true");
        }
        TopicRestoreMark mark = new TopicRestoreMark(
                backup.manifest().parsedId(),
                false,
                suspended,
                backup.catalog().fileSettings().inheritedBy(source.settings()));
        return new TopicPlan(source, name, replicas, presentPartitions, mark, 0, false);
    }

    TopicPlan withoutMark() {
        return new TopicPlan(source, name, replicas, presentPartitions, null, largestRecordBytes, keepsOffsets);
    }

    TopicPlan withLargestRecord(int bytes) {
        return new TopicPlan(source, name, replicas, presentPartitions, mark, bytes, keepsOffsets);
    }

    TopicPlan keepingOffsets(boolean keeps) {
        return new TopicPlan(source, name, replicas, presentPartitions, mark, largestRecordBytes, keeps);
    }

    boolean exists() {
        return presentPartitions > 0;
    }

    int partitions() {
        return source.partitions().size();
    }

    List<TopicPartition> sourcePartitions() {
        return IntStream.range(0, partitions())
                .mapToObj(index -> new TopicPartition(source.name(), index))
                .toList();
    }

    static int replicasOf(BackupCatalog.Topic topic) {
        return Math.max(1, topic.partitions().get(0).replicas().size());
    }

    /** Before compression, and so that it fits the topic's own limit. A single record may be larger. */
    int batchBytes() {
        int own = ownLimit();
        int fitting = BatchSizes.fitting(own);
        return own == 0 ? MAX_BATCH_BYTES : Math.max(MIN_BATCH_BYTES, Math.min(MAX_BATCH_BYTES, fitting));
    }

    /** While the records are written. */
    int maxBatchBytes() {
        return (int) Math.min(
                Integer.MAX_VALUE, Math.max(ownLimit(), BatchSizes.needed(Math.max(batchBytes(), largestRecordBytes))));
    }

    /**
     * With these, a leader takes each record as it is, and deletes none. The topic's own settings, or its brokers', may
     * be stricter than those under which its old records were written.
     */
    Map<String, String> neededForWrites() {
        return Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
                TopicConfig.RETENTION_MS_CONFIG, Suspension.UNLIMITED,
                TopicConfig.RETENTION_BYTES_CONFIG, Suspension.UNLIMITED,
                TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(maxBatchBytes()),
                TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.CREATE_TIME.name,
                TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE),
                TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE));
    }

    Map<String, String> settingsWhileWriting() {
        Map<String, String> settings = markedSettings(false);
        settings.putAll(neededForWrites());
        return settings;
    }

    /** The settings that go when the records are written, unless {@link #markedSettings} has them. */
    Set<String> temporaryNames() {
        Set<String> names = new TreeSet<>(neededForWrites().keySet());
        if (mark != null) {
            names.add(TopicRestoreMark.SETTING);
        }
        return names;
    }

    /** {@link #settingsAfterwards}, with the mark unless nothing is left to do. */
    Map<String, String> markedSettings(boolean isWritten) {
        Map<String, String> settings = settingsAfterwards();
        if (mark != null && !(isWritten && suspendedSettings().isEmpty())) {
            settings.put(
                    TopicRestoreMark.SETTING,
                    new TopicRestoreMark(mark.backup(), isWritten, mark.suspended(), mark.fileSettings()).asSetting());
        }
        return settings;
    }

    /** 0 if it has none. */
    private int ownLimit() {
        return Integer.parseInt(source.settings()
                .getOrDefault(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, "0")
                .strip());
    }

    /** Those that the user switches on when the records may expire. */
    List<String> suspendedSettings() {
        List<String> names = new ArrayList<>(RestorePlan.suspendedSettings(source));
        names.removeIf(
                setting -> Suspension.valueOf(setting).equals(source.settings().get(setting)));
        if (Boolean.parseBoolean(source.settings().get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG))) {
            names.add(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
        }
        return names;
    }

    /** As after the restore of a cluster, retention, compaction and tiering are off. */
    Map<String, String> settingsAfterwards() {
        Map<String, String> settings = new TreeMap<>(RestorePlan.settingsOf(source));
        settings.computeIfPresent(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                (unused, own) -> Integer.toString(Math.min(replicas, Integer.parseInt(own.strip()))));
        return settings;
    }
}
