package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.net.WireClient;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.highwater.wire.api.VersionRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node with Kafka's authorizer. Everybody is anonymous here, so the ACLs tell clients apart by their address: the node
 * itself and its administrator come from 127.0.0.1, the others from 127.0.0.2 and 127.0.0.3.
 */
class StandardAuthorizerTest {
    private static final String INSIDE = "127.0.0.1";
    private static final String OUTSIDE = "127.0.0.2";
    private static final String WITH_ONE_RIGHT = "127.0.0.3";

    /** For each there is a topic name on which {@link #WITH_ONE_RIGHT} has only that right. */
    private static final Set<AclOperation> OF_TOPICS = EnumSet.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.CREATE,
            AclOperation.DELETE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    @TempDir
    static Path directory;

    private static Broker broker;
    private static Map.Entry<String, Uuid> secret;

    /** Of all tests, because a refusal is logged only once a minute. */
    private static LogLines refusals;

    @BeforeAll
    static void start() throws IOException {
        refusals = new LogLines("io.highwater.controlplane.security.RefusedNodes");
        broker = node(Map.of("super.users", "User:ANONYMOUS"));
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)) {
            grant(type, type == ResourceType.CLUSTER ? Resource.CLUSTER_NAME : "*", AclOperation.ALL, INSIDE);
        }
        for (AclOperation only : OF_TOPICS) {
            grant(ResourceType.TOPIC, "only-" + only, only, WITH_ONE_RIGHT);
        }
        CreateTopicsRequestData topics = new CreateTopicsRequestData();
        topics.topics()
                .add(new CreatableTopic().setName("secret").setNumPartitions(1).setReplicationFactor((short) 1));
        CreateTopicsResponseData created = (CreateTopicsResponseData) ask(INSIDE, ListenerRole.BROKER, topics, 7);
        secret = Map.entry("secret", created.topics().find("secret").topicId());
        broker.stop();

        broker = node(Map.of());
    }

    private static Broker node(Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "highwater.http.port", "-1",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "log.dirs", directory.toString()));
        settings.putAll(more);
        return Broker.start(BrokerConfig.load(null, settings), "a test", new StopRequest());
    }

    @AfterAll
    static void stop() {
        refusals.close();
        broker.stop();
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("io.highwater.broker.boot.DeniedRequests#apis")
    void aClientWithoutAnyAclIsToldWhatKafkaTellsIt(ListenerRole listener, ApiKeys api) throws IOException {
        VersionRange versions =
                Objects.requireNonNull(ApiSupport.of(listener, EnumSet.of(api)).versions(api));

        for (short version = versions.min(); version <= versions.max(); version++) {
            ApiMessage request = SampleRequests.of(api, version, Map.ofEntries(secret));

            assertThat(errors(ask(OUTSIDE, listener, request, version), version))
                    .as("v" + version)
                    .containsExactly(DeniedRequests.of(listener, api, version).error());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "BROKER, WRITE_TXN_MARKERS",
        "BROKER, ADD_PARTITIONS_TO_TXN",
        "BROKER, READ_SHARE_GROUP_STATE",
        "BROKER, WRITE_SHARE_GROUP_STATE",
        "CONTROLLER, VOTE",
        "CONTROLLER, FETCH",
        "CONTROLLER, FETCH_SNAPSHOT",
        "CONTROLLER, BROKER_REGISTRATION",
        "CONTROLLER, BROKER_HEARTBEAT",
        "CONTROLLER, ALTER_PARTITION",
        "CONTROLLER, ALLOCATE_PRODUCER_IDS",
        "CONTROLLER, ENVELOPE"
    })
    void theRefusedRequestOfANodeIsLoggedWithUserAndRight(ListenerRole listener, ApiKeys api) throws IOException {
        short version = api.latestVersion();

        ask(OUTSIDE, listener, SampleRequests.of(api, version, Map.ofEntries(secret)), version);

        assertThat(refusals.lines())
                .anySatisfy(line -> assertThat(line)
                        .contains(
                                "refused " + api.name + " of User:ANONYMOUS from " + OUTSIDE,
                                "lacks CLUSTER_ACTION on the cluster"));
    }

    /** A client without any ACL does not show that a request asks for the right one. These versions name their topics. */
    @ParameterizedTest
    @CsvSource({
        "PRODUCE, 12, WRITE",
        "FETCH, 12, READ",
        "DELETE_RECORDS, 2, DELETE",
        "DESCRIBE_PRODUCERS, 0, READ",
        "LIST_OFFSETS, 10, DESCRIBE",
        "OFFSET_FOR_LEADER_EPOCH, 4, DESCRIBE"
    })
    void onlyTheRightThatKafkaAsksForOpensATopic(ApiKeys api, short version, AclOperation needed) throws IOException {
        for (AclOperation granted : OF_TOPICS) {
            boolean impliesDescribe = granted != AclOperation.DESCRIBE_CONFIGS
                    && granted != AclOperation.ALTER_CONFIGS
                    && granted != AclOperation.CREATE;
            boolean isAllowed = granted == needed || (needed == AclOperation.DESCRIBE && impliesDescribe);
            ApiMessage request = SampleRequests.of(api, version, Map.of("only-" + granted, Uuid.ZERO_UUID));

            assertThat(errors(ask(WITH_ONE_RIGHT, ListenerRole.BROKER, request, version), version))
                    .as("with " + granted)
                    .containsExactly(isAllowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void anAclHoldsForOpenConnections() throws IOException {
        ApiKeys api = ApiKeys.LIST_OFFSETS;
        ApiMessage request = SampleRequests.of(api, api.latestVersion(), Map.of("granted", Uuid.ZERO_UUID));
        try (WireClient client = new WireClient(port(ListenerRole.BROKER), OUTSIDE)) {
            assertThat(errors(client.call(1, request, api.latestVersion()), api.latestVersion()))
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);

            grant(ResourceType.TOPIC, "granted", AclOperation.READ, OUTSIDE);

            await().untilAsserted(() -> assertThat(
                            errors(client.call(2, request, api.latestVersion()), api.latestVersion()))
                    .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
    }

    private static void grant(ResourceType type, String name, AclOperation operation, String host) throws IOException {
        CreateAclsRequestData request = new CreateAclsRequestData()
                .setCreations(List.of(new AclCreation()
                        .setResourceType(type.code())
                        .setResourceName(name)
                        .setResourcePatternType(PatternType.LITERAL.code())
                        .setPrincipal("User:ANONYMOUS")
                        .setHost(host)
                        .setOperation(operation.code())
                        .setPermissionType(AclPermissionType.ALLOW.code())));
        short version = ApiKeys.CREATE_ACLS.latestVersion();
        assertThat(errors(ask(INSIDE, ListenerRole.BROKER, request, version), version))
                .containsExactly(Errors.NONE);
    }

    private static ApiMessage ask(String from, ListenerRole listener, ApiMessage request, int version)
            throws IOException {
        try (WireClient client = new WireClient(port(listener), from)) {
            return client.call(1, request, version);
        }
    }

    private static int port(ListenerRole listener) {
        return Objects.requireNonNull(broker.ports().get(listener == ListenerRole.BROKER ? "PLAINTEXT" : "CONTROLLER"));
    }

    private static Set<Errors> errors(ApiMessage answer, short version) {
        return DeniedRequests.errors(answer, version);
    }
}
