package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.junit.jupiter.api.Test;

/** Both ends of a login, by the classes that a broker uses for its clients and for its own calls. */
class SaslExchangeTest {
    private static final String PLAIN_ENTRY = "org.apache.kafka.common.security.plain.PlainLoginModule required "
            + "username=\"broker\" password=\"%s\" user_broker=\"secret\";";
    private static final String SCRAM_ENTRY = "org.apache.kafka.common.security.scram.ScramLoginModule required "
            + "username=\"broker\" password=\"secret\";";

    private final InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private final CredentialCache users = new CredentialCache();

    private static BrokerConfig config(String mechanism, String entry, String... more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "process.roles",
                "broker,controller",
                "node.id",
                "1",
                "controller.quorum.voters",
                "1@localhost:9093",
                "listeners",
                "INSIDE://:9092,CONTROLLER://:9093",
                "inter.broker.listener.name",
                "INSIDE",
                "listener.security.protocol.map",
                "INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "controller.listener.names",
                "CONTROLLER",
                "sasl.enabled.mechanisms",
                mechanism,
                "listener.name.inside." + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config",
                entry));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return BrokerConfig.of(settings);
    }

    private SaslExchange server(BrokerConfig config) {
        ListenerEndpoint listener = new ListenerEndpoint("INSIDE", SecurityProtocol.SASL_PLAINTEXT, "", 0);
        return SaslLogins.server(
                        config,
                        listener,
                        users,
                        new DelegationTokenCache(ScramMechanism.mechanismNames()),
                        (version, software) -> versions())
                .exchange("server", here, here);
    }

    private SaslExchange client(BrokerConfig config, String mechanism) {
        return SaslLogins.client(config, "INSIDE", SecurityProtocol.SASL_PLAINTEXT, mechanism)
                .exchange("client", here, here);
    }

    private static ApiVersionsResponse versions() {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        for (ApiKeys api : ApiKeys.apisForListener(ListenerType.BROKER)) {
            data.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.id)
                            .setMinVersion(api.oldestVersion())
                            .setMaxVersion(api.latestVersion()));
        }
        return new ApiVersionsResponse(data);
    }

    /** Passes frames between the two until neither has anything to say. */
    private static void talk(byte[] first, SaslExchange client, SaslExchange server) throws IOException {
        byte[] toServer = first;
        while (toServer.length > 0) {
            toServer = client.receive(frame(server.receive(frame(toServer))));
        }
    }

    private static ByteBuffer frame(byte[] withLength) {
        ByteBuffer frame = ByteBuffer.wrap(withLength);
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        return frame;
    }

    @Test
    void aPasswordGivesAPrincipal() throws IOException {
        BrokerConfig config = config("PLAIN", PLAIN_ENTRY.formatted("secret"));
        SaslExchange server = server(config);
        SaslExchange client = client(config, "PLAIN");

        talk(client.start(), client, server);

        assertThat(client.isComplete()).isTrue();
        assertThat(server.isComplete()).isTrue();
        assertThat(server.principal()).isEqualTo(new KafkaPrincipal("User", "broker"));
        assertThat(server.sessionEndNanos()).isNull();
    }

    @Test
    void aWrongPasswordIsAnsweredOnlyWhenTheOwnerWantsIt() throws IOException {
        SaslExchange server = server(config("PLAIN", PLAIN_ENTRY.formatted("secret")));
        SaslExchange client = client(config("PLAIN", PLAIN_ENTRY.formatted("guessed")), "PLAIN");

        assertThatThrownBy(() -> talk(client.start(), client, server))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining("Invalid username or password");

        byte[] answer = server.failure();
        assertThatThrownBy(() -> client.receive(frame(answer))).isInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void theSameConnectionCanLogInAgain() throws Exception {
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
        users.createCache(mechanism.mechanismName(), ScramCredential.class)
                .put("broker", new ScramFormatter(mechanism).generateCredential("secret", 4096));
        BrokerConfig config = config("SCRAM-SHA-512", SCRAM_ENTRY, "connections.max.reauth.ms", "60000");
        SaslExchange server = server(config);
        SaslExchange client = client(config, "SCRAM-SHA-512");
        talk(client.start(), client, server);
        Long firstEnd = server.sessionEndNanos();

        byte[] handshake = client.startAgain();
        byte[] answer = server.receiveAgain(frame(handshake));
        talk(client.receive(frame(answer)), client, server);

        assertThat(server.isComplete()).isTrue();
        assertThat(server.sessionEndNanos()).isGreaterThan(firstEnd);
        assertThat(client.loginAgainNanos()).isNotNull();
    }
}
