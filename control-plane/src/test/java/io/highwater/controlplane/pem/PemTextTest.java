package io.highwater.controlplane.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A search that goes back over a run of this length would take hours. */
class PemTextTest {
    private static final int RUN_CHARS = 4 << 20;
    private static final String BEGIN = "-----BEGIN EC PRIVATE KEY-----";

    @Test
    void aLongRunOfOneCharacterIsReadOnce() {
        for (String before : List.of("", BEGIN, BEGIN + "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,")) {
            for (String character : List.of("-", " ", "A")) {
                assertThat(PemKeys.converted(before + character.repeat(RUN_CHARS), "", null))
                        .isNull();
            }
        }
    }

    @Test
    void aCertificateThatNestsWithoutEndIsDamaged() {
        String key = BEGIN + "\nMAMCAQE=\n-----END EC PRIVATE KEY-----";
        // Sequences of open length, each inside the one before.
        String chain = "-----BEGIN CERTIFICATE-----\n" + "MIAwgDCA".repeat(100_000) + "\n-----END CERTIFICATE-----";

        assertThatThrownBy(() -> PemKeys.converted(key, chain, null)).hasMessageContaining("certificate is damaged");
    }

    @Test
    void soIsOneInTheChain() {
        String key = BEGIN + "\nMAMCAQE=\n-----END EC PRIVATE KEY-----";
        for (String before : List.of("", "-----BEGIN CERTIFICATE")) {
            assertThatThrownBy(() -> PemKeys.converted(key, before + "-".repeat(RUN_CHARS), null))
                    .hasMessageContaining("needs the private key and its certificate");
        }
    }
}
