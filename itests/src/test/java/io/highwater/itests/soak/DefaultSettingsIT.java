package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with default settings are stopped and killed under load. Each test leaves all of them running. */
@Tag("long")
@NullUnmarked
class DefaultSettingsIT {
    private static SoakCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = SoakCluster.direct(directory);
        cluster.awaitBrokers(cluster.admin());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void sigtermBeginsAControlledShutdownAndNoSendFailsInARollingRestart() throws Exception {
        new RollingRestart(cluster.servers(), cluster.admin(), RollingRestart.LOW_RATE)
                .run(id -> cluster.node(id).stop(), id -> cluster.node(id).start());

        assertThat(MetadataLog.records(cluster.node(1), BrokerRegistrationChangeRecord.class))
                .filteredOn(change -> change.inControlledShutdown() == 1)
                .extracting(BrokerRegistrationChangeRecord::brokerId)
                .contains(1, 2, 3);
    }

    @Test
    void writesContinueAndEachKilledBrokerRejoins() throws Exception {
        try (LoadedPartition partition = new LoadedPartition(cluster, LoadedPartition.SELDOM)) {
            int leader = partition.otherVoter(0);
            partition.kill(leader, leader);
            partition.revive(leader);

            int follower = partition.otherVoter(1);
            partition.kill(follower, partition.controller());
            partition.revive(follower);

            int controller = partition.controller();
            partition.kill(controller, controller);
            partition.revive(controller);
        }
    }
}
