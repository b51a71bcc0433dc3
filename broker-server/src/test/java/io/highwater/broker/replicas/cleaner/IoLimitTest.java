package io.highwater.broker.replicas.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IoLimitTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private double bytesPerSecond = 1_000;
    private final IoLimit limit = new IoLimit(() -> bytesPerSecond);

    @Test
    void whatWasTakenIsWaitedForByTheNext() {
        assertThat(limit.waitMs(0)).isZero();
        limit.take(500);

        assertThat(limit.waitMs(0)).isBetween(500L, 501L);
        assertThat(limit.waitMs(SECOND / 4)).isBetween(250L, 251L);
        assertThat(limit.waitMs(SECOND)).isZero();
    }

    @Test
    void aPauseSavesNothingUp() {
        assertThat(limit.waitMs(100 * SECOND)).isZero();
        limit.take(1_000);

        assertThat(limit.waitMs(100 * SECOND)).isBetween(1_000L, 1_001L);
    }

    @Test
    void aNewLimitHoldsForThoseWhoWait() {
        limit.take(1_000_000);
        assertThat(limit.waitMs(0)).isGreaterThan(900_000);

        bytesPerSecond = 1e9;

        assertThat(limit.waitMs(0)).isBetween(1L, 2L);
    }

    @Test
    void withoutALimitNobodyWaits() {
        bytesPerSecond = Double.MAX_VALUE;
        limit.take(Integer.MAX_VALUE);

        assertThat(limit.waitMs(1)).isZero();
    }
}
