package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.TestCluster;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.api.configs.ConfigsServices;
import io.highwater.broker.cluster.fencing.ControllerWatch;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.security.Certificates;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.monitoring.TelemetryExporters;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every API in the compatibility statement has a handler. */
class RegisteredHandlersTest {
    private final Vertx vertx = Vertx.vertx();
    private final Metrics metrics = new Metrics(1, TestMetrics.USUAL);
    private final StartSteps steps = TestSteps.until(new StopRequest());
    private final FakeControlPlane controlPlane = new FakeControlPlane(ClusterImage.empty());

    @AfterEach
    void close() {
        steps.undoQuietly();
        vertx.close().await();
    }

    @Test
    void brokersHandleEveryApiOfTheTable() {
        assertThat(clientRouter().support().apis()).isEqualTo(ApiSupport.known(ListenerRole.BROKER));
    }

    /** The empty image has no {@code streams.version}. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "STREAMS_GROUP_.*")
    void aClientWithoutRightsLearnsThatStreamsGroupsAreOff(ApiKeys api) {
        short version = api.latestVersion();
        ApiMessage body = SampleRequests.of(api, version, Map.of("topic", Uuid.ONE_UUID));

        Future<?> answer =
                clientRouter().route(Requests.request(api, version, body, Requests.allowing(access -> false)));

        assertThat(DeniedRequests.errorCounts((ApiMessage) answer.result(), version))
                .containsOnlyKeys(Errors.UNSUPPORTED_VERSION);
    }

    @ParameterizedTest
    @MethodSource("namingTooManyPartitions")
    void requestsWithTooManyUnknownPartitionsAreRefused(ApiMessage body) {
        ApiKeys api = ApiKeys.forId(body.apiKey());

        Future<?> answer = clientRouter().route(Requests.request(api, api.latestVersion(), body));

        assertThat(answer.cause()).isInstanceOf(UnanswerableException.class).hasMessageContaining("far more than");
    }

    @ParameterizedTest
    @CsvSource({
        "METADATA, 10000, false",
        "METADATA, 10001, true",
        "DELETE_TOPICS, 2000, false",
        "DELETE_TOPICS, 2001, true"
    })
    void theIdsOfManyDeletedTopicsAreAnsweredUpToABound(ApiKeys api, int count, boolean isRefused) {
        Stream<Uuid> ids = Stream.generate(Uuid::randomUuid).limit(count);
        ApiMessage body = api == ApiKeys.METADATA
                ? new MetadataRequestData()
                        .setTopics(ids.map(id ->
                                        new MetadataRequestTopic().setName(null).setTopicId(id))
                                .toList())
                : new DeleteTopicsRequestData()
                        .setTopics(ids.map(id -> new DeleteTopicState().setTopicId(id))
                                .toList());

        Future<?> answer = clientRouter().route(Requests.request(api, api.latestVersion(), body));

        assertThat(answer.cause() instanceof UnanswerableException).isEqualTo(isRefused);
    }

    static Stream<ApiMessage> namingTooManyPartitions() {
        int count = PartitionsPerRequest.MAX_UNKNOWN + 1;
        List<Integer> indexes = Collections.nCopies(count, 0);
        ProduceRequestData produce = new ProduceRequestData();
        produce.topicData()
                .add(new TopicProduceData().setPartitionData(Collections.nCopies(count, new PartitionProduceData())));
        OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData();
        epochs.topics()
                .add(new OffsetForLeaderTopic()
                        .setPartitions(Collections.nCopies(count, new OffsetForLeaderPartition())));
        AlterReplicaLogDir directory = new AlterReplicaLogDir();
        directory.topics().add(new AlterReplicaLogDirTopic().setPartitions(indexes));
        AlterReplicaLogDirsRequestData moves = new AlterReplicaLogDirsRequestData();
        moves.dirs().add(directory);
        OffsetDeleteRequestData deletedOffsets = new OffsetDeleteRequestData();
        deletedOffsets
                .topics()
                .add(new OffsetDeleteRequestTopic()
                        .setPartitions(Collections.nCopies(count, new OffsetDeleteRequestPartition())));
        DescribeProducersRequestData producers = new DescribeProducersRequestData();
        producers.topics().add(new TopicRequest().setPartitionIndexes(indexes));
        ElectLeadersRequestData elections = new ElectLeadersRequestData();
        elections.topicPartitions().add(new TopicPartitions().setPartitions(indexes));
        return Stream.of(
                elections,
                new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ReassignableTopic()
                                .setPartitions(Collections.nCopies(count, new ReassignablePartition())))),
                new ListPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ListPartitionReassignmentsTopics().setPartitionIndexes(indexes))),
                produce,
                epochs,
                moves,
                deletedOffsets,
                new ListOffsetsRequestData()
                        .setTopics(List.of(new ListOffsetsTopic()
                                .setPartitions(Collections.nCopies(count, new ListOffsetsPartition())))),
                new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsTopic()
                                .setPartitions(Collections.nCopies(count, new DeleteRecordsPartition())))),
                producers,
                new OffsetCommitRequestData()
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setPartitions(Collections.nCopies(count, new OffsetCommitRequestPartition())))),
                new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestGroup()
                                .setTopics(List.of(new OffsetFetchRequestTopics().setPartitionIndexes(indexes))))));
    }

    private RequestRouter clientRouter() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093"));
        NodeParts node = new NodeParts(
                config,
                new LiveConfig(config, Clock.SYSTEM),
                new NodeIdentity("c", 1, List.of(), List.of(), false),
                vertx,
                metrics,
                NetworkSettings.context(config, metrics, Authorizer.ALLOWS_EVERYTHING, Clock.SYSTEM),
                controlPlane,
                new Certificates(config, Clock.SYSTEM),
                new TelemetryExporters(),
                RegisteredHandlersTest::versions,
                NodeHost.PLAIN);

        return new BrokerAssembly(node, new StatusAssembly(node, steps, new Readiness()), steps, new StopRequest())
                .clientRouter();
    }

    @Test
    void controllersHandleEveryApiOfTheTable() {
        RequestRouter router = ControllerRouter.of(
                new ConfigsServices(
                        TestCluster.config(Map.of()),
                        controlPlane,
                        new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)),
                        Runnable::run,
                        ListenerRole.CONTROLLER),
                RegisteredHandlersTest::versions,
                new ControllerWatch(
                        vertx, controlPlane, TestCluster.config(Map.of()).current(), Clock.SYSTEM));

        assertThat(router.support().apis()).isEqualTo(ApiSupport.known(ListenerRole.CONTROLLER));
    }

    private static BrokerVersions versions() {
        return new BrokerVersions("c", 1, Map.of(), Map.of(), -1);
    }
}
