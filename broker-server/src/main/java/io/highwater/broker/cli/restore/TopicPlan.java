package io.highwater.broker.cli.restore;

import io.highwater.broker.backup.restore.RestorePlan;
import io.highwater.broker.backup.store.BackupCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;

/**
 * Decides how one topic is restored.
 *
 * @param name in the running cluster
 * @param exists whether the cluster has a topic of that name
 */
record TopicPlan(BackupCatalog.Topic source, String name, int replicas, boolean exists) {
    /**
     * With these, a leader takes each record as it is, and deletes none. The topic's own settings may be stricter than
     * those under which its old records were written.
     */
    static final Map<String, String> WHILE_WRITING = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, RestorePlan.UNLIMITED,
            TopicConfig.RETENTION_BYTES_CONFIG, RestorePlan.UNLIMITED,
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG, Integer.toString(100 << 20),
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.CREATE_TIME.name,
            TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE),
            TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, Long.toString(Long.MAX_VALUE));

    private static final int MAX_BATCH_BYTES = 512 << 10;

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

    /** Before compression. A single record may be larger. */
    int batchBytes() {
        String own = source.settings().get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
        return own == null
                ? MAX_BATCH_BYTES
                : Math.max(1 << 10, Math.min(MAX_BATCH_BYTES, Integer.parseInt(own.strip())));
    }

    Map<String, String> settingsWhileWriting() {
        Map<String, String> settings = settingsAfterwards();
        settings.putAll(WHILE_WRITING);
        return settings;
    }

    /** Those that the user switches on when the records may expire. */
    List<String> suspendedSettings() {
        List<String> names = new ArrayList<>(RestorePlan.suspendedRetention(source));
        names.removeIf(setting -> RestorePlan.UNLIMITED.equals(source.settings().get(setting)));
        if (Boolean.parseBoolean(source.settings().get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG))) {
            names.add(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
        }
        return names;
    }

    /** As after the restore of a cluster, retention and tiering are off. */
    Map<String, String> settingsAfterwards() {
        Map<String, String> settings = new TreeMap<>(RestorePlan.settingsOf(source));
        settings.computeIfPresent(
                TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG,
                (unused, own) -> Integer.toString(Math.min(replicas, Integer.parseInt(own.strip()))));
        return settings;
    }
}
