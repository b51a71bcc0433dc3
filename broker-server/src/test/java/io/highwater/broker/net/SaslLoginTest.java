package io.highwater.broker.net;

import static io.highwater.broker.net.NetworkFixture.DAY_MS;
import static io.highwater.broker.time.SkippingClock.HOUR_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.broker.security.RefusedClientLog;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each state of a SASL login, and what may come in it. */
class SaslLoginTest {
    private static final int DELAY_MS = 300_000;
    private static final int SESSION_MS = 600_000;
    private static final String USERS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\" user_bob=\"secret\";";

    private final LogLines log = new LogLines(RefusedClientLog.class.getName());
    private NetworkFixture network = fixture("0");

    private static NetworkFixture fixture(String maxReauthMs) {
        return fixture(security(maxReauthMs));
    }

    private static NetworkFixture fixture(TestSecurity security) {
        return new NetworkFixture(new SocketSettings(2 << 20, -1, -1, 50, DAY_MS, DAY_MS, HOUR_MS, true), security);
    }

    private static TestSecurity security(String maxReauthMs) {
        return new TestSecurity(
                SecurityProtocol.SASL_PLAINTEXT,
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "listener.name.plaintext.plain.sasl.jaas.config",
                USERS,
                "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                "connection.failed.authentication.delay.ms",
                "" + DELAY_MS,
                "connections.max.reauth.ms",
                maxReauthMs);
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
        log.close();
    }

    private void useSessionsOf(int maxReauthMs) throws IOException {
        network.close();
        network = fixture("" + maxReauthMs);
    }

    private static SaslHandshakeRequestData handshake(String mechanism) {
        return new SaslHandshakeRequestData().setMechanism(mechanism);
    }

    private static SaslAuthenticateRequestData token(String user, String password) {
        return new SaslAuthenticateRequestData().setAuthBytes(plain(user, password));
    }

    private static byte[] plain(String user, String password) {
        return ("\0" + user + "\0" + password).getBytes(UTF_8);
    }

    private static byte[] sized(byte[] token) {
        return ByteBuffer.allocate(Integer.BYTES + token.length)
                .putInt(token.length)
                .put(token)
                .array();
    }

    private static SaslAuthenticateResponseData logIn(WireClient client) throws IOException {
        client.call(1, handshake("PLAIN"), 1);
        return (SaslAuthenticateResponseData) client.call(2, token("alice", "secret"), 2);
    }

    @Test
    void aLargeLoginWaitsForRoomAndOrdinaryOnesDoNot() throws Exception {
        network.close();
        TestSecurity security = security("0");
        security.users
                .createCache("SCRAM-SHA-256", ScramCredential.class)
                .put("alice", new ScramFormatter(ScramMechanism.SCRAM_SHA_256).generateCredential("secret", 4_096));
        network = fixture(security);
        MemoryPool pool = network.memory.pool(Pool.LOGINS);
        pool.setMaxBytes(500_000);
        var first =
                new SaslAuthenticateRequestData().setAuthBytes(("n,,n=alice,r=" + "x".repeat(50_000)).getBytes(UTF_8));
        WireClient holding = network.connect();
        holding.call(1, handshake("SCRAM-SHA-256"), 1);
        holding.call(2, first, 2);
        WireClient waiting = network.connect();
        waiting.call(1, handshake("SCRAM-SHA-256"), 1);

        waiting.send(2, first, 2);
        await().until(pool::isShort);
        WireClient ordinary = network.connect();
        logIn(ordinary);
        holding.close();

        var challenge = (SaslAuthenticateResponseData) waiting.receive(2, ApiKeys.SASL_AUTHENTICATE, 2);
        assertThat(challenge.errorCode()).isZero();
        assertThat(principal(ordinary).getName()).isEqualTo("alice");
    }

    @Test
    void aTokenThatOverflowsTheParserIsNamedInTheLog() throws Exception {
        WireClient client = network.connect();
        client.call(1, handshake("SCRAM-SHA-256"), 1);
        byte[] first = ("n,,n=" + "=2C".repeat(20_000) + ",r=a").getBytes(UTF_8);

        client.send(2, new SaslAuthenticateRequestData().setAuthBytes(first), 2);

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(log.lines()).singleElement().asString().contains("too many parts to parse");
    }

    private KafkaPrincipal principal(WireClient client) throws Exception {
        client.send(9, Messages.metadataRequest(), Messages.METADATA);
        Call call = network.nextCall();
        call.promise().complete(Messages.metadata("here"));
        client.receive(9, ApiKeys.METADATA, Messages.METADATA);
        return call.request().caller().principal();
    }

    /** Checks that the server holds back its refusal, and skips that delay. */
    private void skipDelay(WireClient client) throws IOException {
        network.clock.awaitTimer(DELAY_MS);
        assertThat(client.hasUnread()).isFalse();
        assertThat(network.connections.open()).isOne();
        network.clock.skip(DELAY_MS);
    }

    private void skipSession(WireClient client) throws IOException {
        client.call(3, new ApiVersionsRequestData(), 0); // the session has begun
        network.clock.skip(2 * SESSION_MS);
    }

