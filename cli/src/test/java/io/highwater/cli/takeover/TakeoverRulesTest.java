package io.highwater.cli.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverRulesTest {
    private final Map<String, Short> features = new HashMap<>(Map.of("metadata.version", (short) 21));
    private final List<ConfigEntry> broker = new ArrayList<>(List.of(
            new ConfigEntry("node.id", "1"),
            new ConfigEntry("process.roles", "broker"),
            new ConfigEntry("controller.listener.names", "CONTROLLER"),
            new ConfigEntry("controller.quorum.voters", "9@localhost:9093"),
            new ConfigEntry("ssl.key.password", null)));
    private final Map<String, List<ConfigEntry>> topics = new TreeMap<>();
    private final List<GroupListing> groups = new ArrayList<>();

    @Test
    void whatIsNotInUseIsNoObstacle() {
        features.put("share.version", (short) 1);
        broker.add(new ConfigEntry("group.consumer.assignors", "range"));
        topics.put(
                "old",
                List.of(
                        new ConfigEntry("message.format.version", "3.0"),
                        new ConfigEntry("remote.storage.enable", "true")));
        group("stopped", GroupType.STREAMS, GroupState.EMPTY);
        group("readers", GroupType.CONSUMER, GroupState.STABLE);

        assertThat(rules().errors()).isEmpty();
        assertThat(rules().warnings().toString()).contains("topic old: message.format.version", "node 9");
    }

    @ParameterizedTest
    @CsvSource({
        "metadata.version,14,older than Kafka 3.9",
        "metadata.version,999,Highwater supports",
        "future.version,1,supports none"
    })
    void aFeatureLevelMustBeSupported(String name, short level, String cause) {
        features.put(name, level);

        assertThat(rules().errors()).singleElement().asString().contains(name, cause);
    }

    @Test
    void aClusterWithZooKeeperMustMigrate() {
        features.clear();

        assertThat(rules().errors()).singleElement().asString().contains("ZooKeeper");
    }

    @Test
    void eachWrongSettingAndMissingPluginIsNamed() {
        broker.add(new ConfigEntry("log.segment.bytes", "1000"));
        broker.add(new ConfigEntry("remote.log.storage.system.enable", "true"));
        broker.add(new ConfigEntry("remote.log.metadata.manager.class.name", "OwnIndex"));
        broker.add(new ConfigEntry("remote.log.storage.manager.class.name", "OwnStore"));
        broker.add(new ConfigEntry("remote.log.storage.manager.class.path", "/opt/store/*"));
        broker.add(new ConfigEntry("authorizer.class.name", "OwnRules"));
        topics.put("small", List.of(new ConfigEntry("segment.bytes", "1000")));

        assertThat(rules().errors())
                .hasSize(4)
                .asString()
                .contains("log.segment.bytes", "remote.log.metadata.manager", "OwnRules", "topic small");
    }

    @Test
    void manyTopicsWithOneObstacleAreOneLine() {
        IntStream.range(0, 500).forEach(i -> topics.put("t" + i, List.of(new ConfigEntry("segment.bytes", "1000"))));

        assertThat(rules().errors()).singleElement().asString().contains("topics t0, t1", "490 more", "segment.bytes");
    }

    @Test
    void onlyGroupsOfUnknownTypesAreObstacles() {
        group("future", GroupType.UNKNOWN, GroupState.STABLE);
        group("queue", GroupType.SHARE, GroupState.EMPTY);
        group("counts", GroupType.STREAMS, GroupState.STABLE);

        assertThat(rules().errors()).hasSize(1).asString().contains("group future", "type");
    }

    private void group(String id, GroupType type, GroupState state) {
        groups.add(new GroupListing(id, Optional.of(type), "", Optional.of(state)));
    }

    private TakeoverRules rules() {
        return new TakeoverRules(
                new ClusterFacts("id", features, Map.of(1, broker), topics, groups, List.of(9), List.of()));
    }
}
