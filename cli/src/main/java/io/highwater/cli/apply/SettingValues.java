package io.highwater.cli.apply;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.broker.config.SimilarName;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** What the texts of topics' settings mean. The cluster may know other settings, and has the last word. Pure. */
public final class SettingValues {
    private SettingValues() {}

    /** Whether Kafka reads both as the same, such as {@code .50} and {@code 0.5}. */
    public static boolean areEqual(String name, @Nullable String one, @Nullable String other) {
        return Objects.equals(one, other) || Objects.equals(parse(name, one), parse(name, other));
    }

    /** As a cluster shows it. */
    static String canonical(String name, String text) {
        Object value = parse(name, text);
        return value == null || value instanceof Set ? text : value.toString();
    }

    /** A number, a boolean, a set or a text. What cannot be parsed stays text. */
    static @Nullable Object parse(String name, @Nullable String text) {
        Setting setting = SettingTable.TOPIC.find(name);
        try {
            Object value = ConfigDef.parseType(name, text, setting == null ? ConfigDef.Type.STRING : setting.type());
            return value instanceof List<?> list ? Set.copyOf(list) : value;
        } catch (ConfigException e) {
            return text;
        }
    }

    /** Why a cluster refuses this setting, if that shows without it. A cluster names only the first of a topic. */
    public static @Nullable String mistakeIn(String name, String text) {
        Setting setting = SettingTable.TOPIC.find(name);
        if (setting == null) {
            return "unknown setting " + Phrases.quoted(name)
                    + SimilarName.among(SettingTable.TOPIC.all().stream().map(Setting::name), name)
                            .map(near -> "; did you mean " + near + "?")
                            .orElse("");
        }
        try {
            Object unused = setting.parse(text);
            return null;
        } catch (InvalidSettingException e) {
            return e.getMessage();
        }
    }

    /** What a topic gets from a broker with these settings. */
    static Map<String, String> defaults(Map<String, String> ofBroker) {
        Map<String, String> defaults = new HashMap<>();
        for (Setting setting : SettingTable.TOPIC.all()) {
            String value = setting.fallbacks().stream()
                    .filter(fallback -> ofBroker.containsKey(fallback.name()))
                    .findFirst()
                    .map(fallback -> inTopicsUnit(ofBroker.getOrDefault(fallback.name(), ""), fallback.factor()))
                    .orElse(setting.defaultText());
            if (value != null) {
                defaults.put(setting.name(), value);
            }
        }
        return defaults;
    }

    private static String inTopicsUnit(String value, long factor) {
        return factor == 1 ? value : Long.toString(Math.max(-1, Long.parseLong(value.strip()) * factor));
    }
}
