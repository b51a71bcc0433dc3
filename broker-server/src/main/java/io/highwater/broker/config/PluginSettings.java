package io.highwater.broker.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Reconfigurable;
import org.jspecify.annotations.Nullable;

/** Brings dynamic settings to a plugin that is {@link Reconfigurable}: it can refuse a change, and gets stored ones. */
public final class PluginSettings {
    private final Reconfigurable plugin;

    /** What the plugin has accepted last. */
    private volatile BrokerConfig used;

    private PluginSettings(Reconfigurable plugin, BrokerConfig used) {
        this.plugin = plugin;
        this.used = used;
    }

    /** For a plugin that was configured with the current settings. */
    public static void follow(LiveConfig live, Reconfigurable plugin) {
        PluginSettings settings = new PluginSettings(plugin, live.current());
        live.beforeChange((then, named) -> {
            if (settings.differ(live.current(), then)) {
                plugin.validateReconfiguration(values(then));
            }
        });
        live.onChange(settings::use);
    }

    /** Validates again, because another node may have accepted the change. */
    private void use(BrokerConfig now) {
        if (differ(used, now)) {
            plugin.validateReconfiguration(values(now));
            plugin.reconfigure(values(now));
            used = now;
        }
    }

    private boolean differ(BrokerConfig one, BrokerConfig other) {
        return plugin.reconfigurableConfigs().stream()
                .anyMatch(name -> !Objects.equals(one.rawValue(name), other.rawValue(name)));
    }

    /** As in Kafka: the broker's settings with their types, all others as text. */
    private static Map<String, @Nullable Object> values(BrokerConfig config) {
        Map<String, @Nullable Object> values = new HashMap<>(config.raw());
        SettingTable.BROKER.all().forEach(setting -> values.put(setting.name(), config.value(setting.name())));
        return values;
    }
}
