package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A broker's file may say "never" with values that a topic may not have. */
@Tag("long")
class TopicDefaultsIT {
    @ParameterizedTest
    @MethodSource("negativeDefaults")
    void aTopicWithASettingOfItsOwnCanBeCreated(String name, String value) {
        try (HighwaterTestCluster cluster =
                HighwaterTestCluster.builder().brokers(1).config(name, value).start()) {
            cluster.createTopic("table", 1, 1, Map.of("cleanup.policy", "compact"));

            assertThat(cluster.records("table")).isEmpty();
        }
    }

    static Stream<Arguments> negativeDefaults() {
        return TopicDefinition.SETTINGS.names().stream()
                .flatMap(name -> TopicDefinition.fallbacks(name).stream())
                .map(Map.Entry::getKey)
                .flatMap(name -> Stream.of("-1", "-2")
                        .filter(value -> isAllowed(name, value))
                        .map(value -> Arguments.of(name, value)));
    }

    private static boolean isAllowed(String name, String value) {
        try {
            BrokerConfig.load(null, Map.of(name, value));
            return true;
        } catch (Exception refused) {
            return false;
        }
    }
}
