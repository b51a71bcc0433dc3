package io.highwater.controlplane;

import io.highwater.storage.log.MoveState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Kafka's definition of topic settings, and the one of a move. Controller, broker and log all use it, so they cannot disagree. */
public final class TopicDefinition {
    /** Name, type, default and allowed values of each setting. Must not be changed. */
    public static final ConfigDef SETTINGS = LogConfig.configDefCopy()
            .defineInternal(
                    MoveState.SETTING,
                    ConfigDef.Type.STRING,
                    null,
                    ConfigDef.ValidString.in(null, MoveState.FOLLOW.text(), MoveState.CUTOVER.text()),
                    ConfigDef.Importance.LOW,
                    "Locks the target of a move.");

    /** A reassignment, a restore or a move owns these for a while. No file, backup or copy gives them to another topic. */
    public static final Set<String> TEMPORARY = Set.of(
            "leader.replication.throttled.replicas", "follower.replication.throttled.replicas", MoveState.SETTING);

    /** These decide what a topic takes and keeps, so the defaults of another cluster must not change them. */
    public static final List<String> ESSENTIAL = List.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.DELETE_RETENTION_MS_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
            TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
            TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG);

    private TopicDefinition() {}

    /** The broker settings that a topic setting falls back to, in order, each with the factor to the topic's unit. */
    public static List<Map.Entry<String, Long>> fallbacks(String name) {
        return ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of()).stream()
                .map(synonym -> Map.entry(
                        synonym.name(), Long.valueOf(synonym.converter().apply("1"))))
                .toList();
    }
}
