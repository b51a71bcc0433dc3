package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** See {@link RollingRestart}. {@link DefaultSettingsIT} has another one. */
@Tag("gate")
class RollingRestartIT {
    private static final int MEASURED_RATE = 1_000;
    private static final long LONGEST_MS = 1_000;

    /** Only a controlled shutdown can move the partitions of a broker here. */
    @Test
    @Tag("long")
    @HighwaterCluster(
            brokers = 3,
            config = {
                "broker.session.timeout.ms=3600000",
                "replica.lag.time.max.ms=3600000",
                "highwater.controller.disconnect.grace.ms=-1",
                "highwater.isr.disconnect.grace.ms=-1"
            })
    void eachBrokerHandsItsPartitionsOverAndNoSendFails(HighwaterTestCluster cluster) throws Exception {
        new RollingRestart(cluster.bootstrapServers(), Clients.admin(cluster), RollingRestart.LOW_RATE)
                .run(id -> cluster.broker(id).stop(), id -> cluster.broker(id).start());
    }

    @Test
    @Tag("measure")
    void noPartitionIsLeaderlessForASecond(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory)) {
            cluster.awaitBrokers(cluster.admin());
            RollingRestart restart = new RollingRestart(cluster.servers(), cluster.admin(), MEASURED_RATE);
            LeaderlessTimer watch = new LeaderlessTimer(cluster.servers(), RollingRestart.TOPIC, Duration.ofMillis(20));

            try (watch) {
                restart.run(
                        id -> cluster.node(id).stop(), id -> cluster.node(id).start());
            }

            System.out.printf("longest leaderless %d ms in %d looks%n", watch.longestLeaderlessMs(), watch.answers());
            assertThat(watch.answers()).as("looks at the leaders").isGreaterThan(50);
            assertThat(watch.longestLeaderlessMs()).isLessThan(LONGEST_MS);
        }
    }
}
