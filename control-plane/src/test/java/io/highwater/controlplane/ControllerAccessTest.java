package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.controller.Envelopes;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller does for a client what its principal may do, whether the client asks itself or through a broker. */
class ControllerAccessTest {
    private static final Envelopes ENVELOPES = new Envelopes();
    private static final KafkaPrincipal ALICE = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");

    /** What Alice may do; the node itself is anonymous and may do everything. */
    private static volatile Set<Access> allowed = Set.of();

    private static final Authorizer AUTHORIZER = new Authorizer() {
        @Override
        public boolean allowsEverything(Caller caller) {
            return !caller.principal().equals(ALICE);
        }

        @Override
        public boolean allows(ClientRequest request, Access access, boolean isAudited) {
            return allowed.contains(access);
        }

        @Override
        public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
            return false;
        }
    };

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.combined(1, directory, AUTHORIZER).start().unfenced();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void nothingIsAllowed() {
        allowed = Set.of();
    }

    @Test
    void aForwardedRequestCountsAsItsClients() {
        RequestHeader header = header(ApiKeys.CREATE_TOPICS);
        ApiMessage envelope = ENVELOPES.wrap(header, toCreate("forwarded"), caller(ALICE));

        EnvelopeResponseData answer = (EnvelopeResponseData) ask(KafkaPrincipal.ANONYMOUS, ApiKeys.ENVELOPE, envelope);

        assertThat(errors(ApiKeys.CREATE_TOPICS, Envelopes.answerInside(answer, header)))
                .containsOnlyKeys(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void whatIsAllowedIsDoneBesideWhatIsNot() {
        allowed = Set.of(Access.toTopic(AclOperation.CREATE, "mine"));

        CreateTopicsResponseData answer =
                (CreateTopicsResponseData) ask(ApiKeys.CREATE_TOPICS, toCreate("mine", "theirs"));

        assertThat(answer.topics())
                .extracting(CreatableTopicResult::name, topic -> Errors.forCode(topic.errorCode()))
                .containsExactlyInAnyOrder(
                        tuple("mine", Errors.NONE), tuple("theirs", Errors.TOPIC_AUTHORIZATION_FAILED));
        assertThat(Errors.forCode(answer.topics().find("mine").topicConfigErrorCode()))
                .as("its settings are another permission")
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aClientThatMayNotDescribeATopicLearnsNeitherThatItExistsNorItsName() {
        Uuid id = created("hidden");

        List<DeletableTopicResult> results = delete(
                new DeleteTopicState().setName("hidden"),
                new DeleteTopicState().setName("missing"),
                new DeleteTopicState().setTopicId(id));

        assertThat(results)
                .allSatisfy(result ->
                        assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED));
        assertThat(results).extracting(DeletableTopicResult::name).containsExactlyInAnyOrder("hidden", "missing", null);
        assertThat(results)
                .extracting(DeletableTopicResult::topicId)
                .containsExactlyInAnyOrder(Uuid.ZERO_UUID, Uuid.ZERO_UUID, id);
    }

    @Test
    void aClientThatMayDescribeATopicLearnsWhichOneItMayNotDelete() {
        Uuid id = created("seen");
        allowed = Set.of(Access.toTopic(AclOperation.DESCRIBE, "seen"));

        assertThat(delete(new DeleteTopicState().setTopicId(id)))
                .singleElement()
                .satisfies(result -> {
                    assertThat(result.name()).isEqualTo("seen");
                    assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
                });
    }

    private static List<DeletableTopicResult> delete(DeleteTopicState... topics) {
        DeleteTopicsRequestData request =
                new DeleteTopicsRequestData().setTopics(List.of(topics)).setTimeoutMs(10_000);
        return List.copyOf(((DeleteTopicsResponseData) ask(ApiKeys.DELETE_TOPICS, request)).responses());
    }

    private static Uuid created(String name) {
        CreateTopicsResponseData answer =
                (CreateTopicsResponseData) ask(KafkaPrincipal.ANONYMOUS, ApiKeys.CREATE_TOPICS, toCreate(name));
        return answer.topics().find(name).topicId();
    }

    private static CreateTopicsRequestData toCreate(String... names) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(10_000);
        for (String name : names) {
            request.topics()
                    .add(new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) 1));
        }
        return request;
    }

    private static ApiMessage ask(ApiKeys api, ApiMessage request) {
        return ask(ALICE, api, request);
    }

    private static ApiMessage ask(KafkaPrincipal principal, ApiKeys api, ApiMessage request) {
        return TestNode.await(node.controlPlane.handleControllerRequest(header(api), request, caller(principal)));
    }

    private static RequestHeader header(ApiKeys api) {
        return new RequestHeader(api, api.latestVersion(), "test", 1);
    }

    private static Caller caller(KafkaPrincipal principal) {
        return new Caller(principal, InetAddress.getLoopbackAddress(), "CONTROLLER", SecurityProtocol.PLAINTEXT);
    }

    private static Map<Errors, Integer> errors(ApiKeys api, ApiMessage answer) {
        short version = api.latestVersion();
        return AbstractResponse.parseResponse(api, MessageUtil.toByteBufferAccessor(answer, version), version)
                .errorCounts();
    }
}
