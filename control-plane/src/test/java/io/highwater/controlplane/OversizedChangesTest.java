package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.Caller;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What does not fit into the metadata log is refused, and the controller stays the leader. */
class OversizedChangesTest {
    private static final String LONG = "x".repeat(32_000);
    private static final Caller ADMIN = new Caller(
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "admin"),
            InetAddress.getLoopbackAddress(),
            "SASL",
            SecurityProtocol.SASL_SSL);

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        Map<String, String> settings = Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS;User:admin",
                "delegation.token.secret.key", "the same on all nodes");
        node = TestNode.combined(1, directory, new SocketListener(0), null, settings)
                .start()
                .unfenced();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static Stream<Named<ApiMessage>> tooLarge() {
        Map<String, Function<List<String>, ApiMessage>> kinds = Map.of(
                "users", names -> users(names, 16, 32),
                "quotas", OversizedChangesTest::quotas,
                "ACLs", OversizedChangesTest::acls,
                "changed settings", OversizedChangesTest::changes,
                "replaced settings", OversizedChangesTest::replacements,
                "renewers", names -> token(names));
        return Stream.concat(
                kinds.entrySet().stream()
                        .flatMap(kind -> Stream.of(
                                Named.of(
                                        "long " + kind.getKey(), kind.getValue().apply(names(LONG, 270))),
                                Named.of(
                                        "many " + kind.getKey(), kind.getValue().apply(names("a-long-name", 10_001))))),
                Stream.of(
                        Named.of("a salt beyond a batch", users(List.of("a"), 10_000_000, 32)),
                        Named.of("a salt that snapshots have no room for", users(List.of("a"), 200_000, 32)),
                        Named.of("a renewer beyond a text", token(List.of("x".repeat(Short.MAX_VALUE))))));
    }

    @ParameterizedTest
    @MethodSource("tooLarge")
    void itIsRefusedAndTheControllerStays(ApiMessage request) {
        int epoch = leaderEpoch();

        Map<Errors, Integer> errors = errorsOf(request);

        assertThat(errors).containsOnlyKeys(Errors.POLICY_VIOLATION);
        assertThat(errorsOf(users(List.of("next"), 16, 32))).containsOnlyKeys(Errors.NONE);
        assertThat(leaderEpoch()).isEqualTo(epoch);
    }

    @Test
    void theErrorNamesTheLimits() {
        assertThat(ask(users(List.of("a"), 10_000_000, 32)).toString())
                .contains("too large for the metadata log", "127 KiB");
    }

    @Test
    void aLargeSaltedPasswordDoesNoHarmBecauseOnlyItsHashesAreStored() {
        assertThat(errorsOf(users(List.of("a"), 16, 10_000_000))).containsOnlyKeys(Errors.NONE);
    }

    private static Map<Errors, Integer> errorsOf(ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        short version = api.latestVersion();
        return AbstractResponse.parseResponse(api, MessageUtil.toByteBufferAccessor(ask(request), version), version)
                .errorCounts();
    }

    private static ApiMessage ask(ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return TestNode.await(node.controlPlane.handleControllerRequest(
                new RequestHeader(api, api.latestVersion(), "", 0), request, ADMIN));
    }

    private static int leaderEpoch() {
        ApiMessage quorum = ask(DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0)));
        return ((DescribeQuorumResponseData) quorum)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .leaderEpoch();
    }

    private static List<String> names(String start, int count) {
        return IntStream.range(0, count).mapToObj(i -> start + i).toList();
    }

    private static ApiMessage users(List<String> names, int saltBytes, int passwordBytes) {
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(names.stream()
                        .map(name -> new ScramCredentialUpsertion()
                                .setName(name)
                                .setMechanism((byte) 1)
                                .setIterations(4096)
                                .setSalt(new byte[saltBytes])
                                .setSaltedPassword(new byte[passwordBytes]))
                        .toList());
    }

    private static ApiMessage quotas(List<String> names) {
        var rate = new AlterClientQuotasRequestData.OpData()
                .setKey("producer_byte_rate")
                .setValue(1_000);
        return new AlterClientQuotasRequestData()
                .setEntries(names.stream()
                        .map(name -> new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("user")
                                .setEntityName(name))
                        .map(user -> new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(user))
                                .setOps(List.of(rate)))
                        .toList());
    }

    private static ApiMessage acls(List<String> names) {
        return new CreateAclsRequestData()
                .setCreations(names.stream()
                        .map(name -> new CreateAclsRequestData.AclCreation()
                                .setResourceType(ResourceType.GROUP.code())
                                .setResourceName(name)
                                .setResourcePatternType(PatternType.LITERAL.code())
                                .setPrincipal("User:a")
                                .setHost("*")
                                .setOperation(AclOperation.READ.code())
                                .setPermissionType(AclPermissionType.ALLOW.code()))
                        .toList());
    }

    private static ApiMessage changes(List<String> groups) {
        var request = new IncrementalAlterConfigsRequestData();
        for (String group : groups) {
            var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(ConfigResource.Type.GROUP.id())
                    .setResourceName(group);
            resource.configs()
                    .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName("consumer.session.timeout.ms")
                            .setValue("50000"));
            request.resources().add(resource);
        }
        return request;
    }

    private static ApiMessage replacements(List<String> groups) {
        var request = new AlterConfigsRequestData();
        for (String group : groups) {
            var resource = new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(ConfigResource.Type.GROUP.id())
                    .setResourceName(group);
            resource.configs()
                    .add(new AlterConfigsRequestData.AlterableConfig()
                            .setName("consumer.session.timeout.ms")
                            .setValue("50000"));
            request.resources().add(resource);
        }
        return request;
    }

    private static ApiMessage token(List<String> renewers) {
        return new CreateDelegationTokenRequestData()
                .setRenewers(renewers.stream()
                        .map(name -> new CreateDelegationTokenRequestData.CreatableRenewers()
                                .setPrincipalType("User")
                                .setPrincipalName(name))
                        .toList());
    }
}
