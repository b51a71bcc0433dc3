package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaticConfigTest {
    @ParameterizedTest
    @CsvSource({
        "num.partitions, 1, 2000",
        "broker.heartbeat.interval.ms, 700, 700",
        "broker.heartbeat.interval.ms, 4000, 4000",
        "broker.session.timeout.ms, 4000, 1000",
        "broker.session.timeout.ms, 2000, 700",
        "broker.session.timeout.ms, 60000, 2000"
    })
    void aLoneNodeSendsFewerHeartbeatsIfItsSettingsAllowIt(String name, String value, int intervalMs) {
        assertThat(new StaticConfig(Map.of(name, value)).loneHeartbeatIntervalMs())
                .isEqualTo(intervalMs);
    }
}
