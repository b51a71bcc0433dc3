package io.highwater.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OAUTHBEARER with signed tokens, whose keys are in a file. */
class TokenLoginTest {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String PREFIX = "listener.name.plaintext.oauthbearer.";

    private static final KeyPair KEYS = newKeys();
    private NetworkFixture network;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Path jwks = Files.writeString(directory.resolve("jwks.json"), jwks((RSAPublicKey) KEYS.getPublic()));
        String url = jwks.toUri().toString();
        System.setProperty(ALLOWED_URLS, url);
        network = new NetworkFixture(
                NetworkFixture.SOCKETS,
                new TestSecurity(
                        SecurityProtocol.SASL_PLAINTEXT,
                        "sasl.enabled.mechanisms",
                        "OAUTHBEARER",
                        PREFIX + "sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
                        PREFIX + "sasl.server.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
                        "sasl.oauthbearer.jwks.endpoint.url",
                        url,
                        "sasl.oauthbearer.expected.audience",
                        "kafka",
                        "sasl.oauthbearer.expected.issuer",
                        "tests"));
    }

    @AfterEach
    void stop() throws IOException {
        System.clearProperty(ALLOWED_URLS);
        network.close();
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static String jwks(RSAPublicKey key) {
        return "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"k\",\"alg\":\"RS256\",\"use\":\"sig\",\"n\":\""
                + encoded(key.getModulus()) + "\",\"e\":\"" + encoded(key.getPublicExponent()) + "\"}]}";
    }

    private static String encoded(BigInteger number) {
        byte[] bytes = number.toByteArray();
        int sign = bytes[0] == 0 ? 1 : 0;
        return encoded(Arrays.copyOfRange(bytes, sign, bytes.length));
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private String token(String audience) throws GeneralSecurityException {
        long now = Instant.now().getEpochSecond();
        String claims = "{\"sub\":\"carol\",\"iss\":\"tests\",\"aud\":\"" + audience + "\",\"iat\":" + now + ",\"exp\":"
                + (now + 60) + "}";
        String signed =
                encoded("{\"alg\":\"RS256\",\"kid\":\"k\"}".getBytes(UTF_8)) + "." + encoded(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(KEYS.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + encoded(signature.sign());
    }

    private static SaslAuthenticateResponseData logIn(WireClient client, String token) throws IOException {
        client.call(1, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
        byte[] bytes = ("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8);
        return (SaslAuthenticateResponseData) client.call(2, new SaslAuthenticateRequestData().setAuthBytes(bytes), 2);
    }

    @Test
    void aValidTokenGivesAPrincipalUntilItEnds() throws Exception {
        WireClient client = network.connect();

        SaslAuthenticateResponseData answer = logIn(client, token("kafka"));

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NONE);
        assertThat(answer.sessionLifetimeMs()).isBetween(1L, 60_000L);
        client.send(3, Messages.metadataRequest(), Messages.METADATA);
        assertThat(network.nextCall().request().caller().principal().getName()).isEqualTo("carol");
    }

    @Test
    void aTokenForAnotherServiceIsRefused() throws Exception {
        WireClient client = network.connect();

        SaslAuthenticateResponseData answer = logIn(client, token("another"));

        assertThat(new String(answer.authBytes(), UTF_8)).contains("invalid_token");
        SaslAuthenticateResponseData end = (SaslAuthenticateResponseData)
                client.call(3, new SaslAuthenticateRequestData().setAuthBytes(new byte[] {1}), 2);
        assertThat(Errors.forCode(end.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    }
}
