package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.OptionalInt;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionTimeoutsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 20, 40})
    void slowVotersWithAShortTimeoutNeedFewElections(int stepMs, @TempDir Path directory) {
        try (SteppedQuorum quorum = new SteppedQuorum(directory, false)) {
            quorum.electionTimeoutMs = 50;
            quorum.stepMs = stepMs;
            quorum.start(quorum.format());

            quorum.stepUntil("one leads", () -> quorum.leader().isPresent());

            assertThat(quorum.leader().orElseThrow().epoch()).isLessThanOrEqualTo(5);
        }
    }

    @ParameterizedTest
    @CsvSource({"50,0,50", "50,1,200", "50,2,800", "50,99,1000", "1000,3,1000", "5000,3,5000"})
    void aTimeoutGrowsUpToTheDefaultUntilThereIsALeader(int configuredMs, int elections, int expectedMs) {
        ElectionTimeouts timeouts = new ElectionTimeouts(configuredMs);
        for (int epoch = 0; epoch <= elections; epoch++) {
            timeouts.onState(new LeaderAndEpoch(OptionalInt.empty(), epoch));
        }

        // The back-off may round down.
        assertThat(configuredMs + timeouts.nextInt(configuredMs)).isBetween(expectedMs - 1, 2 * expectedMs);
        timeouts.onState(new LeaderAndEpoch(OptionalInt.of(1), elections));
        assertThat(timeouts.nextInt(configuredMs)).isLessThan(configuredMs);
    }
}
