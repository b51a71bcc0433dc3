package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkTimeoutsTest {
    private final ManualClock clock = new ManualClock();
    private final LinkTimeouts timeouts = new LinkTimeouts(clock, 30_000, () -> true);

    @Test
    void theAllowanceOfASlowBrokerDoublesUpToTheLimit() {
        List<Long> allowances = new ArrayList<>();

        for (int i = 0; i < 8; i++) {
            allowances.add(timeouts.allowanceMs());
            assertThat(timeouts.onSilence(timeouts.allowanceMs())).isTrue();
            timeouts.onConnected(1);
        }

        assertThat(allowances).containsExactly(1_500L, 1_500L, 3_000L, 6_000L, 12_000L, 24_000L, 30_000L, 30_000L);
    }

    @Test
    void shortOutagesEarnNoAllowance() {
        for (int i = 0; i < 3; i++) {
            timeouts.onSilence(1_500);
            timeouts.onConnected(1);
            timeouts.onUsefulResponse();
        }

        assertThat(timeouts.allowanceMs()).isEqualTo(1_500);
    }

    @Test
    void aDeadLinkEarnsNoAllowance() {
        timeouts.onSilence(1_500);
        timeouts.onConnectFailed(new ConnectTimeoutException());

        timeouts.onConnected(1);

        assertThat(timeouts.allowanceMs()).isEqualTo(1_500);
    }

    @Test
    void theAllowanceIsForgottenAfterAMinuteWithoutSilence() {
        for (int i = 0; i < 2; i++) {
            timeouts.onSilence(1_500);
            timeouts.onConnected(1);
        }
        clock.advance(59_000);
        assertThat(timeouts.onSilence(2_000)).isFalse();

        clock.advance(59_000);
        assertThat(timeouts.allowanceMs()).isEqualTo(3_000);
        clock.advance(1_000);
        assertThat(timeouts.allowanceMs()).isEqualTo(1_500);
    }

    @Test
    void aDistantBrokerIsAllowedTwoRoundTrips() {
        timeouts.onConnected(2_000);

        assertThat(timeouts.allowanceMs()).isEqualTo(4_000);
    }

    @Test
    void someAttemptsToConnectWaitLonger() {
        List<Integer> waits = new ArrayList<>();

        for (int i = 0; i < 64; i++) {
            waits.add(timeouts.connectMs());
            timeouts.onConnectFailed(new ConnectTimeoutException());
        }

        assertThat(waits).startsWith(1_000, 1_000, 1_000, 3_000, 1_000).endsWith(1_000, 10_000);
    }

    @Test
    void refusalsDoNotMakeAttemptsLonger() {
        for (int i = 0; i < 8; i++) {
            timeouts.onConnectFailed(new ConnectException("refused"));

            assertThat(timeouts.connectMs()).isEqualTo(1_000);
        }
    }
}
