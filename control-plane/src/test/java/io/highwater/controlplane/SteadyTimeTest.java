package io.highwater.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyTimeTest {
    private final Machine machine = new Machine();
    private final Time time = new SteadyTime(machine);

    @ParameterizedTest
    @ValueSource(longs = {0, -3_000, 3_000, -600_000, 600_000, -86_400_000})
    void aTimeoutIgnoresAStepAndTheTimeReturnsToTheWallClock(long stepMs) {
        Timer timer = time.timer(2_000);
        machine.wallMs += stepMs;

        timer.sleep(1_800);
        assertThat(timer.isExpired()).isFalse();
        machine.sleep(450);
        timer.update();
        assertThat(timer.isExpired()).isTrue();

        machine.sleep(10 * Math.abs(stepMs));
        assertThat(time.milliseconds()).isEqualTo(machine.wallMs);
    }

    @Test
    void afterHoursOfSleepItIsRightAtOnce() {
        machine.wallMs += 8 * 3_600_000;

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
