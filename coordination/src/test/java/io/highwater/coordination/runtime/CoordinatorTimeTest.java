package io.highwater.coordination.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinatorTimeTest {
    private final Machine machine = new Machine();
    private final Time time = new CoordinatorTime(machine);

    @ParameterizedTest
    @ValueSource(longs = {3_000, 600_000, 28_800_000})
    void afterAStepBackItGoesOnUntilTheWallClockHasCaughtUp(long stepMs) {
        long beforeMs = time.milliseconds();
        machine.wallMs -= stepMs;

        machine.sleep(2_000);
        assertThat(time.milliseconds()).isEqualTo(beforeMs + 1_000);
        machine.sleep(2 * stepMs);
        assertThat(time.milliseconds()).isEqualTo(machine.wallMs);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_000, 28_800_000, -31_536_000_000L})
    void itFollowsAStepForwardAndTheEndOfAWrongDate(long stepMs) {
        assertThat(time.milliseconds()).isEqualTo(machine.wallMs);
        machine.wallMs += stepMs;

        assertThat(time.milliseconds()).isEqualTo(machine.wallMs);
    }

    private static final class Machine implements Time {
        long wallMs = 1_800_000_000_000L;
        long monotonicMs = -5;

        @Override
        public long milliseconds() {
            return wallMs;
        }

        @Override
        public long nanoseconds() {
            return monotonicMs * 1_000_000;
        }

        @Override
        public void sleep(long ms) {
            wallMs += ms;
            monotonicMs += ms;
        }
    }
}
