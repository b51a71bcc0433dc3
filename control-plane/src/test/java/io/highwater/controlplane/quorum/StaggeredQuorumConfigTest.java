package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StaggeredQuorumConfigTest {
    @Test
    void votersTimeOutOneAfterTheOtherAndNeverEarlierThanConfigured() {
        assertThat(timeouts(Map.of("controller.quorum.voters", "30@a:1,60@b:1,90@c:1"), 30, 60, 90))
                .containsExactly(2000, 2150, 2300);
    }

    @Test
    void aDynamicQuorumGoesByIds() {
        assertThat(timeouts(Map.of(), 1, 2, 3)).containsExactlyInAnyOrder(2000, 2150, 2300);
    }

    @Test
    void aNegativeGraceMeansKafkasTimeouts() {
        assertThat(timeouts(Map.of("highwater.controller.disconnect.grace.ms", "-1"), 1, 2, 3))
                .containsOnly(2000);
    }

    private static IntStream timeouts(Map<String, String> settings, int... nodeIds) {
        return IntStream.of(nodeIds)
                .map(id -> new StaggeredQuorumConfig(new StaticConfig(settings), id).fetchTimeoutMs());
    }
}
