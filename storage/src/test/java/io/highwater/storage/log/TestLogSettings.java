package io.highwater.storage.log;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Parses topic settings with Kafka's definition, as the broker does. */
public final class TestLogSettings {
    private static final ConfigDef DEFINITION = LogConfig.configDefCopy();

    private TestLogSettings() {}

    public static LogSettings of(Map<String, String> topicConfig) {
        return LogSettings.of(DEFINITION, topicConfig);
    }
}
