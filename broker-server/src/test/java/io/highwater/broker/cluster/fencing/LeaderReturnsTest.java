package io.highwater.broker.cluster.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.health.BrokerHistory.Presence;
import io.highwater.replication.health.BrokerHistory.Registration;
import io.highwater.replication.health.ClusterHealth;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker begins to serve 7 s after the controller's start. */
class LeaderReturnsTest {
    private final AtomicBoolean wouldElect = new AtomicBoolean();

    /** It is asked last before an election, and is not the active controller. */
    private final ControlPlane controller = (ControlPlane) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ControlPlane.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("image")) {
                    return null; // it is not read before a leader has been asked
                }
                wouldElect.set(true);
                return false;
            });

    @ParameterizedTest(name = "with an interval of {0} s, at second {1}")
    @CsvSource({",70", "1,8", "20,30", "60,70", "61,122", "300,300"})
    void itsLeadershipsReturn(String interval, long second) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "node.id", "1",
                "process.roles", "broker",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "2@localhost:9093"));
        if (interval != null) {
            settings.put("leader.imbalance.check.interval.seconds", interval);
        }
        BrokerConfig config = BrokerConfig.of(settings);
        ClusterHealth health = new ClusterHealth(1_000, LeaderReturns.firstWaitMs(config));
        LeaderReturns returns = new LeaderReturns(null, controller, health, config, 0);

        long nowMs = 0;
        while (!wouldElect.get() && nowMs < 1_000_000) {
            nowMs += 1_000;
            if (nowMs >= 7_000) {
                health.onHeartbeat(1, 1, nowMs);
                health.onBrokers(Map.of(1, new Registration(1, Presence.SERVES)), nowMs);
            }
            returns.onTick(nowMs);
        }

        assertThat(nowMs).isEqualTo(second * 1_000);
    }
}
