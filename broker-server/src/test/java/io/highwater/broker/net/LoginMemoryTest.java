package io.highwater.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoginMemoryTest {
    private static final int LIMIT_BYTES = 1 << 20;
    private static final int CONNECTIONS = 1_000;

    @Test
    void ordinaryLoginsAllStay() {
        assertThat(staying("SCRAM-SHA-512", "n,,n=alice,r=" + "x".repeat(500) + ",tokenauth=true"))
                .isEqualTo(CONNECTIONS);
        assertThat(staying("OAUTHBEARER", "n,,auth=Bearer " + "x".repeat(4_000) + "cluster=a"))
                .isEqualTo(CONNECTIONS);
    }

    /** On a real node, each of these kept 27 KB. */
    @Test
    void longNoncesCount() {
        assertThat(staying("SCRAM-SHA-256", "n,,n=alice,r=" + "x".repeat(4_000)))
                .isLessThan(LIMIT_BYTES / 20_000);
    }

    /** On a real node, each of these kept 106 KB with SCRAM. */
    @Test
    void extensionsCount() {
        for (String mechanism : new String[] {"SCRAM-SHA-256", "OAUTHBEARER"}) {
            assertThat(staying(mechanism, ",ab=1".repeat(770))).isLessThan(LIMIT_BYTES / 106_000);
        }
    }

    private static int staying(String mechanism, String token) {
        var all = new HeldMemory(LIMIT_BYTES);
        var owner = new Client.Owner("ANONYMOUS", InetAddress.getLoopbackAddress());
        Set<Integer> closed = new HashSet<>();
        for (int i = 0; i < CONNECTIONS; i++) {
            int connection = i;
            var login = new LoginMemory(all, () -> closed.add(connection));
            login.onFrame(owner, mechanism.getBytes(UTF_8));
            login.onFrame(owner, token.getBytes(UTF_8));
        }
        return CONNECTIONS - closed.size();
    }
}
