package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.controller.ControllerCall;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients may do what the ACLs in the metadata log say, as soon as they are there and as long as they are. */
class AclsTest {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    private static final KafkaPrincipal ADMIN = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "admin");

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        Map<String, String> settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS;User:admin");
        node = TestNode.combined(1, directory, new SocketListener(0), null, settings)
                .start()
                .unfenced();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void anAclHoldsUntilItIsDeleted() {
        Access read = Access.toTopic(AclOperation.READ, "orders");
        assertThat(requestOf(ALICE).allows(read)).isFalse();

        assertThat(create(ADMIN, acl("orders", PatternType.LITERAL))).containsExactly(Errors.NONE);
        await().until(() -> requestOf(ALICE).allows(read));
        assertThat(requestOf(ALICE).allows(Access.toTopic(AclOperation.WRITE, "orders")))
                .isFalse();

        DeleteAclsResponseData deleted = node.ask(
                ApiKeys.DELETE_ACLS,
                new DeleteAclsRequestData().setFilters(List.of(everythingAbout("orders"))),
                DeleteAclsResponseData.class);
        assertThat(deleted.filterResults())
                .singleElement()
                .satisfies(result -> assertThat(result.matchingAcls()).hasSize(1));
        await().until(() -> !requestOf(ALICE).allows(read));
    }

    @Test
    void someTopicIsEnoughForWhatNeedsAnyTopic() {
        assertThat(requestOf(ALICE).allowsSome(AclOperation.READ, ResourceType.TOPIC))
                .isFalse();

        create(ADMIN, acl("app-", PatternType.PREFIXED));

        await().until(() -> requestOf(ALICE).allowsSome(AclOperation.READ, ResourceType.TOPIC));
        assertThat(requestOf(ALICE).allows(Access.toTopic(AclOperation.READ, "app-1")))
                .isTrue();
    }

    @Test
    void superUsersMayDoEverything() {
        assertThat(requestOf(ADMIN).mayDoEverything()).isTrue();
        assertThat(requestOf(ALICE).mayDoEverything()).isFalse();
    }

    @Test
    void onlyThoseWhoMayAlterTheClusterChangeAcls() {
        assertThat(create(ALICE, acl("secret", PatternType.LITERAL)))
                .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void anAclWithoutASensibleResourceIsRefusedByItself() {
        AclCreation cluster = acl("mine", PatternType.LITERAL).setResourceType(ResourceType.CLUSTER.code());

        assertThat(create(ADMIN, cluster, acl("", PatternType.LITERAL), acl("described", PatternType.LITERAL)))
                .containsExactly(Errors.INVALID_REQUEST, Errors.INVALID_REQUEST, Errors.NONE);
        await().untilAsserted(() -> assertThat(describe("described").resources())
                .singleElement()
                .satisfies(resource -> assertThat(resource.acls())
                        .singleElement()
                        .satisfies(acl -> assertThat(acl.principal()).isEqualTo("User:alice"))));
    }

    private static List<Errors> create(KafkaPrincipal principal, AclCreation... acls) {
        RequestHeader header = new RequestHeader(ApiKeys.CREATE_ACLS, ApiKeys.CREATE_ACLS.latestVersion(), "", 0);
        ApiMessage answer = TestNode.await(node.controlPlane.forward(
                header, new CreateAclsRequestData().setCreations(List.of(acls)), caller(principal)));
        return ((CreateAclsResponseData) answer)
                .results().stream()
                        .map(AclCreationResult::errorCode)
                        .map(Errors::forCode)
                        .toList();
    }

    private static AclCreation acl(String topic, PatternType pattern) {
        return new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(topic)
                .setResourcePatternType(pattern.code())
                .setPrincipal(ALICE.toString())
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }

    private static DeleteAclsFilter everythingAbout(String topic) {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(ResourceType.TOPIC.code())
                .setResourceNameFilter(topic)
                .setPatternTypeFilter(PatternType.ANY.code())
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
    }

    @Test
    void aFilterWithUnknownElementsIsInvalid() {
        DescribeAclsResponseData answer = node.controlPlane.securityMetadata().acls(new DescribeAclsRequestData());

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    }

    private static DescribeAclsResponseData describe(String topic) {
        return node.controlPlane
                .securityMetadata()
                .acls(new DescribeAclsRequestData()
                        .setResourceTypeFilter(ResourceType.TOPIC.code())
                        .setResourceNameFilter(topic)
                        .setPatternTypeFilter(PatternType.ANY.code())
                        .setPrincipalFilter(null)
                        .setHostFilter(null)
                        .setOperation(AclOperation.ANY.code())
                        .setPermissionType(AclPermissionType.ANY.code()));
    }

    private static ClientRequest requestOf(KafkaPrincipal principal) {
        RequestHeader header = new RequestHeader(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(), "", 0);
        return new ControllerCall(
                header, new MetadataRequestData(), caller(principal), node.controlPlane.authorizer(), false);
    }

    private static Caller caller(KafkaPrincipal principal) {
        return new Caller(principal, InetAddress.getLoopbackAddress(), "PLAINTEXT", SecurityProtocol.PLAINTEXT);
    }
}
