package io.highwater.cli.backup.restore;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.ProtectiveSettings;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.controlplane.format.RestoredCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * What {@code restore --finish} needs of a catalog. A restored cluster keeps it as JSON in settings of all brokers,
 * because the backup may expire first, and a topic can only have settings that Kafka knows.
 */
public record SuspendedSettings(ProtectiveSettings fileSettings, List<OfTopic> topics) {
    /** The value of a setting has at most 32,767 bytes. */
    private static final int PART_CHARS = 30_000;

    private static final Set<String> NEEDED = Set.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);

    /** Sorted, because all controllers must get the same text. */
    public record OfTopic(String name, String id, SortedMap<String, String> settings) {}

    /** For these topics of a catalog. */
    public static SuspendedSettings of(ProtectiveSettings fileSettings, List<BackupCatalog.Topic> topics) {
        List<OfTopic> entries = new ArrayList<>();
        for (BackupCatalog.Topic topic : topics) {
            SortedMap<String, String> settings = new TreeMap<>(topic.settings());
            settings.keySet().retainAll(NEEDED);
            entries.add(new OfTopic(topic.name(), topic.id(), settings));
        }
        return new SuspendedSettings(fileSettings, entries);
    }

    /** From the settings of all brokers. Null if release 0.5 has restored the cluster, or a broker hides the values. */
    public static @Nullable SuspendedSettings in(Config defaults) {
        StringBuilder text = new StringBuilder();
        for (int number = 0; ; number++) {
            ConfigEntry part = defaults.get(RestoredCluster.SUSPENDED_PREFIX + number);
            if (part == null || part.value() == null) {
                return text.isEmpty() ? null : MoveJson.read(text.toString(), SuspendedSettings.class);
            }
            text.append(part.value());
        }
    }

    /** The topics, without their partitions. */
    public List<BackupCatalog.Topic> asInCatalog() {
        return topics.stream()
                .map(topic -> new BackupCatalog.Topic(topic.name, topic.id, topic.settings, List.of()))
                .toList();
    }

    SortedMap<String, String> asSettings() {
        String text = MoveJson.write(this);
        SortedMap<String, String> parts = new TreeMap<>();
        for (int from = 0; from < text.length(); from += PART_CHARS) {
            parts.put(
                    RestoredCluster.SUSPENDED_PREFIX + parts.size(),
                    text.substring(from, Math.min(text.length(), from + PART_CHARS)));
        }
        return parts;
    }
}