    private ApiMessage callWithDelay(WireClient client, int id, ApiMessage body, int version) throws IOException {
        client.send(id, body, version);
        skipDelay(client);
        return client.receive(id, ApiKeys.forId(body.apiKey()), version);
    }

    @Test
    void apiVersionsAreAnsweredBeforeTheLogin() throws Exception {
        WireClient client = network.connect();
        ApiVersionsRequestData self =
                new ApiVersionsRequestData().setClientSoftwareName("wire").setClientSoftwareVersion("1");

        ApiVersionsResponseData before = (ApiVersionsResponseData) client.call(1, self, 4);
        logIn(client);

        assertThat(client.call(3, self, 4)).isEqualTo(before);
        assertThat(principal(client)).isEqualTo(new KafkaPrincipal("User", "alice"));
        assertThat(TestMetrics.scrape(network.metrics)).contains("clientSoftwareName=\"wire\"");
    }

    @Test
    void whatIsOfferedBeforeTheLoginDependsOnTheSoftwareToo() throws Exception {
        for (String name : List.of("without-heartbeats", "wire")) {
            var self = new ApiVersionsRequestData().setClientSoftwareName(name).setClientSoftwareVersion("1");

            var offered = (ApiVersionsResponseData) network.connect().call(1, self, 4);

            assertThat(offered.apiKeys().find(ApiKeys.HEARTBEAT.id) != null).isEqualTo(name.equals("wire"));
        }
    }

    @Test
    void anUnknownVersionOfApiVersionsIsAnsweredAndChangesNothing() throws IOException {
        WireClient client = network.connect();
        byte[] frame = WireClient.frame(7, new ApiVersionsRequestData(), 3);
        ByteBuffer.wrap(frame).putShort(Integer.BYTES + Short.BYTES, (short) 99);

        client.sendRaw(frame);

        ApiVersionsResponseData answer = (ApiVersionsResponseData) client.receive(7, ApiKeys.API_VERSIONS, 0);
        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(answer.apiKeys()).hasSize(1);
        ApiVersionsResponseData nameless = (ApiVersionsResponseData) client.call(8, new ApiVersionsRequestData(), 3);
        assertThat(Errors.forCode(nameless.errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        logIn(client);
    }

    @Test
    void aLoginWhileTheListenerClosesIsRefused() throws IOException {
        WireClient client = network.connect();
        client.call(1, new ApiVersionsRequestData(), 0);
        network.security.close();

        client.send(2, handshake("PLAIN"), 1);

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void aSecondApiVersionsRequestClosesTheConnection() throws IOException {
        WireClient client = network.connect();
        client.call(1, new ApiVersionsRequestData(), 0);

        client.send(2, new ApiVersionsRequestData(), 0);

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void nothingElseIsAnsweredBeforeTheLogin() throws IOException {
        WireClient early = network.connect();
        early.send(1, Messages.metadataRequest(), Messages.METADATA);
        assertThat(early.isClosedByServer()).isTrue();

        WireClient withoutHandshake = network.connect();
        withoutHandshake.send(1, token("alice", "secret"), 1);
        assertThat(withoutHandshake.isClosedByServer()).isTrue();

        assertThat(network.calls).isEmpty();
    }

    @Test
    void anotherMechanismIsRefusedLate() throws IOException {
        WireClient client = network.connect();

        SaslHandshakeResponseData answer =
                (SaslHandshakeResponseData) callWithDelay(client, 1, handshake("OAUTHBEARER"), 1);

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
        assertThat(answer.mechanisms()).containsExactlyInAnyOrder("PLAIN", "SCRAM-SHA-256");
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void theFirstVersionOfTheHandshakeIsFollowedByBareTokens() throws Exception {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 0);

        client.sendRaw(sized(plain("bob", "secret")));

        assertThat(client.receiveRaw()).isEmpty();
        assertThat(principal(client)).isEqualTo(new KafkaPrincipal("User", "bob"));
    }

    @Test
    void aWrongBareTokenIsNotAnswered() throws IOException {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 0);

        client.sendRaw(sized(plain("bob", "guessed")));
        skipDelay(client);

        assertThatThrownBy(client::receiveRaw).isInstanceOf(EOFException.class);
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void aWrongPasswordIsAnsweredLateAndLogged() throws IOException {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 1);

        SaslAuthenticateResponseData answer =
                (SaslAuthenticateResponseData) callWithDelay(client, 2, token("alice", "guessed"), 1);

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(answer.errorMessage()).isEqualTo("Authentication failed: Invalid username or password");
        assertThat(client.isClosedByServer()).isTrue();
        assertThat(log.lines()).singleElement().asString().contains(client.address(), "Invalid username or password");
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("failed_authentication_total{listener=\"PLAINTEXT\"} 1\n");
    }

    @Test
    void anotherApiBetweenTheTokensIsRefusedLate() throws IOException {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 1);

        callWithDelay(client, 2, Messages.metadataRequest(), Messages.METADATA);

        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void aTokenWithoutAHeaderClosesTheConnection() throws IOException {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 1);

        client.sendRaw(sized(plain("alice", "secret")));

        assertThatThrownBy(client::receiveRaw).isInstanceOf(EOFException.class);
    }

    @Test
    void anEndlessSessionGoesToTheHandlers() throws Exception {
        WireClient client = network.connect();

        SaslAuthenticateResponseData answer = logIn(client);

        assertThat(answer.sessionLifetimeMs()).isZero();
        assertThat(principal(client)).isEqualTo(new KafkaPrincipal("User", "alice"));
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("socket_server_metrics_successful_authentication_total{listener=\"PLAINTEXT\"} 1\n");
    }

    @Test
    void aTokenAboveTheLimitClosesTheConnection() throws IOException {
        WireClient client = network.connect();
        client.call(1, handshake("PLAIN"), 1);

        client.sendRaw(ByteBuffer.allocate(4).putInt(100 << 20).array());
        skipDelay(client);

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(log.lines()).singleElement().asString().contains("sasl.server.max.receive.size=524288");
    }

    @Test
    void aClientThatResetsItsConnectionHasNotFailedToLogIn() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), network.port);
        socket.setSoLinger(true, 0);
        WireClient client = network.add(new WireClient(socket));
        client.call(1, handshake("PLAIN"), 1);

