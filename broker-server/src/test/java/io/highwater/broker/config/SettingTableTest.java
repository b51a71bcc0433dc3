package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

class SettingTableTest {
    @Test
    void theTopicTableIsKafkasOwn() {
        Map<String, ConfigDef.ConfigKey> kafkas = LogConfig.configDefCopy().configKeys();
        assertThat(SettingTable.TOPIC.all())
                .extracting(Setting::name)
                .filteredOn(name -> !name.equals("highwater.move"))
                .containsExactlyInAnyOrderElementsOf(kafkas.keySet());
        kafkas.forEach((name, kafka) -> {
            Setting ours = SettingTable.TOPIC.get(name);
            assertThat(ours.type()).as(name).isEqualTo(kafka.type);
            assertThat(ours.defaultText())
                    .as(name)
                    .isEqualTo(ConfigDef.convertToString(kafka.defaultValue, kafka.type));
            assertThat(ours.internal()).as(name).isEqualTo(kafka.internalConfig);
            assertThat(ours.fallbacks())
                    .extracting(Setting.Fallback::name)
                    .as(name)
                    .containsExactlyElementsOf(
                            ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of()).stream()
                                    .map(ConfigSynonym::name)
                                    .toList());
        });
    }

    @Test
    void hoursAreToldInMilliseconds() {
        assertThat(SettingTable.TOPIC.get("retention.ms").fallbacks())
                .extracting(Setting.Fallback::factor)
                .containsExactly(1L, 60_000L, 3_600_000L);
    }

    @Test
    void everyFallbackOfATopicOrGroupIsASettingOfTheBroker() {
        assertThat(List.of(SettingTable.TOPIC, SettingTable.GROUP))
                .flatExtracting(SettingTable::all)
                .flatExtracting(Setting::fallbacks)
                .extracting(Setting.Fallback::name)
                .isSubsetOf(
                        SettingTable.BROKER.all().stream().map(Setting::name).toList());
    }

    @Test
    void everyDefaultIsAllowed() {
        assertThat(SettingTable.BROKER.all()).allSatisfy(setting -> {
            if (setting.defaultText() != null && !setting.name().equals("node.id")) {
                setting.parse(setting.defaultText());
            }
        });
    }
}
