package io.highwater.controlplane;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Kafka's definition of topic settings. Controller, broker and log all use it, so they cannot disagree. */
public final class TopicDefinition {
    /** Name, type, default and allowed values of each setting. Must not be changed. */
    public static final ConfigDef SETTINGS = LogConfig.configDefCopy();

    private TopicDefinition() {}

    /** The broker settings that a topic setting falls back to, in order, each with the factor to the topic's unit. */
    public static List<Map.Entry<String, Long>> fallbacks(String name) {
        return ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of()).stream()
                .map(synonym -> Map.entry(
                        synonym.name(), Long.valueOf(synonym.converter().apply("1"))))
                .toList();
    }
}