        client.close();

        await().until(() -> network.connections.open() == 0);
        assertThat(log.lines()).isEmpty();
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("failed_authentication_total{listener=\"PLAINTEXT\"} 0\n");
    }

    @Test
    void aSilentClientIsDisconnected() throws IOException {
        WireClient client = network.connect();

        network.clock.awaitTimer(HOUR_MS);
        network.clock.skip(HOUR_MS);

        assertThat(client.isClosedByServer()).isTrue();

        assertThat(log.lines()).singleElement().asString().contains(client.address(), "has not logged in");
    }

    @Test
    void aClientCanLogInAgain() throws Exception {
        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        assertThat(logIn(client).sessionLifetimeMs()).isEqualTo(SESSION_MS);
        client.send(5, Messages.metadataRequest(), Messages.METADATA);
        client.send(6, handshake("PLAIN"), 1);

        Call taken = network.nextCall();
        assertThat(client.isSilent()).isTrue();
        taken.promise().complete(Messages.metadata("first"));

        client.receive(5, ApiKeys.METADATA, Messages.METADATA);
        client.receive(6, ApiKeys.SASL_HANDSHAKE, 1);
        SaslAuthenticateResponseData again = (SaslAuthenticateResponseData) client.call(7, token("alice", "secret"), 2);
        assertThat(again.sessionLifetimeMs()).isEqualTo(SESSION_MS);
        assertThat(principal(client)).isEqualTo(new KafkaPrincipal("User", "alice"));
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("_successful_reauthentication_total{listener=\"PLAINTEXT\"} 1\n");
    }

    @Test
    void onlyTheSameUserCanLogInAgain() throws Exception {
        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        logIn(client);
        client.call(6, handshake("PLAIN"), 1);

        SaslAuthenticateResponseData answer =
                (SaslAuthenticateResponseData) callWithDelay(client, 7, token("bob", "secret"), 2);

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(answer.errorMessage()).startsWith("Cannot change principals");
        assertThat(client.isClosedByServer()).isTrue();
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("_failed_reauthentication_total{listener=\"PLAINTEXT\"} 1\n");
    }

    @Test
    void anotherMechanismCannotBeUsedToLogInAgain() throws Exception {
        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        logIn(client);

        SaslHandshakeResponseData answer = (SaslHandshakeResponseData) client.call(6, handshake("SCRAM-SHA-256"), 1);
        client.send(7, token("alice", "secret"), 2);
        skipDelay(client);

        assertThat(answer.errorCode()).isZero();
        assertThatThrownBy(client::receiveRaw).isInstanceOf(EOFException.class);
    }

    @Test
    void aSecondRepetitionWithinASecondIsAnOrdinaryRequest() throws Exception {
        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        logIn(client);
        logIn(client);

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) { // some of them within a second, even on a slow machine
                        logIn(client);
                    }
                })
                .isInstanceOfAny(EOFException.class, SocketException.class);

        // The router of this test has no handler for it.
        assertThat(network.log.lines()).singleElement().asString().contains("SaslHandshake");
    }

    @Test
    void aClientWithoutASessionIsDisconnectedWhenItSendsSomething() throws Exception {
        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        logIn(client);
        skipSession(client);

        client.send(5, Messages.metadataRequest(), Messages.METADATA);

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(network.calls).isEmpty();
        assertThat(TestMetrics.scrape(network.metrics))
                .contains("expired_connections_killed_count{listener=\"PLAINTEXT\"} 1\n");
    }

    @Test
    void aClientCanReturnAfterTheEndOfItsSession() throws Exception {

        useSessionsOf(SESSION_MS);
        WireClient client = network.connect();
        logIn(client);
        skipSession(client);

        client.call(6, handshake("PLAIN"), 1);
        client.call(7, token("alice", "secret"), 2);

        assertThat(principal(client)).isEqualTo(new KafkaPrincipal("User", "alice"));
    }
}
