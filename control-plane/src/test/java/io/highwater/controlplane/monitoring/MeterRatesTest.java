package io.highwater.controlplane.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class MeterRatesTest {
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);
    private static final Offset<Double> ROUNDING = Offset.offset(1e-6);

    @Test
    void ratesDecayWithTheirWindows() {
        MeterRates rates = new MeterRates(false);
        rates.set("", 500, 0);
        rates.set("", 500 + 60_000, 1_000 * MINUTE);

        rates.set("", 500 + 60_000, 1_001 * MINUTE);

        assertThat(rates.oneMinuteRate()).isCloseTo(Math.exp(-1), ROUNDING);
        assertThat(rates.fiveMinuteRate()).isCloseTo(Math.exp(-1.0 / 5), ROUNDING);
        assertThat(rates.fifteenMinuteRate()).isCloseTo(Math.exp(-1.0 / 15), ROUNDING);
        assertThat(rates.meanRate()).isCloseTo(1_000 / 1_001.0, ROUNDING);
    }

    @Test
    void aCountThatStartsAgainGivesNoNegativeRate() {
        MeterRates rates = new MeterRates(false);
        rates.set("", 500, 0);

        rates.set("", 60, MINUTE);

        assertThat(rates.oneMinuteRate()).isCloseTo(1, ROUNDING);
    }

    @Test
    void aShareCountsNanoseconds() {
        MeterRates rates = new MeterRates(true);
        rates.set("", 1, 0);

        rates.set("", 0.25, MINUTE);

        assertThat(rates.count()).isEqualTo(MINUTE / 4);
        assertThat(rates.oneMinuteRate()).isCloseTo(0.25, ROUNDING);
    }
}
