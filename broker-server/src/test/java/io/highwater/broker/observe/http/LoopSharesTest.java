package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.RefusedClientLog;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoopSharesTest {
    private final AtomicLong nowNanos = new AtomicLong(Long.MAX_VALUE - 5); // it wraps around
    private final LoopShares shares = new LoopShares(new RefusedClientLog("closed"), nowNanos::get);
    private final InetAddress greedy = InetAddress.getByName("192.0.2.1");
    private final InetAddress other = InetAddress.getByName("192.0.2.2");

    LoopSharesTest() throws UnknownHostException {}

    @Test
    void aClientThatTakesAllItCanGetsAQuarterAndOthersAreNotRefused() {
        long readNanos = TimeUnit.MILLISECONDS.toNanos(10);
        long usedNanos = 0;
        for (int turn = 0; turn < 10_000; turn++) {
            if (!shares.isRefused(greedy)) {
                shares.charge(greedy, readNanos);
                usedNanos += readNanos;
            }
            nowNanos.addAndGet(readNanos);
            assertThat(shares.isRefused(other)).isFalse();
        }

        assertThat(TimeUnit.NANOSECONDS.toSeconds(usedNanos)).isBetween(25L, 26L);
    }

    @Test
    void aFewSlowFirstRequestsAreNoFlood() {
        for (int kind = 0; kind < 5; kind++) {
            shares.charge(other, TimeUnit.SECONDS.toNanos(3));
        }

        assertThat(shares.isRefused(other)).isFalse();
    }

    @Test
    void aLongRestDoesNotAllowALongerBurst() {
        shares.charge(greedy, 1);
        nowNanos.addAndGet(TimeUnit.DAYS.toNanos(1));
        for (int read = 0; read < 11; read++) {
            shares.charge(greedy, LoopShares.MAX_READ_NANOS);
        }

        assertThat(shares.isRefused(greedy)).isTrue();
    }
}
