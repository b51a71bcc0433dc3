package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.api.configs.Kafka3Topics;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.junit.jupiter.api.Test;

/** The clusters that take the place of Spring's embedded Kafka. */
class ClusterPlanTest {
    private static final ConfigResource AUDIT = new ConfigResource(ConfigResource.Type.TOPIC, "audit");

    @Test
    void oneBrokerOfTwoServesAlone() {
        try (HighwaterTestCluster cluster =
                new ClusterPlan().brokers(2, 0).topic("orders", 1).start()) {
            cluster.broker(0).stop();
            cluster.broker(1).stop();

            cluster.broker(1).start();

            TestClients.write(cluster, "orders", "a book");
            assertThat(cluster.records("orders")).hasSize(1);
        }
    }

    @Test
    void topicsTakeTheSettingsOfKafka3() throws Exception {
        try (HighwaterTestCluster cluster =
                new ClusterPlan().brokers(1, 0).topicsAsInKafka3().start()) {
            Admin admin = TestClients.admin(cluster);
            Map<String, String> ofKafka3 = Map.of(
                    "segment.bytes", "100",
                    "message.format.version", "3.0-IV1",
                    "message.downconversion.enable", "false",
                    "message.timestamp.difference.max.ms", "7",
                    "message.timestamp.after.max.ms", "8");

            admin.createTopics(List.of(new NewTopic("audit", 1, (short) 1).configs(ofKafka3)))
                    .all()
                    .get();

            assertThat(settings(cluster))
                    .containsEntry("segment.bytes", "100")
                    .containsEntry("message.timestamp.before.max.ms", "7")
                    .containsEntry("message.timestamp.after.max.ms", "8");
            for (String bytes : List.of("2000000", "14")) {
                setSegmentBytes(admin, bytes);
                assertThat(settings(cluster)).containsEntry("segment.bytes", bytes);
            }
            assertThatThrownBy(() -> setSegmentBytes(admin, "13")).hasMessageContaining("segment.bytes");
        }
    }

    /** Kafka 4's admin client cannot send this request. */
    @Test
    void alterConfigsTakesThemForTopicsOnly() {
        AlterConfigsRequestData request = new AlterConfigsRequestData();
        for (ConfigResource.Type type : List.of(ConfigResource.Type.TOPIC, ConfigResource.Type.BROKER)) {
            var resource = new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(type.id())
                    .setResourceName("1");
            resource.configs()
                    .add(new AlterConfigsRequestData.AlterableConfig()
                            .setName("segment.bytes")
                            .setValue("100"));
            request.resources().add(resource);
        }

        var unused = Kafka3Topics.answer(request, Future::succeededFuture);

        assertThat(request.resources().stream().flatMap(resource -> resource.configs().stream()))
                .extracting(config -> config.name() + "=" + config.value())
                .containsExactly("internal.segment.bytes=100", "segment.bytes=100");
    }

    private static void setSegmentBytes(Admin admin, String bytes) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("segment.bytes", bytes), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(AUDIT, List.of(change))).all().get();
    }

    private static Map<String, String> settings(HighwaterTestCluster cluster) throws Exception {
        cluster.awaitSameMetadata();
        Map<String, String> settings = new HashMap<>();
        TestClients.admin(cluster)
                .describeConfigs(List.of(AUDIT))
                .all()
                .get()
                .values()
                .forEach(config -> config.entries().forEach(entry -> settings.put(entry.name(), entry.value())));
        return settings;
    }
}
