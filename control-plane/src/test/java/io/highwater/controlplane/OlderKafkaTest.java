package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.Caller;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.metadata.util.BatchFileWriter;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The metadata have the version and the records of Kafka 3.9, with settings that Kafka 4 has removed. */
class OlderKafkaTest {
    private static final ConfigResource ORDERS = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "message.downconversion.enable,false",
        "message.format.version,3.0-IV1",
        "message.timestamp.difference.max.ms,86400000"
    })
    void aRemovedSettingDoesNotBlockTheOthersOfItsTopic(String name, String value) throws IOException {
        try (TestNode node = start(setting(ORDERS, name, value))) {
            assertThat(set(node, "retention.ms", "1000")).isEqualTo(Errors.NONE);

            Awaitility.await()
                    .untilAsserted(() -> assertThat(node.controlPlane.image().config(ORDERS))
                            .isEqualTo(Map.of("cleanup.policy", "compact", "retention.ms", "1000")));
            assertThat(set(node, name, value)).isEqualTo(Errors.INVALID_CONFIG);
        }
    }

    @Test
    void aBrokerSettingOfAPluginIsKept() throws IOException {
        try (TestNode node = start(setting(BROKERS, "audit.topic", "audit"))) {
            assertThat(node.controlPlane.image().config(BROKERS)).containsEntry("audit.topic", "audit");
        }
    }

    @Test
    void metricsShowTheOlderMetadataVersion() throws IOException {
        try (TestNode node = start(setting(ORDERS, "retention.ms", "1000"))) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(node.controlPlane.measurements())
                            .anyMatch(each -> each.name().equals("kafka_server_metadataloader_currentmetadataversion")
                                    && each.value() == MetadataVersion.IBP_3_9_IV0.featureLevel())
                            .anyMatch(each ->
                                    each.name().equals("kafka_server_snapshotemitter_latestsnapshotgeneratedbytes")));
        }
    }

    @Test
    void controllersThatCannotRegisterRefuseToDescribeThemselves() throws IOException {
        try (TestNode node = start(setting(ORDERS, "retention.ms", "1000"), MetadataVersion.IBP_3_6_IV2)) {
            DescribeClusterResponseData response =
                    (DescribeClusterResponseData) TestNode.await(node.controlPlane.handleControllerRequest(
                            new RequestHeader(ApiKeys.DESCRIBE_CLUSTER, (short) 1, "", 0),
                            new DescribeClusterRequestData().setEndpointType((byte) 2),
                            Caller.self()));

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        }
    }

    private TestNode start(ConfigRecord setting) throws IOException {
        return start(setting, MetadataVersion.IBP_3_9_IV0);
    }

    private TestNode start(ConfigRecord setting, MetadataVersion version) throws IOException {
        SocketListener listener = new SocketListener(0);
        TestNode node = TestNode.combined(
                1, directory, listener, null, Map.of("controller.quorum.voters", "1@localhost:" + listener.port()));
        Uuid topicId = Uuid.randomUuid();
        Stream<ApiMessage> records = Stream.of(
                new FeatureLevelRecord().setName(MetadataVersion.FEATURE_NAME).setFeatureLevel(version.featureLevel()),
                new TopicRecord().setName(ORDERS.name()).setTopicId(topicId),
                new PartitionRecord()
                        .setTopicId(topicId)
                        .setPartitionId(0)
                        .setReplicas(List.of(1))
                        .setIsr(List.of(1))
                        .setLeaderEpoch(0)
                        .setPartitionEpoch(0),
                setting(ORDERS, "cleanup.policy", "compact"),
                setting);
        // Kafka 3.9 has its first records in a file of their own. The controller copies them into the log unchecked.
        assertThat(FileRules.deleteIfExists(
                        directory.resolve("__cluster_metadata-0/00000000000000000000-0000000000.checkpoint")))
                .isTrue();
        try (BatchFileWriter file = BatchFileWriter.open(directory.resolve("bootstrap.checkpoint"))) {
            records.forEach(record -> file.append(new ApiMessageAndVersion(record, (short) 0)));
        }
        return node.start().unfenced();
    }

    private static ConfigRecord setting(ConfigResource resource, String name, String value) {
        return new ConfigRecord()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setName(name)
                .setValue(value);
    }

    private static Errors set(TestNode node, String name, String value) {
        AlterConfigsResource topic =
                new AlterConfigsResource().setResourceType(ORDERS.type().id()).setResourceName(ORDERS.name());
        topic.configs()
                .add(new AlterableConfig()
                        .setName(name)
                        .setValue(value)
                        .setConfigOperation(AlterConfigOp.OpType.SET.id()));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(topic);
        return Errors.forCode(
                node.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request, IncrementalAlterConfigsResponseData.class)
                        .responses()
                        .get(0)
                        .errorCode());
    }
}
