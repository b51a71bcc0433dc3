package io.highwater.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.scheduling.Clock;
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
        MemoryPool pool = new MemoryBudget(1L << 30, Clock.SYSTEM, tick -> {}).pool(Pool.LOGINS);
        pool.setMaxBytes(LIMIT_BYTES / 9 * 8);
        int served = 0;
        for (int i = 0; i < CONNECTIONS; i++) {
            var login = new LoginMemory(pool.open("client"));
            if (login.onFrame(mechanism.getBytes(UTF_8), () -> {}) && login.onFrame(token.getBytes(UTF_8), () -> {})) {
                served++;
            }
        }
        return served;
    }
}
