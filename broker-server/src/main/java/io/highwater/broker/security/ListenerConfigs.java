package io.highwater.broker.security;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.pem.PemEngineFactory;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that Kafka's security classes and plugins get for one listener: all settings of the broker, where
 * {@code listener.name.<listener>.<setting>} overrides {@code <setting>}. Settings of one SASL mechanism have its name
 * in front, for example {@code plain.sasl.jaas.config}. Unknown settings are strings.
 */
public final class ListenerConfigs {
    private ListenerConfigs() {}

    /**
     * The configuration of a listener. It also holds for this broker as a client of that listener.
     *
     * @param listener its name, as configured
     * @return a new map that Kafka's classes may change
     */
    public static Map<String, Object> of(BrokerConfig config, String listener) {
        String prefix = new ListenerName(listener).configPrefix();
        Map<String, @Nullable Object> values = new HashMap<>();
        for (Setting setting : SettingTable.BROKER.all()) {
            values.put(setting.name(), config.value(setting.name()));
        }
        Map<String, String> texts = new HashMap<>(config.raw());
        // Variables are resolved already.
        texts.keySet().removeIf(name -> name.startsWith("config.providers"));
        values.putAll(
                new AbstractConfig(BrokerSecurityConfigs.CONFIG_DEF, texts, false).valuesWithPrefixOverride(prefix));
        texts.forEach((name, text) -> {
            if (!isParsed(name, prefix, values)) {
                values.put(name, text);
            }
        });
        values.putIfAbsent(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, PemEngineFactory.class);
        return values;
    }

    /** Whether a setting has a value already, or is one of a mechanism without the listener's prefix, which is void. */
    private static boolean isParsed(String name, String prefix, Map<String, @Nullable Object> values) {
        return values.containsKey(name)
                || (name.startsWith(prefix) && values.containsKey(name.substring(prefix.length())))
                || values.containsKey(name.substring(name.indexOf('.') + 1));
    }
}
