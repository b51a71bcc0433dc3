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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** What the texts of settings mean. The cluster may know other settings, and has the last word. Pure. */
public final class SettingValues {
    /** Of topics and brokers. */
    private static final Pattern DROPPED = Pattern.compile(
            "(log\\.)?message\\.(format\\.version|downconversion\\.enable|timestamp\\.difference\\.max\\.ms)");

    /** The names of topics' settings, by the broker's setting that has the same unit. */
    private static final Map<String, String> OF_TOPICS = SettingTable.TOPIC.all().stream()
            .filter(setting -> !setting.fallbacks().isEmpty())
            .collect(Collectors.toMap(
                    setting -> setting.fallbacks().getFirst().name(), Setting::name, (first, other) -> first));

    private SettingValues() {}

    /** Whether Kafka 3 has the setting, and Kafka 4 does not. */
    static boolean isDropped(String name) {
        return DROPPED.matcher(name).matches();
    }

    /** The setting that topics inherit from this one of their brokers; null if there is none. */
    static @Nullable String inheritedFrom(String ofBroker) {
        return OF_TOPICS.get(ofBroker);
    }

    /** Whether a file can have this setting for all brokers. Others are secret, need a restart, or are the cluster's own state. */
    static boolean isDefault(String name) {
        Setting setting = SettingTable.BROKER.find(name);
        return setting != null
                && setting.change() == Setting.Change.CLUSTER
                && !setting.sensitive()
                && !name.matches("highwater\\.(restored\\..*|accepted\\.losses)");
    }

    /** A cluster takes any name for all its brokers, and does nothing with one that it does not know. */
    static @Nullable String mistakeInDefault(String name, String text) {
        String ofBroker = SettingTable.TOPIC.find(name) == null || isDefault(name)
                ? null
                : SettingTable.TOPIC.get(name).fallbacks().stream()
                        .map(Setting.Fallback::name)
                        .findFirst()
                        .orElse(null);
        if (ofBroker != null) {
            return "for all brokers, " + name + " has the name " + ofBroker;
        }
        return isDefault(name) || SettingTable.BROKER.find(name) == null
                ? mistakeIn(SettingTable.BROKER, name, text)
                : name + " cannot be set for all brokers while they run"
                        + (name.matches("log\\.(retention|roll)\\..*(hours|minutes)")
                                ? "; use " + name.replaceFirst("[a-z]+$", "ms")
                                : "");
    }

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
        Setting setting = Stream.of(SettingTable.TOPIC, SettingTable.GROUP, SettingTable.BROKER)
                .map(table -> table.find(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        try {
            Object value = ConfigDef.parseType(name, text, setting == null ? ConfigDef.Type.STRING : setting.type());
            return value instanceof List<?> list ? Set.copyOf(list) : value;
        } catch (ConfigException e) {
            return text;
        }
    }

    /** Why a cluster refuses this setting, if that shows without it. A cluster names only the first of a topic. */
    public static @Nullable String mistakeIn(SettingTable table, String name, String text) {
        Setting setting = table.find(name);
        if (setting == null) {
            return "unknown setting " + Phrases.quoted(name)
                    + SimilarName.among(table.all().stream().map(Setting::name), name)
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
