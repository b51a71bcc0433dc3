package io.highwater.broker.config;

import io.highwater.controlplane.TopicDefinition;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** The settings of one kind of resource, read from the tables in this package. */
public final class SettingTable {
    /** Settings of a broker; the fallbacks of the topic settings are among them. */
    public static final SettingTable BROKER = read("broker-settings.txt");

    /** Settings of a topic, as Kafka defines them. */
    public static final SettingTable TOPIC = ofTopics();

    /** Settings of a group. */
    public static final SettingTable GROUP = read("group-settings.txt");

    /** Settings of a client metrics subscription. */
    public static final SettingTable CLIENT_METRICS = read("client-metrics-settings.txt");

    private final Map<String, Setting> byName;

    private SettingTable(Map<String, Setting> byName) {
        this.byName = byName;
    }

    /** The setting of that name; null if there is none. */
    public @Nullable Setting find(String name) {
        return byName.get(name);
    }

    /**
     * The setting of that name.
     *
     * @throws IllegalStateException if there is none
     */
    public Setting get(String name) {
        Setting setting = byName.get(name);
        if (setting == null) {
            throw new IllegalStateException("no such setting: " + name);
        }
        return setting;
    }

    /** All settings, in the order of the table. */
    public Collection<Setting> all() {
        return byName.values();
    }

    /** Names, types and defaults in Kafka's form. Classes are text, so that none is loaded. */
    public ConfigDef definition() {
        ConfigDef definition = new ConfigDef();
        for (Setting setting : all()) {
            ConfigDef.Type type = setting.type() == ConfigDef.Type.CLASS ? ConfigDef.Type.STRING : setting.type();
            definition.define(setting.name(), type, setting.defaultText(), setting.importance(), "");
        }
        return definition;
    }

    /** Warnings for those of these settings that have no effect: one for each reason. */
    public List<String> withoutEffect(Collection<String> names) {
        Map<String, List<String>> byReason = new TreeMap<>();
        for (String name : new TreeSet<>(names)) {
            Setting setting = find(KnownNames.baseName(name));
            if (setting != null && setting.fate().kind() == Fate.Kind.IDLE) {
                byReason.computeIfAbsent(setting.fate().reason(), reason -> new ArrayList<>())
                        .add(name);
            }
        }
        List<String> sentences = new ArrayList<>();
        byReason.forEach((reason, idle) -> sentences.add(withoutEffect(idle, reason)));
        return sentences;
    }

    static String withoutEffect(Collection<String> names, String reason) {
        return "set, but without effect in Highwater: " + String.join(", ", names) + " (" + reason + ")";
    }

    private static SettingTable ofTopics() {
        Map<String, Setting> settings = new TreeMap<>();
        for (ConfigDef.ConfigKey key : TopicDefinition.SETTINGS.configKeys().values()) {
            settings.put(
                    key.name,
                    new Setting(
                            key.name,
                            key.type,
                            ConfigDef.convertToString(key.defaultValue, key.type),
                            false,
                            key.importance,
                            Setting.Change.OWN,
                            key.internalConfig,
                            TopicDefinition.fallbacks(key.name).stream()
                                    .map(each -> new Setting.Fallback(each.getKey(), each.getValue()))
                                    .toList(),
                            AllowedValues.of(key.validator),
                            Fate.OBEYED));
        }
        return new SettingTable(Collections.unmodifiableMap(settings));
    }

    private static SettingTable read(String resource) {
        Map<String, Setting> settings = new LinkedHashMap<>();
        lines(resource).map(SettingTable::setting).forEach(setting -> settings.put(setting.name(), setting));
        return new SettingTable(Collections.unmodifiableMap(settings));
    }

    /** The columns of each line. */
    private static Stream<String[]> lines(String resource) {
        try (InputStream in = SettingTable.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("missing from the jar: " + resource);
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
            return lines
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.trim().split("\\s+", -1))
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Setting setting(String[] columns) {
        if (columns.length != 9) {
            throw new IllegalStateException("not nine columns: " + String.join(" ", columns));
        }
        String defaultText = columns[2];
        return new Setting(
                columns[0],
                ConfigDef.Type.valueOf(columns[1].toUpperCase(Locale.ROOT)),
                defaultText.equals("-") || defaultText.equals("!") ? null : defaultText.equals("~") ? "" : defaultText,
                defaultText.equals("!"),
                ConfigDef.Importance.valueOf(columns[4].toUpperCase(Locale.ROOT)),
                Setting.Change.valueOf(columns[5].toUpperCase(Locale.ROOT)),
                columns[6].equals("internal"),
                fallbacks(columns[7]),
                AllowedValues.parse(columns[3]),
                Fate.parse(columns[8]));
    }

    private static List<Setting.Fallback> fallbacks(String text) {
        return text.equals("-")
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(SettingTable::fallback)
                        .collect(Collectors.toUnmodifiableList());
    }

    private static Setting.Fallback fallback(String text) {
        int star = text.indexOf('*');
        return star < 0
                ? new Setting.Fallback(text, 1)
                : new Setting.Fallback(text.substring(0, star), Long.parseLong(text.substring(star + 1)));
    }
}
