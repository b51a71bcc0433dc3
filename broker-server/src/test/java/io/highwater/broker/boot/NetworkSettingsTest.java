package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.ConnectionLimits.Limits;
import io.highwater.broker.net.ConnectionLimits.OfListener;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkSettingsTest {
    private static final int ANY = Integer.MAX_VALUE;

    @Test
    void aListenerHasItsOwnConnectionLimitsOrTheCommonOnes() {
        Limits limits = NetworkSettings.limits(config(
                "OUTSIDE://:1,INSIDE://:2,CONTROLLER://:3",
                Map.of(
                        "inter.broker.listener.name", "INSIDE",
                        "max.connections", "100",
                        "listener.name.outside.max.connections", "10",
                        "listener.name.outside.max.connection.creation.rate", "5")));

        assertThat(limits.max()).isEqualTo(100);
        assertThat(limits.burstSeconds()).isEqualTo(10);
        assertThat(limits.listeners())
                .containsEntry("OUTSIDE", new OfListener(10, 5, false))
                .containsEntry("INSIDE", new OfListener(100, ANY, true))
                .containsEntry("CONTROLLER", new OfListener(100, ANY, true, true));
    }

    /** Otherwise clients could take all connections, and no limit would hold for them. */
    @Test
    void aListenerThatClientsUseTooMakesNoRoomForItself() {
        Limits limits = NetworkSettings.limits(config("PLAINTEXT://:1,CONTROLLER://:3", Map.of()));

        assertThat(limits.listeners()).containsEntry("PLAINTEXT", new OfListener(ANY, ANY, false));
    }

    private static BrokerConfig config(String listeners, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("node.id", "1");
        settings.put("process.roles", "broker,controller");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", "localhost:3");
        settings.put("listeners", listeners);
        settings.put(
                "listener.security.protocol.map",
                "OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        return BrokerConfig.of(settings);
    }
}
