package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoringSslRulesTest {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TLSv1.2",
                "TLS_AES_128_GCM_SHA256",
                "ChaCha20-Poly1305",
                "x25519",
                "EC keySize < 384",
                "RSASSA-PSS",
                "include jdk.disabled.namedCurves"
            })
    void aDisabledAlgorithmThatBoringSslWouldUseIsAnObjection(String entry) {
        BoringSslRules rules = new BoringSslRules(Set.of(), Map.of(DISABLED, "SSLv3, " + entry)::get);

        assertThat(rules.ofProperties()).contains(DISABLED + " has " + entry);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdk.tls.namedGroups", "jdk.tls.server.SignatureSchemes", "jdk.tls.server.cipherSuites"})
    void aSystemPropertyOfTheJdksServersIsAnObjection(String name) {
        assertThat(new BoringSslRules(Set.of(name), unset -> null).ofProperties())
                .get()
                .asString()
                .contains(name);
    }

    @Test
    void theDefaultsOfAJdkAreNone() {
        String disabled =
                "SSLv3, TLSv1, TLSv1.1, RC4, DH keySize < 1024, TLS_RSA_*, ecdsa_sha1 usage HandshakeSignature";

        BoringSslRules rules = new BoringSslRules(
                Set.of("jdk.tls.rejectClientInitiatedRenegotiation"), Map.of(DISABLED, disabled)::get);

        assertThat(rules.ofProperties()).isEmpty();
        assertThat(rules.forbidsSha1()).isTrue();
    }
}
