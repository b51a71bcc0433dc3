package io.highwater.controlplane;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** Rules for the topic that lists the segments of tiered storage. Without it, remote records are out of reach. */
public final class TieredIndex {
    /** As in Kafka. */
    public static final String TOPIC = "__remote_log_metadata";

    /** With these it drops no record, and has each on disk before a local segment is deleted on its word. */
    public static final Map<String, String> SAFE_SETTINGS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1",
            TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1");

    private TieredIndex() {}

    /**
     * Why a topic must neither be deleted nor get more partitions; empty if it may.
     *
     * @param deleted the topics that the same request deletes
     */
    public static Optional<String> whyNeeded(String topic, ClusterImage image, Set<Uuid> deleted) {
        if (topic.equals(TOPIC)) {
            for (TopicView other : image.topics()) {
                String tiered = image.config(new ConfigResource(ConfigResource.Type.TOPIC, other.name()))
                        .getOrDefault(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "");
                if (Boolean.parseBoolean(tiered.trim()) && !deleted.contains(other.id())) {
                    return Optional.of(TOPIC + " is the index of tiered storage. While a tiered topic exists, it can"
                            + " neither be deleted nor get more partitions: remote records would be out of reach.");
                }
            }
        }
        return Optional.empty();
    }

    /** Why a topic must not get these settings; empty if it may. */
    public static Optional<String> whyUnsafe(String topic, Map<String, String> before, Map<String, String> after) {
        return SAFE_SETTINGS.entrySet().stream()
                .filter(safe -> topic.equals(TOPIC)
                        && safe.getValue().equals(before.get(safe.getKey()))
                        && !safe.getValue().equals(after.get(safe.getKey())))
                .map(safe -> TOPIC + " is the index of tiered storage, and must keep " + safe)
                .findFirst();
    }
}
