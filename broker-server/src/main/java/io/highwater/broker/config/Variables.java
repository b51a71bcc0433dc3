package io.highwater.broker.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Replaces <code>${provider:path:key}</code> with the values from Kafka's {@code config.providers}. */
final class Variables {
    private static final String PROVIDERS = "config.providers";

    /** Kafka's controller reads these from the metadata as they are. */
    private static final Set<String> OF_CONTROLLER = Set.of("min.insync.replicas", "unclean.leader.election.enable");

    private Variables() {}

    /** Whether the value has a variable. */
    static boolean areIn(String value) {
        return value.contains("${");
    }

    /**
     * The value of one dynamic setting. Waits for its provider.
     *
     * @param all the settings among which the providers are configured
     */
    static String resolve(String name, String value, Map<String, String> all) {
        if (!areIn(value)) {
            return value;
        }
        if (OF_CONTROLLER.contains(name)) {
            throw new InvalidSettingException(name, name + " cannot have a variable, because the controller reads it");
        }
        Map<String, String> one = new LinkedHashMap<>(all);
        one.keySet().removeIf(each -> !each.startsWith(PROVIDERS));
        one.put(name, value);
        try {
            return resolve(one).getOrDefault(name, value);
        } catch (RuntimeException | LinkageError e) {
            throw new InvalidSettingException(name, name + " cannot be resolved: " + e.getMessage());
        }
    }

    static Map<String, String> resolve(Map<String, String> settings) {
        if (!settings.containsKey(PROVIDERS) || settings.values().stream().noneMatch(Variables::areIn)) {
            return settings;
        }
        Map<String, String> resolved = new LinkedHashMap<>(settings);
        try {
            resolved.putAll(new AbstractConfig(new ConfigDef(), settings, false).originalsStrings());
        } catch (KafkaException e) {
            throw new InvalidSettingException(PROVIDERS, PROVIDERS + ": " + e.getMessage());
        }
        return resolved;
    }
}
