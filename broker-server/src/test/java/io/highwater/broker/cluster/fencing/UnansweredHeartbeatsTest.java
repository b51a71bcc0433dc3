package io.highwater.broker.cluster.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnansweredHeartbeatsTest {
    private final UnansweredHeartbeats heartbeats = new UnansweredHeartbeats();

    @Test
    void aControllerIsStalledWhileItAnswersNoneThatWaits() {
        assertThat(heartbeats.isStalled(60_000)).isFalse();
        heartbeats.onArrived(60_000);
        heartbeats.onArrived(60_900);
        assertThat(heartbeats.isStalled(60_999)).isFalse();
        assertThat(heartbeats.isStalled(61_000)).isTrue();

        heartbeats.onAnswered(65_000);
        assertThat(heartbeats.isStalled(65_500)).isFalse();
        heartbeats.onAnswered(65_600);
        assertThat(heartbeats.isStalled(99_000)).isFalse();
    }
}
