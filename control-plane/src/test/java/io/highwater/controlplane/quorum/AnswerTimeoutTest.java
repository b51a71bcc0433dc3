package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerTimeoutTest {
    private final AnswerTimeout timeout = new AnswerTimeout();

    @Test
    void doublesUpToALimit() {
        List<Integer> timeouts = new ArrayList<>();

        for (int i = 0; i < 7; i++) {
            timeouts.add(timeout.timeoutMs(0));
            timeout.onTimedOut(0);
        }

        assertThat(timeouts).containsExactly(1_500, 3_000, 6_000, 12_000, 24_000, 30_000, 30_000);
    }

    @Test
    void staysLongUntilResponsesHaveBeenQuickForAMinute() {
        timeout.onTimedOut(0);
        timeout.onAnswered(2_000, 50_000);
        timeout.onAnswered(10, 100_000);

        assertThat(timeout.timeoutMs(109_999)).isEqualTo(3_000);
        assertThat(timeout.timeoutMs(110_000)).isEqualTo(1_500);
    }

    @Test
    void aDeadLinkEarnsNoTime() {
        timeout.onTimedOut(0);

        timeout.onUnreachable();

        assertThat(timeout.timeoutMs(0)).isEqualTo(1_500);
    }
}
