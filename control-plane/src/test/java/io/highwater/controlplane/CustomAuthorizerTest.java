package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientConnection;
import io.highwater.controlplane.access.PrincipalPlugin;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller decides with the authorizer and the principals of a company's own classes. */
class CustomAuthorizerTest {
    @TempDir
    Path directory;

    /** Somebody in a team. */
    static final class TeamMember extends KafkaPrincipal {
        private final String team;

        TeamMember(String name, String team) {
            super(USER_TYPE, name);
            this.team = team;
        }
    }

    /** Sends the team to the controller too. */
    public static final class TeamPrincipals implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return KafkaPrincipal.ANONYMOUS;
        }

        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            String team = principal instanceof TeamMember member ? member.team : "";
            return (principal.getName() + "/" + team).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split("/", -1);
            return new TeamMember(parts[0], parts[1]);
        }
    }

    /** Allows everything to operators, and to the node itself, which is anonymous. */
    public static final class TeamAuthorizer implements Authorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            boolean allowed = request.principal() instanceof TeamMember member
                    ? member.team.equals("operators")
                    : request.principal().equals(KafkaPrincipal.ANONYMOUS);
            return actions.stream()
                    .map(action -> allowed ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED)
                    .toList();
        }

        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo serverInfo) {
            return Map.of();
        }

        @Override
        public List<? extends CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext request, List<AclBinding> acls) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext request, List<AclBindingFilter> filters) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    /** Kafka's authorizer, which also denies everything to guests. */
    public static final class GuestRule extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            return request.principal().getName().equals("guest")
                    ? actions.stream().map(action -> AuthorizationResult.DENIED).toList()
                    : super.authorize(request, actions);
        }
    }

    @Test
    void theRulesOfASubclassOfKafkasAuthorizerHold() {
        Map<String, String> settings = Map.of(
                "authorizer.class.name",
                GuestRule.class.getName(),
                "super.users",
                "User:ANONYMOUS;User:alice;User:guest");
        try (TestNode node = TestNode.combined(1, directory, new SocketListener(0), null, settings)) {
            node.start().unfenced();

            assertThat(create(node, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice"), "a"))
                    .isEqualTo(Errors.NONE);
            assertThat(create(node, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "guest"), "b"))
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void aForwardedRequestCarriesAllOfItsPrincipal() {
        Map<String, String> settings = Map.of("authorizer.class.name", TeamAuthorizer.class.getName());
        try (TestNode node = TestNode.combined(
                1, directory, new SocketListener(0).withPrincipals(new TeamPrincipals()), null, settings)) {
            node.start().unfenced();

            assertThat(create(node, new TeamMember("alice", "operators"), "a")).isEqualTo(Errors.NONE);
            assertThat(create(node, new TeamMember("alice", "guests"), "b"))
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    private static Errors create(TestNode node, KafkaPrincipal principal, String topic) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(10_000);
        request.topics()
                .add(new CreatableTopic().setName(topic).setNumPartitions(1).setReplicationFactor((short) 1));
        ApiMessage answer = TestNode.await(node.controlPlane.forward(
                new RequestHeader(ApiKeys.CREATE_TOPICS, ApiKeys.CREATE_TOPICS.latestVersion(), "", 0),
                request,
                new Caller(
                        principal,
                        InetAddress.getLoopbackAddress(),
                        "SASL",
                        SecurityProtocol.SASL_SSL,
                        ClientConnection.NONE,
                        principal instanceof TeamMember ? PrincipalPlugin.of(new TeamPrincipals(), principal) : null)));
        return Errors.forCode(
                ((CreateTopicsResponseData) answer).topics().find(topic).errorCode());
    }
}
