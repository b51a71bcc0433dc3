package io.highwater.broker.api.configs;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.DynamicSettings;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.broker.config.UrlSecrets;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.controlplane.format.RestoredCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/** Creates the response for each kind of resource, as Kafka does. */
final class SettingsView {
    /** Kafka hides these like all that it does not define. With them, {@code apply} can tell whom it would lock out. */
    private static final Set<String> OF_AUTHORIZER = Set.of("super.users", "allow.everyone.if.no.acl.found");

    private static final Map<String, ConfigDef.ConfigKey> OF_TOPICS = TopicDefinition.SETTINGS.configKeys();

    private final LiveConfig.State state;
    private final BrokerConfig broker;
    private final BrokerSources sources;
    private final EntryWriter entries;

    SettingsView(LiveConfig.State state, EntryWriter entries) {
        this.state = state;
        this.broker = state.config();
        this.sources = new BrokerSources(state);
        this.entries = entries;
    }

    void topic(Map<String, String> own, boolean documentation) {
        Map<String, String> effective = broker.topicConfig(own);
        for (Setting setting : SettingTable.TOPIC.all()) {
            String name = setting.name();
            boolean shown = !setting.internal() || own.containsKey(name);
            if (shown && entries.wants(name)) {
                add(
                        setting,
                        effective.get(name),
                        documentation ? documentationOf(name) : null,
                        own.get(name),
                        ConfigSource.TOPIC_CONFIG,
                        setting.fallbacks().isEmpty()
                                ? List.of()
                                : sources.of(setting.fallbacks().get(0).name(), false));
            }
        }
    }

    private static @Nullable String documentationOf(String topicSetting) {
        ConfigDef.ConfigKey key = OF_TOPICS.get(topicSetting);
        return key == null ? null : key.documentation;
    }

    void group(Map<String, String> own, List<String> streamsAssignors) {
        for (Setting setting : SettingTable.GROUP.all()) {
            String name = setting.name();
            boolean shown = !setting.internal()
                    || own.containsKey(name)
                    || setting.fallbacks().stream().anyMatch(fallback -> broker.isSet(fallback.name()));
            if (shown && entries.wants(name)) {
                String value = name.equals(GroupChanges.ASSIGNOR) && !streamsAssignors.isEmpty()
                        ? own.getOrDefault(name, streamsAssignors.get(0))
                        : groupValue(setting, own);
                add(setting, value, null, own.get(name), ConfigSource.GROUP_CONFIG, below(setting));
            }
        }
    }

    void clientMetrics(Map<String, String> own) {
        for (Setting setting : SettingTable.CLIENT_METRICS.all()) {
            if (entries.wants(setting.name())) {
                String value = own.getOrDefault(setting.name(), setting.defaultText());
                add(setting, value, null, own.get(setting.name()), ConfigSource.CLIENT_METRICS_CONFIG, List.of());
            }
        }
    }

    /** The settings of this broker: all that are not internal, and those that have a value. */
    void broker() {
        Map<String, String> given = new HashMap<>(broker.fromFile());
        given.putAll(state.shown(false));
        given.putAll(state.shown(true));
        TreeSet<String> names = new TreeSet<>(given.keySet());
        SettingTable.BROKER.all().stream()
                .filter(setting -> !setting.internal() && setting.change() != Setting.Change.RATE)
                .forEach(setting -> names.add(setting.name()));
        names.stream().filter(entries::wants).forEach(name -> brokerSetting(name, given.get(name)));
    }

    /** The dynamic settings for all brokers. */
    void clusterDefaults() {
        state.shown(false).forEach((name, value) -> {
            if (entries.wants(name)) {
                Setting setting = BrokerSources.setting(name);
                boolean sensitive =
                        setting == null ? !name.startsWith(RestoredCluster.SUSPENDED_PREFIX) : setting.sensitive();
                entries.add(
                        name,
                        typeOf(setting),
                        value,
                        isReadOnly(name),
                        sensitive,
                        null,
                        List.of(BrokerSources.synonym(
                                name, sensitive ? null : value, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)));
            }
        });
    }

    private void brokerSetting(String name, @Nullable String text) {
        Setting setting = BrokerSources.setting(name);
        boolean sensitive = setting == null ? !OF_AUTHORIZER.contains(name) : setting.sensitive();
        Setting known = SettingTable.BROKER.find(name);
        String value = known == null || (text != null && DynamicSettings.hasVariable(text))
                ? text
                : textOf(broker.value(name), known);
        List<DescribeConfigsSynonym> synonyms = sources.of(name, sensitive);
        // Tools write the values of dynamic settings back.
        if (setting != null && setting.change() == Setting.Change.FIXED && value != null && !sensitive) {
            value = UrlSecrets.hide(value);
            synonyms.stream()
                    .filter(each -> each.value() != null)
                    .forEach(each -> each.setValue(UrlSecrets.hide(each.value())));
        }
        entries.add(name, typeOf(setting), value, isReadOnly(name), sensitive, null, synonyms);
    }

    private static @Nullable String textOf(@Nullable Object value, Setting setting) {
        return value instanceof String text ? text : ConfigDef.convertToString(value, setting.type());
    }

    private static boolean isReadOnly(String name) {
        Setting setting = SettingTable.BROKER.find(name);
        return setting == null || setting.change() == Setting.Change.FIXED;
    }

    private static ConfigDef.@Nullable Type typeOf(@Nullable Setting setting) {
        return setting == null ? null : setting.type();
    }

    private List<DescribeConfigsSynonym> below(Setting setting) {
        if (!setting.fallbacks().isEmpty()) {
            return sources.of(setting.fallbacks().get(0).name(), false);
        }
        String defaultText = setting.defaultText();
        return defaultText == null
                ? List.of()
                : List.of(BrokerSources.synonym(setting.name(), defaultText, ConfigSource.DEFAULT_CONFIG));
    }

    private @Nullable String groupValue(Setting setting, Map<String, String> own) {
        String value = own.get(setting.name());
        if (value != null) {
            return value;
        }
        for (Setting.Fallback fallback : setting.fallbacks()) {
            Object brokers = broker.value(fallback.name());
            if (brokers != null) {
                return ConfigDef.convertToString(
                        brokers, SettingTable.BROKER.get(fallback.name()).type());
            }
        }
        return setting.defaultText();
    }

    /** Adds a setting of a resource that is not a broker: its own value, and the defaults behind it. */
    private void add(
            Setting setting,
            @Nullable String value,
            @Nullable String documentation,
            @Nullable String own,
            ConfigSource ownSource,
            List<DescribeConfigsSynonym> below) {
        String shown = value == null ? null : canonical(setting, value);
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        if (own != null) {
            synonyms.add(BrokerSources.synonym(setting.name(), shown, ownSource));
        }
        synonyms.addAll(below);
        entries.add(setting.name(), setting.type(), shown, false, setting.sensitive(), documentation, synonyms);
    }

    /**
     * The value in its usual form. A value that cannot be parsed, for example of another version, is shown unchanged.
     */
    private static @Nullable String canonical(Setting setting, String text) {
        try {
            return ConfigDef.convertToString(setting.parse(text), setting.type());
        } catch (InvalidSettingException e) {
            return text;
        }
    }
}
