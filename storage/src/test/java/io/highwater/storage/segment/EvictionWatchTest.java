package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvictionWatchTest {
    private long nowMs;
    private long evictions;
    private final EvictionWatch watch = new EvictionWatch(() -> evictions, () -> nowMs);

    @ParameterizedTest
    @CsvSource({"11, 30, 0, true", "10, 300, 0, false", "5000, 15, 15, false", "5000, 60, 20, false"})
    void onlyEvictionsThatGoOnAreTrouble(int perSecond, int busySeconds, int quietSeconds, boolean isTrouble) {
        for (int second = 0; second < busySeconds + quietSeconds; second++) {
            evictions += second < busySeconds ? perSecond : 0;
            nowMs += 1000;
            var unused = watch.isEvicting();
        }

        assertThat(watch.isEvicting()).isEqualTo(isTrouble);
    }
}
