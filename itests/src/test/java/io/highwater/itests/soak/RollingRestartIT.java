package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rolling restart under load: one broker after the other is stopped cleanly and started again. */
class RollingRestartIT {
    private static final String TOPIC = "rolling";
    private static final int PARTITIONS = 6;
    private static final int MEASURED_RATE = 1_000;

    /** Records a second that leave a small machine enough time to start a broker. */
    private static final int LOW_RATE = 30;

    private static final long LONGEST_MS = 1_000;

    /** Only a controlled shutdown can move the partitions of a broker here. */
    @Test
    @Tag("long")
    void eachBrokerHandsItsPartitionsOverAndNoSendFails(@TempDir Path directory) throws Exception {
        restartAll(directory, LOW_RATE, """
            broker.session.timeout.ms=3600000
            replica.lag.time.max.ms=3600000
            highwater.controller.disconnect.grace.ms=-1
            highwater.isr.disconnect.grace.ms=-1
            """);
    }

    @Test
    @Tag("long")
    void noSendFailsWithDefaultSettings(@TempDir Path directory) throws Exception {
        restartAll(directory, LOW_RATE, "");
    }

    @Test
    @Tag("measure")
    void noPartitionIsLeaderlessForASecond(@TempDir Path directory) throws Exception {
        LeaderlessTimer watch = restartAll(directory, MEASURED_RATE, "");

        assertThat(watch.answers()).as("looks at the leaders").isGreaterThan(50);
        assertThat(watch.longestLeaderlessMs()).isLessThan(LONGEST_MS);
    }

    /** Fails unless each record is stored once, in order. */
    private static LeaderlessTimer restartAll(Path directory, int rate, String settings) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, settings);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.servers()))) {
            cluster.awaitBrokers(admin);
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) SoakCluster.SIZE)
                            .configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            Load load = new Load(cluster.servers(), TOPIC, PARTITIONS, rate);
            LeaderlessTimer watch =
                    new LeaderlessTimer(cluster.servers(), TOPIC, Duration.ofMillis(rate == MEASURED_RATE ? 20 : 500));
            load.start();
            try (watch) {
                for (NodeProcess node : cluster.nodes()) {
                    load.awaitMore(rate);
                    node.stop();
                    Conditions.awaitIsr(admin, TOPIC, SoakCluster.SIZE - 1);
                    node.start();
                    Conditions.awaitFullIsr(admin, TOPIC);
                }
                load.awaitMore(rate);
            }
            load.stop();
            Ledger.Findings findings = load.readBack();

            System.out.printf(
                    "rolling restart: %s; longest leaderless %d ms in %d looks; longest silence %d ms%n",
                    findings, watch.longestLeaderlessMs(), watch.answers(), load.longestGapMs());
            assertThat(findings.failed()).as("failed sends").isZero();
            assertThat(List.of(findings.lost(), findings.duplicated(), findings.reordered(), findings.phantoms()))
                    .as("%s", findings)
                    .containsOnly(0L);
            assertThat(findings.stored()).isEqualTo(findings.sent());
            return watch;
        }
    }
}
