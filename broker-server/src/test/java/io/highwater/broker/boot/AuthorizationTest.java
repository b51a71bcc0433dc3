package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.WireClient;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.highwater.wire.api.VersionRange;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A client gets what it is allowed to, is told the rest in Kafka's words, and learns nothing else. */
class AuthorizationTest {
    /** The node is a client of its own controller, as anonymous as all others. */
    private static final class TestAuthorizer implements Authorizer {
        private volatile Predicate<Access> clientsMay = access -> true;
        private volatile boolean nodeMayAskController = true;

        @Override
        public boolean allowsEverything(Caller caller) {
            return false;
        }

        @Override
        public boolean allows(ClientRequest request, Access access, boolean isAudited) {
            return clientsMay.test(access)
                    || (nodeMayAskController
                            && request.caller().listenerName().equals("CONTROLLER")
                            && access.operation() == AclOperation.CLUSTER_ACTION);
        }

        @Override
        public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
            return clientsMay.test(new Access(operation, type, "open"));
        }
    }

    private static final TestAuthorizer AUTHORIZER = new TestAuthorizer();

    @TempDir
    static Path directory;

    private static Broker broker;
    private static Map.Entry<String, Uuid> secret;
    private static Map.Entry<String, Uuid> open;

    @BeforeAll
    static void start() throws IOException {
        BrokerConfig config = BrokerConfig.load(
                null,
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "highwater.http.port", "-1",
                        "log.dirs", directory.toString()));
        broker = Broker.start(
                config,
                "a test",
                new StopRequest(),
                new TestHooks(null, PeerAddresses.NONE, AUTHORIZER, UnaryOperator.identity(), 0));
        secret = createTopic("secret");
        open = createTopic("open");
    }

    private static Map.Entry<String, Uuid> createTopic(String name) throws IOException {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) 1));
        CreateTopicsResponseData created = (CreateTopicsResponseData) ask(request);
        return Map.entry(
                name, NewLeaders.awaitOn(broker, created.topics().find(name).topicId()));
    }

    @AfterAll
    static void stop() {
        AUTHORIZER.clientsMay = access -> true;
        broker.stop();
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("io.highwater.broker.boot.DeniedRequests#apis")
    void aClientThatMayDoNothingIsToldWhatKafkaTellsIt(ListenerRole listener, ApiKeys api) throws IOException {
        AUTHORIZER.clientsMay = access -> false;
        AUTHORIZER.nodeMayAskController = listener == ListenerRole.BROKER;
        VersionRange versions =
                Objects.requireNonNull(ApiSupport.of(listener, EnumSet.of(api)).versions(api));

        for (short version = versions.min(); version <= versions.max(); version++) {
            DeniedRequests.Row kafka = DeniedRequests.of(listener, api, version);
            ApiMessage request = SampleRequests.of(api, version, Map.ofEntries(secret));
            ApiMessage aboutMissing = SampleRequests.of(api, version, Map.of("missing", new Uuid(1, 1)));

            assertThat(DeniedRequests.errors(ask(listener, request, version), version))
                    .as("v" + version)
                    .containsExactly(kafka.error());
            assertThat(DeniedRequests.errors(ask(listener, aboutMissing, version), version))
                    .as("v" + version + " about something that does not exist")
                    .containsExactly(kafka.aboutMissing());
        }
        AUTHORIZER.nodeMayAskController = true;
    }

    @ParameterizedTest
    @EnumSource(
            value = ApiKeys.class,
            names = {
                "PRODUCE",
                "FETCH",
                "LIST_OFFSETS",
                "OFFSET_FOR_LEADER_EPOCH",
                "DELETE_RECORDS",
                "DESCRIBE_PRODUCERS",
                "METADATA",
                "DESCRIBE_TOPIC_PARTITIONS",
                "DESCRIBE_CONFIGS",
                "ALTER_CONFIGS",
                "INCREMENTAL_ALTER_CONFIGS",
                "CREATE_TOPICS",
                "CREATE_PARTITIONS",
                "FIND_COORDINATOR",
                "OFFSET_FETCH",
                "DESCRIBE_GROUPS",
                "DELETE_GROUPS",
                "CONSUMER_GROUP_DESCRIBE",
                "STREAMS_GROUP_DESCRIBE"
            })
    void whatIsAllowedIsAnsweredBesideWhatIsNot(ApiKeys api) throws IOException {
        AUTHORIZER.clientsMay = AuthorizationTest::openOnly;
        Errors denied =
                DeniedRequests.of(ListenerRole.BROKER, api, api.latestVersion()).error();

        ApiMessage answer = ask(SampleRequests.of(api, api.latestVersion(), Map.ofEntries(secret, open)));

        assertThat(DeniedRequests.errorCounts(answer, api.latestVersion())).containsEntry(denied, 1);
        for (Map.Entry<String, Uuid> topic : List.of(secret, open)) {
            assertThat(answer.toString())
                    .containsAnyOf(topic.getKey(), topic.getValue().toString());
        }
    }

    @Test
    void aStreamsGroupGetsItsTopicsOnlyWithTheRightsOfAMember() throws IOException {
        AUTHORIZER.clientsMay = access -> !access.name().equals("secret")
                && (access.operation() != AclOperation.CREATE || access.name().equals("__consumer_offsets"));
        assertThat(joinStreams("reader", "secret", 1).errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(joinStreams("reader", "__consumer_offsets", 1).errorCode())
                .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY.code());
        await().untilAsserted(() -> assertThat(joinStreams("denied", "open", 1).status())
                .asString()
                .contains("may not create the topics [denied-changelog]"));

        AUTHORIZER.clientsMay = access -> true;
        await().untilAsserted(() ->
                assertThat(joinStreams("denied", "open", 1).activeTasks()).hasSize(1));
        await().untilAsserted(() -> assertThat(joinStreams("wide", "open", 3).status())
                .asString()
                .contains("Could not create wide-changelog", "replication factor of 3"));

        AUTHORIZER.clientsMay = access -> !access.name().equals("denied-changelog");
        var described = (StreamsGroupDescribeResponseData)
                ask(new StreamsGroupDescribeRequestData().setGroupIds(List.of("denied")));
        assertThat(described.groups().get(0).errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void theErrorForAnInvalidTopicOfAnyLengthCanBeSent() throws IOException {
        AUTHORIZER.clientsMay = access -> true;

        assertThat(joinStreams("long", "x".repeat(Short.MAX_VALUE), 1).errorCode())
                .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY.code());
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }

    private static StreamsGroupHeartbeatResponseData joinStreams(String group, String source, int replicas)
            throws IOException {
        var unused = ask(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
        var changelog = new StreamsGroupHeartbeatRequestData.TopicInfo()
                .setName(group + "-changelog")
                .setReplicationFactor((short) replicas);
        var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(source))
                .setStateChangelogTopics(List.of(changelog));
        return (StreamsGroupHeartbeatResponseData) ask(new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part))));
    }

    @Test
    void deniedRecordsWithoutAnAnswerEndTheConnection() {
        AUTHORIZER.clientsMay = AuthorizationTest::openOnly;
        ProduceRequestData records = (ProduceRequestData) sample(ApiKeys.PRODUCE, secret);

        assertThatThrownBy(() -> ask(records.setAcks((short) 0))).isInstanceOf(EOFException.class);
    }

    @Test
    void anApplicationThatActsAsAFollowerGetsNothing() throws IOException {
        AUTHORIZER.clientsMay = AuthorizationTest::openOnly;
        FetchRequestData fetch = (FetchRequestData) sample(ApiKeys.FETCH, open);

        assertThat(errors(ask(fetch.setReplicaState(new ReplicaState().setReplicaId(2)))))
                .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void allTopicsAreThoseThatTheClientMayDescribe() throws IOException {
        AUTHORIZER.clientsMay = access -> access.equals(Access.toTopic(AclOperation.DESCRIBE, "open"));
        MetadataRequestData everything = new MetadataRequestData()
                .setTopics(null)
                .setIncludeTopicAuthorizedOperations(true)
                .setIncludeClusterAuthorizedOperations(true);

        MetadataResponseData metadata = (MetadataResponseData) ask(ListenerRole.BROKER, everything, 10);
        DescribeTopicPartitionsResponseData page = (DescribeTopicPartitionsResponseData)
                ask(new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(10));

        assertThat(metadata.topics()).singleElement().satisfies(topic -> {
            assertThat(topic.name()).isEqualTo("open");
            assertThat(topic.topicAuthorizedOperations()).isEqualTo(1 << AclOperation.DESCRIBE.code());
        });
        assertThat(metadata.clusterAuthorizedOperations()).isZero();
        assertThat(page.topics())
                .singleElement()
                .satisfies(topic -> assertThat(topic.name()).isEqualTo("open"));
    }

    @Test
    void usingATopicCreatesItOnlyForAClientThatMayCreateIt() throws IOException {
        AUTHORIZER.clientsMay = access -> access.operation() == AclOperation.DESCRIBE;
        MetadataRequestData use = (MetadataRequestData) sample(ApiKeys.METADATA, Map.entry("new", Uuid.ZERO_UUID));

        assertThat(errors(ask(use.setAllowAutoTopicCreation(true)))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void theClusterIsDescribedToEverybodyButNotWhatCanBeDoneToIt() throws IOException {
        AUTHORIZER.clientsMay = access -> false;

        DescribeClusterResponseData answer = (DescribeClusterResponseData)
                ask(new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));

        assertThat(answer.brokers()).hasSize(1);
        assertThat(answer.clusterAuthorizedOperations()).isZero();
    }

    @ParameterizedTest
    @EnumSource(
            value = ApiKeys.class,
            names = {"OFFSET_COMMIT", "CONSUMER_GROUP_HEARTBEAT"})
    void aMemberOfAGroupNeedsItsTopicsToo(ApiKeys api) throws IOException {
        AUTHORIZER.clientsMay = access -> access.type() == ResourceType.GROUP;

        assertThat(errors(ask(sample(api, secret)))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void settingsAreDeniedByWhatTheyBelongTo() throws IOException {
        AUTHORIZER.clientsMay = access -> false;
        DescribeConfigsRequestData body = new DescribeConfigsRequestData();
        for (ConfigResource.Type type :
                List.of(ConfigResource.Type.BROKER, ConfigResource.Type.TOPIC, ConfigResource.Type.GROUP)) {
            body.resources()
                    .add(new DescribeConfigsResource()
                            .setResourceType(type.id())
                            .setResourceName("1"));
        }

        assertThat(errors(ask(body)))
                .containsExactlyInAnyOrder(
                        Errors.CLUSTER_AUTHORIZATION_FAILED,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        Errors.GROUP_AUTHORIZATION_FAILED);
    }

    private static ApiMessage sample(ApiKeys api, Map.Entry<String, Uuid> topic) {
        return SampleRequests.of(api, api.latestVersion(), Map.ofEntries(topic));
    }

    private static ApiMessage ask(ApiMessage request) throws IOException {
        return ask(ListenerRole.BROKER, request, ApiKeys.forId(request.apiKey()).latestVersion());
    }

    private static ApiMessage ask(ListenerRole listener, ApiMessage request, int version) throws IOException {
        int port = Objects.requireNonNull(
                broker.ports().get(listener == ListenerRole.BROKER ? "PLAINTEXT" : "CONTROLLER"));
        try (WireClient client = new WireClient(port)) {
            return client.call(1, request, version);
        }
    }

    private static Set<Errors> errors(ApiMessage answer) {
        return DeniedRequests.errors(answer, ApiKeys.forId(answer.apiKey()).latestVersion());
    }

    private static boolean openOnly(Access access) {
        return access.name().equals("open");
    }
}
